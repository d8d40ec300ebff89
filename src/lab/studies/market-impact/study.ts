import { UserError } from "../../../core/errors.ts";
import { formatDuration } from "../../../core/duration.ts";
import type { ReportTable } from "../../../results/report/table.ts";
import type { Days, Formula } from "../../realism/days.ts";
import { estimateOver, estimateText, impactExponent, impactLeft, measuresOf } from "../../realism/days.ts";
import type { Purchase } from "../../realism/impact.ts";
import { IMPACT_RUN_NS, SPLITS, impactName, measureDay } from "../../realism/impact.ts";
import { loadSubject } from "../../realism/simulated-day.ts";
import { drawCurves } from "../../study/curve-chart.ts";
import type { Study } from "../../study/study.ts";
import { defineStudy } from "../../study/study.ts";

const PERCENTS = [0.5, 1, 2, 4, 8];
const WAYS = Object.entries(SPLITS).map(([label, split]) => ({ label, purchases: PERCENTS.map(split) }));
const PURCHASES = WAYS.flatMap(({ purchases }) => purchases);
const TITLE = "Peak impact by size";

export const marketImpact: Study = defineStudy({
  name: "market-impact",
  question: "How far does a large order move the price, and how much of that lasts?",
  design:
    "A buyer takes 0.5 to 8 % of a day's volume with market orders, and finishes one hour into the run. It sends 160 orders in 32 minutes; or orders of 0.05 % over 32 minutes; or one of 0.05 % every 12 seconds. Impact is the mid against that of the same seed without the buyer: in the minute after the last order, and 55 to 65 minutes later.",
  reference: "Tóth et al. (2011), Anomalous Price Impact and the Critical Nature of Liquidity, arXiv 1105.1694",
  seedCount: 12,
  takes: "a scenario",
  parameters: {},
  arms: [{ name: "market", label: "the market", treatment: undefined }],
  measures: measuresOf(PURCHASES),
  charts: [{ kind: "own", title: TITLE, draw: ({ market }, width) => drawPeaks(market, width) }],
  tables: ({ market }) => [
    tableOf(market, "Peak impact in basis points", peak),
    tableOf(market, "Share left an hour later", impactLeft),
  ],
  runArm: async ({ seed, input }) => {
    const subject = await loadSubject(seed, input);
    const { name, duration } = subject.scenario;
    if (duration < IMPACT_RUN_NS)
      throw new UserError(
        `${name}: expected a duration of ${formatDuration(IMPACT_RUN_NS)} or more, found ${formatDuration(duration)}`,
      );
    return measureDay(subject, PURCHASES);
  },
  find: ({ samples }) =>
    WAYS.map(({ label, purchases }) => {
      const exponent = estimateOver(samples["market"], impactExponent(purchases));
      return exponent.count === 0
        ? `With ${label}, impact follows no power law: it is not positive at every size.`
        : `With ${label}, impact grows with size to the power ${estimateText(exponent)}.`;
    }),
});

function peak(purchase: Purchase): Formula {
  return (read) => read(impactName("peak", purchase));
}

function tableOf(days: Days, title: string, formulaOf: (purchase: Purchase) => Formula): ReportTable {
  return {
    title: `${title}, paired by seed, with 95 % intervals`,
    head: ["with", ...PERCENTS.map((percent) => `${percent} %`)],
    rows: WAYS.map(({ label, purchases }) => [
      label,
      ...purchases.map((purchase) => estimateText(estimateOver(days, formulaOf(purchase)))),
    ]),
  };
}

function drawPeaks(days: Days, width: number): string {
  const curves = WAYS.map(({ label, purchases }) => ({
    label,
    points: purchases.map((purchase) => ({ dose: purchase.percent, found: estimateOver(days, peak(purchase)) })),
  }));
  return drawCurves(curves, { title: TITLE, unit: "bp", doseLabel: "% of the day's volume", width });
}
