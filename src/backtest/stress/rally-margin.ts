import { moneyText, percentText, signed } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import type { ReportClock } from "../../results/report/results/clock.ts";
import type { ReportTable } from "../../results/report/table.ts";
import { afterRise, liquidationRise, type ShortMargin } from "../portfolio/short-margin.ts";
import type { Shock } from "./shocks.ts";

const RISES = [0, 0.1, 0.25, 0.5, 1];
/** Large coins have risen by this much within a day. */
const NEAR_RISE = 0.25;

/** A venue with a short leg, at the close at which the smallest rally would have liquidated it. */
export interface RallyMargin extends ShortMargin {
  readonly liquidationRise: number;
  /** Sudden ones, in which nothing is traded. The smallest comes first. */
  readonly rallies: readonly Readonly<Record<"rise" | "equity" | "maintenance", number>>[];
}

export function rallyMarginOf(margin: ShortMargin, shocks: readonly Shock[]): RallyMargin {
  const fatalRise = liquidationRise(margin);
  const asked = shocks.flatMap(({ move }) => (move?.kind === "rally" ? move.percent / 100 : []));
  const rises = [...new Set([...RISES, ...asked, fatalRise])].sort((a, b) => a - b);
  return {
    ...margin,
    liquidationRise: fatalRise,
    rallies: rises.map((rise) => ({ rise, ...afterRise(margin, rise) })),
  };
}

export function rallyTable(margin: RallyMargin, clock: ReportClock, currency: string): ReportTable {
  const { venue, atMs, shortValue, rallies } = margin;
  return {
    title: `Margin at ${venue} in a rally`,
    remark: `It was tightest on ${clock.brief(atMs - 1)}, short ${moneyText(shortValue)} ${currency}. The rally comes before the strategy can act.`,
    head: ["rally", "equity there", "maintenance margin", "the short"],
    rows: rallies.map(({ rise, equity, maintenance }) => [
      rise === 0 ? "none" : signed(percentText(rise)),
      moneyText(equity),
      moneyText(maintenance),
      rise < margin.liquidationRise ? "holds" : "liquidated",
    ]),
  };
}

export function rallyFinding({ venue, equity, totalEquity, liquidationRise: rise }: RallyMargin): Finding {
  const cause = `A rally of ${percentText(rise)} would have liquidated the short at ${venue}, whatever other venues gain`;
  const cost = `If the price then falls back before a long leg is sold, ${percentText(equity / totalEquity)} of the strategy's equity is lost`;
  return { check: "rally", severity: rise < NEAR_RISE ? "warning" : "note", sentence: `${cause}. ${cost}.` };
}
