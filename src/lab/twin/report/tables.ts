import { formatDuration } from "../../../core/duration.ts";
import { amountText, numberText, plural, signed } from "../../../core/figure-text.ts";
import type { ReportTable } from "../../../results/report/table.ts";
import type { Compared, Interval, PanelResult, RuleResult } from "../panel/panel-result.ts";
import type { Score } from "../scores.ts";
import type { Figure, Judgement, Twin } from "../twin.ts";
import { CLOSE_MEANS, isClose, missOf } from "./findings.ts";

export const MARKET_NAMES = {
  real: "real",
  twin: "twin",
  withMaker: "with maker",
  otherHalf: "other half",
  default: "default",
} as const;
export const RIVALS = ["twin", "otherHalf", "default"] as const;
const COLUMNS = ["twin", "withMaker", "otherHalf", "default"] as const;
const SOURCES = { orders: "single orders", levels: "price levels", candles: "prices without a book" } as const;

export type TwinFacts = Pick<Twin, "symbol" | "source" | "notes">;

export function titleOf({ symbol, source }: TwinFacts): string {
  return `A twin of ${symbol}, fitted to ${SOURCES[source]}`;
}

export function figureTable(figures: readonly Figure[]): ReportTable {
  const others = COLUMNS.slice(1).filter((market) => figures.some((figure) => typeof figure[market] === "number"));
  const rows = figures.map((figure) => {
    const [real, twin, ...rest] = (["real", "twin", ...others] as const).map((market) =>
      shortText(figure[market] ?? null),
    );
    const unit = figure.unit.startsWith("a ") ? ` ${figure.unit}` : `, ${figure.unit}`;
    return [figure.unit === "" ? figure.label : figure.label + unit, real, twin, missText(figure), ...rest];
  });
  const head = ["", "real", "twin", "off by", ...others.map((market) => MARKET_NAMES[market])];
  return { title: "Figures", remark: others.length > 0 ? "real is the half that the fit never saw" : "", head, rows };
}

export function scoreTable(scores: readonly Score[]): ReportTable {
  return {
    title: "Distances",
    remark: "to the real half: total variation from 0 to 1, or ticks for a response",
    head: ["", ...COLUMNS.map((market) => MARKET_NAMES[market]), ""],
    rows: scores.map((score) => [
      score.label,
      ...COLUMNS.map((market) => numberText(score.distances[market] ?? null, 3)),
      isClose(score) ? "close" : "far",
    ]),
  };
}

/** Fill rates and profits, then moves, then markouts. */
export function panelTables({ rules }: PanelResult): ReportTable[] {
  const after = (figure: "moveBp" | "markoutBp"): Pick<ReportTable, "head" | "rows"> => ({
    head: ["", ...rules[0].afterFill.flatMap(({ seconds }) => [`${seconds} s: real`, "twin"])],
    rows: rules.map(({ name, afterFill }) => [name, ...afterFill.flatMap((each) => cellsOf(each[figure]))]),
  });
  const tables = [
    {
      title: "The panel",
      remark: "profit in bp of turnover, before fees; 95% intervals",
      head: ["", "fills: real", "twin", "% filled: real", "twin", "profit: real", "twin"],
      rows: rules.map(ruleRow),
    },
    { title: "Move after a fill", remark: "of the mid, in bp in the rule's favour", ...after("moveBp") },
    { title: "Markout", remark: "from the fill's price to the later mid, in bp", ...after("markoutBp") },
  ];
  return tables.filter(({ head }) => head.length > 1);
}

/** Lists of sentences, each with its title. */
export function remarksOf({ notes }: TwinFacts, judgement?: Judgement): [string, readonly string[]][] {
  const { leftOut = [], method = [], scores = [], panel } = judgement ?? {};
  const lists = {
    "Left out": [
      ...leftOut.map(({ label, reason }) => `${label[0].toUpperCase()}${label.slice(1)}: ${reason}.`),
      ...(panel?.leftOut ?? []),
    ],
    Assumptions: notes,
    Method: [...method, ...(scores.length > 0 ? [CLOSE_MEANS] : []), ...(panel ? [panelMethod(panel)] : [])],
  };
  return Object.entries(lists).filter(([, sentences]) => sentences.length > 0);
}

/** Three significant digits. */
export function shortText(value: number | null): string {
  return value === null ? "-" : amountText(Number(value.toPrecision(3)));
}

function missText(figure: Figure): string {
  const { real, twin, tolerance } = figure;
  if (tolerance !== undefined && real !== null && twin !== null) return signed(numberText(twin - real));
  const miss = missOf(figure);
  return miss === null ? "-" : `${signed(numberText(100 * miss, 0))}%`;
}

function panelMethod({ latencyNs, orderLots, paceSeconds }: PanelResult): string {
  return `Each rule of the panel trades alone, ${formatDuration(latencyNs)} from the venue, in units of ${plural(orderLots, "lot")}. Takers and execution rules decide every ${paceSeconds} s. The recording does not react to them, so its fills are estimates too.`;
}

function ruleRow({ name, filledOrders, fillRate, profitBp }: RuleResult): string[] {
  const counts = [filledOrders.real, filledOrders.twin].map((count) => numberText(count, 0));
  return [name, ...counts, ...cellsOf(fillRate, { times: 100, decimals: 1 }), ...cellsOf(profitBp)];
}

function cellsOf({ real, twin }: Compared, { times, decimals } = { times: 1, decimals: 2 }): string[] {
  const text = ({ mean, low, high }: Interval): string =>
    [mean, Math.max(high - mean, mean - low)].map((value) => numberText(times * value, decimals)).join(" ±");
  return [real, twin].map((found) => (found === null ? "-" : text(found)));
}
