import { correlation } from "../../../core/statistics/descriptive.ts";
import type { Compared, Interval, KindVerdict, RuleKind, RuleResult } from "./panel-result.ts";

const RANKED_RULES_MIN = 5;
/** Fill rates are worth a sentence if one is this many times the other. */
const FILL_RATIO_MIN = 1.5;
const PLURALS = { maker: "makers", taker: "takers", execution: "execution rules" } as const;

/** A figure that both markets have. */
interface Evidence extends Readonly<Record<keyof Compared, Interval>> {
  readonly subject: string;
}

/** Says whether the twin is kinder or harsher than the recording to one kind of rule. */
export function verdictOn(kind: RuleKind, panel: readonly RuleResult[]): KindVerdict {
  const rules = panel.filter((rule) => rule.kind === kind);
  const { verdict, sentence } = byGains(PLURALS[kind], rules);
  return { kind, verdict, sentence: sentence + fillRemark(rules) };
}

function byGains(plural: string, rules: readonly RuleResult[]): Omit<KindVerdict, "kind"> {
  const evidence = rules.map(gainsOf).filter((figures) => figures.length > 0);
  if (evidence.length === 0)
    return { verdict: "unknown", sentence: `There are too few fills to tell whether the twin flatters ${plural}.` };
  const clear = evidence.flatMap((figures) => figures.find(isClear) ?? []);
  const kinder = clear.filter(({ difference }) => difference.mean > 0);
  const harsher = clear.filter(({ difference }) => difference.mean < 0);
  const share = `${plural} (${clear.length} of ${rules.length})`;
  if (kinder.length > 0 && harsher.length > 0) {
    const sentence = `The twin flatters some ${plural} and is harsher to others: ${inWords(kinder[0])}; ${inWords(harsher[0])}.`;
    return { verdict: "mixed", sentence };
  }
  if (kinder.length > 0) return { verdict: "flatters", sentence: `The twin flatters ${share}: ${inWords(kinder[0])}.` };
  if (harsher.length > 0)
    return { verdict: "harsher", sentence: `The twin is harsher to ${share}: ${inWords(harsher[0])}.` };
  const hiddenBp = Math.max(...evidence.map(([{ difference }]) => difference.high));
  const some = evidence.length < rules.length ? ` (${evidence.length} of ${rules.length} traded enough)` : "";
  return {
    verdict: "open",
    sentence: `The gains of ${plural}${some} do not differ beyond chance, but the twin could flatter them by up to ${short(hiddenBp)} bp unseen.`,
  };
}

/** Profit decides. Where it is too noisy, a markout does, which is free of the luck of a position. */
function gainsOf({ name, profitBp, afterFill }: RuleResult): Evidence[] {
  const markouts = afterFill
    .filter(({ seconds }) => seconds <= 10)
    .flatMap(({ seconds, markoutBp }) => evidenceOf(`the ${seconds}-second markout of the ${name}`, markoutBp));
  return [...evidenceOf(`the profit of the ${name}`, profitBp), ...markouts.toReversed()];
}

function fillRemark(rules: readonly RuleResult[]): string {
  const found = rules
    .flatMap(({ name, fillRate }) => evidenceOf(name, fillRate))
    .filter(isClear)
    .find(({ real, twin }) => Math.max(real.mean / twin.mean, twin.mean / real.mean) >= FILL_RATIO_MIN);
  if (found === undefined) return "";
  return ` The ${found.subject} fills ${short(100 * found.twin.mean)}% of its lots on the twin and ${short(100 * found.real.mean)}% on the recording.`;
}

function evidenceOf(subject: string, { real, twin, difference }: Compared): Evidence[] {
  return real && twin && difference ? [{ subject, real, twin, difference }] : [];
}

function isClear({ difference }: Evidence): boolean {
  return difference.low > 0 || difference.high < 0;
}

function inWords({ subject, real, twin }: Evidence): string {
  return `${subject} is ${short(twin.mean)} bp on the twin and ${short(real.mean)} bp on the recording`;
}

function short(value: number): number {
  return Number(value.toPrecision(Math.abs(value) < 1 ? 2 : 3));
}

/** Spearman's coefficient of the rules' profits in the two markets. */
export function rankCorrelation(rules: readonly RuleResult[]): number | null {
  const profits = rules.flatMap(({ name, profitBp }) => evidenceOf(name, profitBp));
  const ranks = (market: "real" | "twin"): number[] =>
    profits.map((own) => profits.reduce((rank, other) => rank + Math.sign(own[market].mean - other[market].mean), 0));
  const found = correlation(ranks("real"), ranks("twin"));
  return profits.length < RANKED_RULES_MIN || Number.isNaN(found) ? null : found;
}
