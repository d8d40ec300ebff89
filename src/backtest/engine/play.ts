import { BarCursor } from "./bar-cursor.ts";
import type { Asking, Pace } from "../host/bar-mail.ts";
import type { Sleeve } from "./sleeve.ts";
import type { Stage } from "./stage.ts";
import { Stretch } from "./stretch.ts";

const ROWS_PER_PROGRESS = 2_048;

/** Plays the rows of one instrument. */
export function* play(sleeve: Sleeve, stage: Stage): Asking<void> {
  const { loop, terms, host } = sleeve;
  const cursor = new BarCursor(terms.bars, stage.fromMs);
  const stretch = new Stretch(sleeve, cursor, stage);
  host.port.quietBars = (countMax) => stretch.ahead(countMax);
  while (playUntilMail(sleeve, cursor, stretch, stage)) {
    loop.advanceTo(cursor.openMs);
    yield* stage.mail.deliver((cursor.openMs + cursor.intervalMs - stage.originMs) * 1e6);
    if (cursor.openMs >= stage.toMs) return;
    loop.step(cursor);
    cursor.next();
  }
}

/** Plays them as a member of a swarm, which may act at each close before the agent gets its bar. */
export function* playInStep({ loop, terms }: Sleeve, stage: Stage, pace: Pace): Asking<void> {
  const { mail, originMs, toMs } = stage;
  const cursor = new BarCursor(terms.bars, stage.fromMs);
  for (; cursor.openMs < Infinity && !loop.isRuined; cursor.next()) {
    const { openMs } = cursor;
    // A bar whose last rows are missing ends before the next row opens.
    if (loop.barEndMs <= Math.min(openMs, toMs)) {
      const endMs = loop.barEndMs;
      yield pace.pauseAt(endMs);
      loop.closeIfDue(Math.min(openMs, toMs));
      pace.onDecided();
      if (pace.pausesTwice) yield pace.pauseAt(endMs);
    }
    // On ticks this runs the timers and commands up to the row.
    loop.closeIfDue(Math.min(openMs, toMs));
    if (!mail.isEmpty && openMs <= toMs) {
      loop.advanceTo(openMs);
      yield* mail.deliver((openMs + cursor.intervalMs - originMs) * 1e6);
    }
    if (openMs >= toMs) return;
    loop.playRow(cursor);
    const closeMs = loop.ticker.nowMs;
    yield pace.pauseAt(closeMs);
    loop.closeIfDue(closeMs);
    pace.onDecided();
    if (pace.pausesTwice) yield pace.pauseAt(closeMs);
  }
}

/** The hot loop, which is slower inside a generator. @returns false at the end */
function playUntilMail({ loop, terms }: Sleeve, cursor: BarCursor, stretch: Stretch, stage: Stage): boolean {
  const { mail, toMs, onProgress } = stage;
  const { ticker } = loop;
  let progressRows = ticker.rows;
  while (cursor.openMs < Infinity && !loop.isRuined) {
    const { openMs } = cursor;
    if (ticker.rows >= progressRows) {
      onProgress?.(ticker.rows / terms.bars.count, ticker.nowMs);
      // A slow strategy is heard of early too.
      progressRows = ticker.rows + Math.min(ticker.rows + 1, ROWS_PER_PROGRESS);
    }
    loop.closeIfDue(Math.min(openMs, toMs));
    if (!mail.isEmpty) return openMs <= toMs;
    if (openMs >= toMs) break;
    if (stretch.play()) continue;
    loop.step(cursor);
    cursor.next();
  }
  return false;
}
