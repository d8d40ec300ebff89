import { ln } from "../../core/portable-math.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { TwinModel } from "../../venues/twin/model.ts";
import { rounded } from "./classes.ts";
import { withInformedTakers } from "./correct-model.ts";
import type { Figures } from "./figures.ts";
import { CORRELATION_TOLERANCE, MARKOUT_TOLERANCE } from "./figures.ts";
import type { Tuning } from "./tune-model.ts";
import { measureModel, tuneModel } from "./tune-model.ts";

const STRENGTHS = [0.5, 1];
/** A remedy disturbs the other means only a little, so a few rounds bring them back. */
const GAINS = [1, 0.8, 0.5];
/** All candidates fly the same day, on which none was tuned. */
const SEED = 9_101;
const VOLATILITY_TOLERANCE = ln(1.25);

export interface Remedied {
  readonly model: TwinModel;
  /** What was decided, for the report. */
  readonly note: string;
}

/** Where resting orders do better on a twin than in the fitted half, tries takers who know more, and keeps them only if they help. */
export async function remedyAdverseSelection(tuned: TwinModel, tuning: Tuning): Promise<Remedied> {
  const { wanted, onProgress } = tuning;
  const measure = (model: TwinModel): Promise<Figures> =>
    measureModel(model, { ...tuning, eventsPerRound: 2 * tuning.eventsPerRound }, SEED);
  // Half the tolerance is left for the chance of other days.
  const isTooKind = ({ markoutTicks }: Figures): boolean =>
    markoutTicks - wanted.markoutTicks > (MARKOUT_TOLERANCE / 2) * wanted.spreadTicks;
  const moveTicks = wanted.moveTicks[0] * Math.sqrt(tuned.moveNs / NS_PER_SECOND);
  const plain = await measure(tuned);
  let best = { model: tuned, figures: plain };
  for (const [place, strength] of STRENGTHS.entries()) {
    if (!isTooKind(best.figures)) break;
    const model = await tuneModel(withInformedTakers(tuned, strength, moveTicks), {
      ...tuning,
      gains: GAINS,
      onProgress: (share) => onProgress((place + share) / STRENGTHS.length),
    });
    const figures = await measure(model);
    if (isImprovement(figures, best.figures, wanted)) best = { model, figures };
  }
  const ticks = ({ markoutTicks }: Figures): number => rounded(markoutTicks, 2);
  const found = `In the fitted half, resting orders have a markout of ${ticks(wanted)} ticks, and the first fit gave ${ticks(plain)}.`;
  if (best.model !== tuned)
    return {
      model: best.model,
      note: `${found} Better informed takers bring it to ${ticks(best.figures)}, so the twin has them.`,
    };
  if (!isTooKind(plain))
    return { model: tuned, note: `${found} The twin's takers are therefore left as they were fitted.` };
  return {
    model: tuned,
    note: `${found} Better informed takers were tried and left out: they came no nearer, or spoiled the volatility or the order of buys and sales.`,
  };
}

type Watched = Pick<Figures, "markoutTicks" | "moveTicks" | "sideCorrelation">;

/** Whether the markout comes nearer, while volatility and takers' sides stay right, or at least get no worse. */
export function isImprovement(candidate: Watched, before: Watched, wanted: Watched): boolean {
  const markoutMiss = ({ markoutTicks }: Watched): number => Math.abs(markoutTicks - wanted.markoutTicks);
  const staysRight = (tolerance: number, missOf: (figures: Watched) => number): boolean =>
    Math.abs(missOf(candidate)) <= Math.max(tolerance, Math.abs(missOf(before)));
  return (
    markoutMiss(candidate) < markoutMiss(before) &&
    staysRight(CORRELATION_TOLERANCE, ({ sideCorrelation }) => sideCorrelation - wanted.sideCorrelation) &&
    wanted.moveTicks.every((ticks, horizon) =>
      staysRight(VOLATILITY_TOLERANCE, ({ moveTicks }) => ln(moveTicks[horizon] / ticks)),
    )
  );
}
