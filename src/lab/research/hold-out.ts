import { globSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { correlation, quantile } from "../../core/statistics/descriptive.ts";
import { returnsOf } from "../../results/performance/statistics/returns.ts";
import { DAY_MS, timeText } from "../../data/time/bar-time.ts";
import type { Bars } from "../../data/bar-types.ts";
import { readWhole, writeWhole } from "./search-files.ts";

/** Days with bars. */
export const HOLD_OUT_DAYS_MIN = 90;
const TRAINING_DAYS_MIN = 180;
const COMPARED_DAYS = 90;

/** Each UTC day's last close, which outlasts a change of name, format or interval. */
const CLOSES = z.object({ firstDay: z.int(), closes: z.array(z.number().nullable()) });
const SEEN = z.object({ untilMs: z.number(), markets: z.array(CLOSES) });
type Closes = z.infer<typeof CLOSES>;

/** Remembers which prices the searches of a runs folder have seen, in trials or in an opened hold-out. */
export class HoldOut {
  readonly endMs: number;
  readonly #folder: string;
  readonly #file: string;
  readonly #markets: readonly Closes[];

  constructor(traded: readonly Bars[], { runs, search }: { readonly runs: string; readonly search: string }) {
    this.#folder = join(runs, ".seen");
    this.#file = `${search}.json`;
    this.#markets = traded.map(closesOf);
    this.endMs = Math.max(...this.#markets.map(({ firstDay, closes }) => firstDay + closes.length)) * DAY_MS;
  }

  /** @returns the start of the last `share` of the days, or of those that no search has seen @throws {UserError} */
  chooseCut(share: number): number {
    const all = this.#markets.flatMap(({ firstDay, closes }) =>
      closes.flatMap((close, at) => (close === null ? [] : (firstDay + at) * DAY_MS)),
    );
    const days = [...new Set(all)].sort((a, b) => a - b);
    const held = Math.round(days.length * share);
    if (held < HOLD_OUT_DAYS_MIN || days.length - held < TRAINING_DAYS_MIN)
      throw new UserError(
        `--data: too short for a hold-out, so research cannot tell: expected bars on ${TRAINING_DAYS_MIN} days for the trials and ${HOLD_OUT_DAYS_MIN} for the hold-out, found ${days.length - held} and ${held}`,
      );
    // The search's own record counts too: its folder may have been deleted.
    const seen = this.#lastSeen();
    const cutMs = Math.max(days[days.length - held], seen?.untilMs ?? -Infinity);
    const left = days.filter((dayMs) => dayMs >= cutMs).length;
    if (left < HOLD_OUT_DAYS_MIN)
      throw new UserError(`${seen?.sentence}. A new one needs ${HOLD_OUT_DAYS_MIN} later days, found ${left}`);
    return cutMs;
  }

  /** @throws {UserError} if another search has looked behind the cut */
  checkSealed(cutMs: number): void {
    const seen = this.#lastSeen(this.#file);
    if (seen !== undefined && seen.untilMs > cutMs) throw new UserError(seen.sentence);
  }

  markSeen(untilMs: number): void {
    const markets = this.#markets.map(({ firstDay, closes }) => ({
      firstDay,
      closes: closes.slice(0, Math.max(0, untilMs / DAY_MS - firstDay)),
    }));
    writeWhole(join(this.#folder, this.#file), { untilMs, markets });
  }

  #lastSeen(except?: string): { untilMs: number; sentence: string } | undefined {
    return globSync("*.json", { cwd: this.#folder })
      .filter((file) => file !== except)
      .flatMap((file) => {
        const { untilMs, markets } = readWhole(join(this.#folder, file), SEEN);
        const sentence = `the hold-out is used: search ${file.replace(".json", "")} has seen these prices before ${dayOf(untilMs)}`;
        return markets.some((seen) => this.#markets.some((own) => areSame(seen, own))) ? { untilMs, sentence } : [];
      })
      .sort((a, b) => b.untilMs - a.untilMs)
      .at(0);
  }
}

export function dayOf(timeMs: number): string {
  return timeText(timeMs).slice(0, 10);
}

function closesOf(bars: Bars): Closes {
  const dayAt = (openMs: number): number => Math.floor((openMs + bars.intervalMs - 1) / DAY_MS);
  const firstDay = dayAt(bars.firstMs);
  const closes = Array.from({ length: dayAt(bars.lastMs) - firstDay + 1 }, (): number | null => null);
  for (const { openMs, close } of bars.chunks())
    for (let row = 0; row < openMs.length; row++) closes[dayAt(openMs[row]) - firstDay] = close[row];
  return { firstDay, closes };
}

/** Nearly the same prices or, after an adjustment, the same returns. Another time zone may shift them by a day. */
function areSame(seen: Closes, own: Closes): boolean {
  return [0, -1, 1].some((shift) => {
    const [theirs, ours]: number[][] = [[], []];
    const offset = seen.firstDay - own.firstDay + shift;
    const last = Math.min(seen.closes.length, own.closes.length - offset) - 1;
    for (let at = last; at >= Math.max(0, -offset) && ours.length < COMPARED_DAYS; at--) {
      const [a, b] = [seen.closes[at], own.closes[at + offset]];
      if (a === null || b === null) continue;
      theirs.push(a);
      ours.push(b);
    }
    const gaps = ours.map((close, at) => Math.abs(close / theirs[at] - 1));
    if ((quantile(gaps, 0.5) ?? 1) < 0.005) return true;
    return ours.length >= 20 && correlation(returnsOf(ours), returnsOf(theirs)) > 0.97;
  });
}
