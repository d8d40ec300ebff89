import type { Bars } from "../data/bar-types.ts";
import type { BarLoop } from "./bar-loop.ts";
import type { Asking, BarMail } from "./bar-mail.ts";
import { BarCursor } from "./bar-cursor.ts";

export interface Playback {
  readonly mail: BarMail;
  readonly originMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly onProgress: ((share: number, timeMs: number) => void) | undefined;
}

/** Plays the rows of one instrument. */
export function* play(loop: BarLoop, bars: Bars, playback: Playback): Asking<void> {
  const cursor = new BarCursor(bars, playback.fromMs);
  while (playUntilMail(loop, cursor, bars.count, playback)) {
    loop.advanceTo(cursor.openMs);
    yield* playback.mail.deliver((cursor.openMs + bars.intervalMs - playback.originMs) * 1e6);
    if (cursor.openMs >= playback.toMs) return;
    loop.step(cursor.chunk, cursor.row);
    cursor.next();
  }
}

/** The hot loop, which is slower inside a generator. @returns false at the end */
function playUntilMail(loop: BarLoop, cursor: BarCursor, count: number, { mail, toMs, onProgress }: Playback): boolean {
  for (; cursor.openMs < Infinity && !loop.isRuined; cursor.next()) {
    const { openMs } = cursor;
    if ((cursor.row & 255) === 0) onProgress?.(loop.rows / count, loop.nowMs);
    loop.closeIfDue(Math.min(openMs, toMs));
    if (!mail.isEmpty) return openMs <= toMs;
    if (openMs >= toMs) break;
    loop.step(cursor.chunk, cursor.row);
  }
  return false;
}
