import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import { amountText } from "../../../core/figure-text.ts";
import type { MeteredMarket } from "../../performance/maker/maker-parts.ts";
import type { MakerMarket, MakerResult, MakerTrack } from "../../performance/maker/maker-result.ts";
import type { TrackRecord } from "../../performance/track-record.ts";
import { tableOf } from "../html.ts";
import type { ReportClock } from "./clock.ts";
import { marketRows, marketsInOrder, marketTitle, markoutRows, markoutText } from "./maker-rows.ts";
import type { Panel } from "./panel-page.ts";
import { figuresTable } from "./part-rows.ts";
import { plot, readoutsOf, scaleOf, timeAxis, x } from "./time-charts.ts";

/** The others get only their table. */
const DRAWN_MARKETS_MAX = 12;
const SIDES = [
  { side: "both", label: "all", tone: "note", sign: "●", shift: -6 },
  { side: "buy", label: "buys", tone: "gain", sign: "▲", shift: 0 },
  { side: "sell", label: "sales", tone: "loss", sign: "▼", shift: 6 },
] as const;

export function makerPanels(record: TrackRecord, maker: MakerResult, clock: ReportClock): Panel[] {
  const track = record.maker;
  return marketsInOrder(maker).flatMap((market, at): Panel[] => {
    const title = marketTitle(market);
    const figures: Panel = { title, width: 2, isEssential: true, html: figuresTable(marketRows(market, maker)) };
    const metered = track?.markets.find(({ name }) => name === market.name);
    if (track === undefined || metered === undefined || at >= DRAWN_MARKETS_MAX) return [figures];
    const inventory: Panel = {
      title: "Inventory",
      remark: title,
      isEssential: true,
      html: inventoryChart(record, stepsOf(record, track, metered), clock),
    };
    if (market.passiveFills === 0) return [{ ...inventory, width: 4 }, figures];
    const [head, ...rows] = markoutRows(market);
    const markouts: Panel = {
      title: "Markouts",
      remark: "passive fills against the later mid, before fees, with 95% intervals",
      width: 4,
      isEssential: true,
      html: markoutChart(market) + tableOf(head, rows),
    };
    return [markouts, figures, inventory];
  });
}

function markoutChart({ markouts }: MakerMarket): string {
  const centreOf = (horizon: number): number => Math.round((100 * (horizon + 0.5)) / markouts.length);
  const points = markouts.flatMap((bySide, horizon) =>
    SIDES.flatMap((style) => {
      const markout = bySide[style.side];
      return markout === null ? [] : { ...style, markout, left: centreOf(horizon) + style.shift };
    }),
  );
  const scale = scaleOf([0, ...points.flatMap(({ markout }) => markout.interval ?? markout.bp)], 5, " bp");
  const y = (value: number): string => scale.y(value).toFixed(2);
  const bars = points.map(({ markout: { interval }, tone, left }) =>
    interval === null ? "" : `<path class="${tone}" d="M${left},${y(interval[0])}V${y(interval[1])}"/>`,
  );
  const markers = points.map(
    ({ markout, tone, left, sign, label }) =>
      `<b class="${tone}" style="left:${left}%;top:${y(markout.bp)}%;font-size:13px" title="${label}: ${markoutText(markout)}">${sign}</b>`,
  );
  const legend = SIDES.map(({ tone, sign, label }) => `<span class="${tone}">${sign} ${label}</span>`);
  if (bars.includes("")) legend.push("<span>no bar: too little data for an interval</span>");
  const labels = markouts.map(({ seconds }) => `<div>${seconds} s</div>`);
  const shapes = `<path class="market" d="M0,${y(0)}H100"/>${bars.join("")}`;
  return `<figure class="markouts"><figcaption>${legend.join("")}</figcaption>
<div class="plot">${plot(scale, { name: "Markouts", shapes })}${markers.join("")}</div><div class="axis">${labels.join("")}</div></figure>`;
}

/** The quantities held during a short time, and after it. */
type Step = Readonly<Record<"timeMs" | "low" | "high" | "last", number>>;

function stepsOf(
  { startMs, endMs }: TrackRecord,
  { originMs, speed = 1 }: MakerTrack,
  { state, lot }: MeteredMarket,
): Step[] {
  const { spanNs, values } = state.positions;
  const steps: Step[] = [{ timeMs: startMs, low: 0, high: 0, last: 0 }];
  for (const [block, range] of values.entries()) {
    if (range === null) continue;
    const timeMs = originMs + (speed * (state.startNs + block * spanNs)) / NS_PER_MILLISECOND;
    const [low, high, last] = range.map((lots) => lots * lot);
    steps.push({ timeMs: Math.min(endMs, Math.max(startMs, timeMs)), low, high, last });
  }
  return steps;
}

function inventoryChart(record: TrackRecord, steps: readonly Step[], clock: ReportClock): string {
  const scale = scaleOf(
    steps.flatMap(({ low, high }) => [low, high]),
    5,
  );
  const y = (value: number): string => scale.y(value).toFixed(1);
  const path = steps.map(({ timeMs, low, high, last }) => `H${x(record, timeMs)}V${y(low)}V${y(high)}V${y(last)}`);
  const shapes = `<path class="market" d="M0,${y(0)}H100"/><path class="own" d="M0,${y(0)}${path.join("")}H100"/>`;
  const readouts = readoutsOf(
    record,
    (at) => `${clock.full(steps[at].timeMs)}: ${amountText(steps[at].last)}`,
    steps.map(({ timeMs }) => timeMs),
  );
  return `<figure data-readouts="${readouts}"><figcaption><span class="gain">━ quantity held</span><output></output></figcaption>
<div class="plot">${plot(scale, { name: "Inventory", shapes })}</div>${timeAxis(record, clock)}</figure>`;
}
