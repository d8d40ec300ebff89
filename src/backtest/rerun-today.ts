import { UserError } from "../core/errors.ts";
import { performanceOf } from "../runs/performance/performance.ts";
import { loadInputs } from "./backtest-inputs.ts";
import type { BacktestManifest } from "./backtest-manifest.ts";
import { POSITION_EXITS } from "./mended-rules.ts";
import { resultHash } from "./order-tape.ts";
import type { reloadInputs } from "./reload-inputs.ts";
import { runBacktest } from "./run-backtest.ts";

/** Runs a backtest of the legacy rules by today's. @returns undefined if the result is the same, and else the mended rules that it meets */
export async function rerunToday(
  { settings, result }: BacktestManifest,
  old: Awaited<ReturnType<typeof reloadInputs>>,
): Promise<{ totalReturn: number | null; rules: string[] } | undefined> {
  const rules: string[] = [];
  const today = { legacyBars: false, legacyInstruments: false };
  try {
    const inputs = await loadInputs({ ...old.sources, ...today });
    if (inputs.others.length !== old.others.length)
      rules.push("different symbols are never joined into one instrument");
    const record = runBacktest({
      ...settings,
      ...today,
      ...inputs,
      answers: old.answers,
      plots: "none",
      // The replay has had that rule too, so it explains no difference.
      onMendedRules: (met) => rules.push(...met.filter((rule) => rule !== POSITION_EXITS.rule)),
    });
    if (resultHash(record) === result) return undefined;
    if (rules.length === 0) rules.push("the file is read by today's rules, which the findings of a new backtest name");
    return { totalReturn: performanceOf(record).totalReturn, rules };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { totalReturn: null, rules: [...rules, error.message] };
  }
}
