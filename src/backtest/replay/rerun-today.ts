import { CHANGED_RULES, type KeptRule, type RuleName } from "../../core/changed-rules.ts";
import { UserError } from "../../core/errors.ts";
import { optionalRulesOff, type Rules, rulesOf, TODAYS_RULES, without } from "../../core/rules.ts";
import { performanceOf } from "../../runs/performance/performance.ts";
import { type BacktestInputs, loadCode, loadInputs } from "../inputs/backtest-inputs.ts";
import type { BacktestManifest } from "./backtest-manifest.ts";
import { resultHash } from "../orders/order-tape.ts";
import type { reloadInputs } from "./reload-inputs.ts";
import { runBacktest } from "../run-backtest.ts";

type Reloaded = Awaited<ReturnType<typeof reloadInputs>>;

/** The optional rules that no reader of data asks for. Any other, also a new one, has the data read again. */
export const RULES_BESIDE_READING: readonly KeptRule[] = [
  "strategy-layer",
  "series",
  "fair-start",
  "net-trades",
  "contract-sizes",
  "moved-quotes",
];

/** What becomes of an older backtest by today's rules. */
export interface Today {
  /** Null if today's rules refuse the backtest. */
  readonly totalReturn: number | null;
  readonly refusal?: string;
  /** The rules that change its fills or its equity. */
  readonly met: readonly RuleName[];
}

interface Rerun {
  readonly manifest: BacktestManifest;
  readonly old: Reloaded;
  readonly inputsBy: (rules: Rules) => Promise<BacktestInputs>;
}

interface Outcome extends Today {
  /** The hash of the result, or the refusal. */
  readonly result: string;
}

/**
 * Runs a backtest of earlier rules by today's. If its result changes, the missing rules are turned on one after the other, to
 * find those that change it. @returns undefined if the result is the same
 */
export async function rerunToday(manifest: BacktestManifest, old: Reloaded): Promise<Today | undefined> {
  const missing = optionalRulesOff(manifest.settings.rules);
  if (missing.length === 0) return undefined;
  const rerun = { manifest, old, inputsBy: sharingData(old) };
  const today = await outcomeBy(TODAYS_RULES, rerun);
  if (today.result === manifest.result) return undefined;

  const met: RuleName[] = [];
  let resultBefore = manifest.result;
  for (const [at, name] of missing.entries()) {
    const stillOff = missing.slice(at + 1);
    const outcome = stillOff.length === 0 ? today : await outcomeBy(without(TODAYS_RULES, stillOff), rerun);
    if (outcome.result !== resultBefore) met.push(...partsOrWhole(name, outcome.met));
    resultBefore = outcome.result;
  }
  return { ...today, met };
}

/** Reads the data once for each way of reading it, of which the stored run has brought the first. */
function sharingData(old: Reloaded): Rerun["inputsBy"] {
  const readingOf = (rules: Rules): string =>
    optionalRulesOff(rules)
      .filter((name) => !RULES_BESIDE_READING.includes(name))
      .join();
  const loaded = new Map<string, Promise<BacktestInputs>>([[readingOf(rulesOf(old.sources)), Promise.resolve(old)]]);
  return async (rules) => {
    const known = loaded.get(readingOf(rules));
    if (known !== undefined) return { ...(await known), ...(await loadCode(old.sources.agent)) };
    const inputs = loadInputs({ ...old.sources, rules });
    loaded.set(readingOf(rules), inputs);
    return inputs;
  };
}

async function outcomeBy(rules: Rules, { manifest: { settings, period }, old, inputsBy }: Rerun): Promise<Outcome> {
  const met: RuleName[] = [];
  try {
    const inputs = await inputsBy(rules);
    if (inputs.others.length !== old.others.length) met.push("separate-symbols");
    const record = runBacktest({
      ...settings,
      ...inputs,
      ...period,
      rules,
      answers: old.answers,
      plots: "none",
      onMetRules: (names) => met.push(...names),
    });
    return { result: resultHash(record), totalReturn: performanceOf(record).totalReturn, met };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { result: error.message, totalReturn: null, refusal: error.message, met };
  }
}

/** The parts of a rule that a run has met say more than the whole rule does. */
function partsOrWhole(whole: KeptRule, met: readonly RuleName[]): RuleName[] {
  const parts = met.filter((name) => {
    const rule = CHANGED_RULES[name];
    return rule.kind === "kept" && rule.isPart === true && rule.needs === whole;
  });
  return parts.length > 0 ? parts : [whole];
}
