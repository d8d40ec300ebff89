import type { Verdict } from "./markets.ts";

export const SEEDS = 50;
const HONEST_PER_ACCUSED = 1_000;

/** Rogues that may go unnoticed on seeds 1 to 50, by market; none elsewhere. */
const MISSED_MAX: Readonly<Record<string, number | undefined>> = {
  "planted/ring": 4,
  "planted/arbitrageur": 3,
  "planted/fat-size": 7,
  // These get a notice and no blame: a slip in a wild market, and a loop that starts before its account has a habit.
  "planted/fat-finger": 1,
  "scenarios/fair/rogues.yaml": 3,
  "scenarios/fair/rules.yaml": 1,
  // Its front-runner overhears only hashes, and has nothing to run ahead of.
  "scenarios/fair/commit-reveal.yaml": SEEDS,
  // The desk stops its loop before the venue sees enough of it.
  "scenarios/stress/runaway-strategy.yaml": SEEDS,
  // Two of its three arbitrageurs trade by satellite, and are too slow to win a race. The third often wins too few.
  "scenarios/network/satellite-desk.yaml": 2 * SEEDS + 32,
};

export function sumOf(verdicts: readonly Verdict[]): Verdict {
  const sum = (field: "honest" | "planted" | "found"): number =>
    verdicts.reduce((total, verdict) => total + verdict[field], 0);
  const accused = verdicts.flatMap((verdict) => verdict.accused);
  return { honest: sum("honest"), accused, planted: sum("planted"), found: sum("found") };
}

/** The targets that a market misses. Fewer than 50 seeds fail only if they exceed the allowance of all 50. */
export function shortfalls(market: string, verdicts: readonly Verdict[]): string[] {
  const { honest, accused, planted, found } = sumOf(verdicts);
  const seeds = Math.max(SEEDS, verdicts.length);
  const accusedMax = Math.floor((honest * seeds) / verdicts.length / HONEST_PER_ACCUSED);
  const missedMax = Math.ceil(((MISSED_MAX[market] ?? 0) * seeds) / SEEDS);
  return [
    ...(accused.length > accusedMax ? [`${accused.length} accused, expected at most ${accusedMax}`] : []),
    ...(planted - found > missedMax ? [`${planted - found} rogues missed, expected at most ${missedMax}`] : []),
  ];
}
