import type { Asking, BarMail } from "./bar-mail.ts";
import type { BarCursor } from "./bar-cursor.ts";
import type { BarLoop } from "./bar-loop.ts";

export interface Playback {
  readonly mail: BarMail;
  readonly originMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly onProgress: ((share: number, timeMs: number) => void) | undefined;
}

/** Plays the rows of one instrument. @param count of all its rows */
export function* play(loop: BarLoop, cursor: BarCursor, count: number, playback: Playback): Asking<void> {
  while (playUntilMail(loop, cursor, count, playback)) {
    loop.advanceTo(cursor.openMs);
    yield* playback.mail.deliver((cursor.openMs + cursor.intervalMs - playback.originMs) * 1e6);
    if (cursor.openMs >= playback.toMs) return;
    loop.step(cursor.chunk, cursor.row);
    cursor.next();
  }
}

/** The hot loop, which is slower inside a generator. @returns false at the end */
function playUntilMail(loop: BarLoop, cursor: BarCursor, count: number, { mail, toMs, onProgress }: Playback): boolean {
  for (; cursor.openMs < Infinity && !loop.isRuined; cursor.next()) {
    const { openMs } = cursor;
    if ((cursor.row & 255) === 0) onProgress?.(loop.ticker.rows / count, loop.ticker.nowMs);
    loop.closeIfDue(Math.min(openMs, toMs));
    if (!mail.isEmpty) return openMs <= toMs;
    if (openMs >= toMs) break;
    loop.step(cursor.chunk, cursor.row);
  }
  return false;
}
