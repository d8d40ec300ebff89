import { sum } from "../../../core/statistics/descriptive.ts";
import { moneyText, numberText, percentText, signed } from "../../../core/figure-text.ts";
import type { InstrumentResult, PortfolioResults } from "../../performance/portfolio-results.ts";
import type { TrackRecord, WeightSeries } from "../../performance/track-record.ts";
import { escapeHtml, tableOf } from "../html.ts";
import type { ReportClock } from "./clock.ts";
import { plot, readoutsOf, scaleOf, timeAxis, x } from "./time-charts.ts";

/** After Okabe and Ito, for colour-blind readers. Further symbols share a grey band. */
export const COLOURS = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#d9cb2b", "#7a5fc7"];
const LISTED_MAX = 20;
const READOUT_SYMBOLS = 3;

/** Stacked weights: long positions above zero, short ones below it. */
export function weightsChart(
  record: TrackRecord,
  { symbols, timeMs, rows: given }: WeightSeries,
  clock: ReportClock,
): string {
  const rows = given.map((row) => row.map((weight) => (Number.isFinite(weight) ? weight : 0)));
  const sizes = new Float64Array(symbols.length);
  for (const row of rows) for (let column = 0; column < sizes.length; column++) sizes[column] += Math.abs(row[column]);
  const ranked = [...symbols.keys()].filter((column) => sizes[column] > 0).sort((a, b) => sizes[b] - sizes[a]);
  const bands = ranked
    .slice(0, COLOURS.length)
    .map((column, at) => ({ name: symbols[column], colour: COLOURS[at], columns: [column] }));
  const rest = ranked.slice(COLOURS.length);
  if (rest.length > 0)
    bands.push({
      name: rest.length === 1 ? symbols[rest[0]] : `${rest.length} others`,
      colour: "var(--market)",
      columns: rest,
    });
  const [longs, shorts] = [Math.max, Math.min].map((side) => {
    const edges = [rows.map(() => 0)];
    for (const [at, { columns }] of bands.entries())
      edges.push(rows.map((row, point) => edges[at][point] + 100 * sum(columns.map((column) => side(0, row[column])))));
    return edges;
  });
  const [top, bottom] = [longs[bands.length], shorts[bands.length]];
  const scale = scaleOf([0, ...top, ...bottom], 5, "%");
  const outline = (edge: readonly number[]): string[] =>
    edge.map((value, point) => `${x(record, timeMs[point])},${scale.y(value).toFixed(1)}`);
  const shapes = bands.flatMap(({ name, colour }, at) =>
    [longs, shorts]
      .filter((edges) => edges[at].some((value, point) => value !== edges[at + 1][point]))
      .map(
        (edges) =>
          `<polygon class="band" style="color:${colour}" points="${[...outline(edges[at]), ...outline(edges[at + 1]).reverse()].join(" ")}"><title>${escapeHtml(name)}</title></polygon>`,
      ),
  );
  const texts = rows.map((row, point) => {
    const held = ranked.filter((column) => row[column] !== 0);
    const largest = largestOf(held, row).map((column) => `, ${symbols[column]} ${percentText(row[column])}`);
    const short = bottom[point] < 0 ? `, ${percentText(-bottom[point] / 100)} short` : "";
    return `${clock.closing(timeMs[point])}: ${held.length} held, ${percentText(top[point] / 100)} long${short}${largest.join("")}`;
  });
  const readouts = readoutsOf(record, (point) => escapeHtml(texts[point].replaceAll("|", " ")), timeMs);
  const legend = bands.map(
    ({ name, colour }) => `<span><span style="color:${colour}">■</span> ${escapeHtml(name)}</span>`,
  );
  return `<figure class="weights" data-readouts="${readouts}"><figcaption>${legend.join("")}<output></output></figcaption>
<div class="plot">${plot(scale, { name: "Weights", shapes: shapes.join("") })}</div>${timeAxis(record, clock)}</figure>`;
}

/** The columns with the largest weights, of equal ones the earlier. Sorting thousands for each row would take longer. */
function largestOf(columns: readonly number[], row: readonly number[]): number[] {
  const largest: number[] = [];
  for (const column of columns) {
    const size = Math.abs(row[column]);
    let place = largest.length;
    while (place > 0 && size > Math.abs(row[largest[place - 1]])) place--;
    if (place === READOUT_SYMBOLS) continue;
    largest.splice(place, 0, column);
    if (largest.length > READOUT_SYMBOLS) largest.pop();
  }
  return largest;
}

/** The best and the worst, with one row for all between them, so that the column adds up to the net profit. */
export function instrumentsTable({ instruments, otherProfit }: PortfolioResults, interest = 0): string {
  const between = instruments.length > LISTED_MAX + 1 ? instruments.slice(LISTED_MAX / 2, -LISTED_MAX / 2) : [];
  const groups = instruments.map((each) => [each]);
  if (between.length > 0) groups.splice(LISTED_MAX / 2, between.length, between);
  const rows = groups.map((group) => {
    const total = (field: Exclude<keyof InstrumentResult, "symbol">): number =>
      sum(group.map((each) => each[field] ?? NaN));
    return [
      group.length === 1 ? group[0].symbol : `(${group.length} others)`,
      signed(moneyText(total("profit"))),
      signed(percentText(total("contribution"))),
      total("dividends") === 0 ? "-" : moneyText(total("dividends")),
      moneyText(total("fees")),
      numberText(total("traded"), 0),
      numberText(total("trades"), 0),
      percentText(sum(group.map(({ winRate, trades }) => (winRate ?? 0) * trades)) / total("trades")),
      percentText(total("meanWeight")),
      percentText(total("lastWeight")),
    ];
  });
  const head = [
    "Name",
    "P&L",
    "Contribution",
    "Dividends",
    "Fees",
    "Traded",
    "Closed",
    "Win rate",
    "Mean weight",
    "Last weight",
  ];
  const remainders = { "(interest on cash)": interest, "(valuation, other costs)": otherProfit - interest };
  for (const [name, profit] of Object.entries(remainders))
    if (Math.abs(profit) >= 0.01) rows.push([name, signed(moneyText(profit)), ...head.slice(2).fill("")]);
  const width = instruments.some(({ meanWeight }) => meanWeight !== null) ? head.length : -2;
  return tableOf(
    head.slice(0, width),
    rows.map((row) => row.slice(0, width)),
  );
}

/** For a terminal: a name, a value and a remark each. */
export function portfolioRows({ turnover, dividends, instruments }: PortfolioResults): [string, string, string][] {
  const rows: [string, string, string][] = [];
  if (instruments.length > 1) {
    const [best, worst] = [instruments[0], instruments[instruments.length - 1]].map(
      ({ symbol, contribution }) => `${symbol} ${signed(percentText(contribution))}`,
    );
    if (turnover !== null) rows.push(["Turnover", numberText(turnover, 1), "times the equity a year"]);
    rows.push(["Instruments", String(instruments.length), `best ${best}, worst ${worst}`]);
  }
  if (dividends !== 0) rows.push(["Dividends", moneyText(dividends), "included in the net return"]);
  return rows;
}
