import type { Flight } from "../session/flight.ts";
import { cssToken, traceTriangle } from "../parts/drawing.ts";
import { barStart } from "./bar-time.ts";
import type { FillRow, IntentRow, SideName } from "../../src/runs/dashboard/state.ts";

export interface OrderMarker {
  /** The start of its bar. */
  readonly timeNs: number;
  readonly priceTicks: number;
  readonly side: SideName;
  /** Set for an order that was cut or denied; otherwise the marker is a fill. */
  readonly refusal?: IntentRow;
}

export type MarkerColours = Readonly<Record<SideName | "refusal", string>>;

export function markerColours(): MarkerColours {
  return { buy: cssToken("gain"), sell: cssToken("loss"), refusal: cssToken("warning") };
}

/** The last buy, sell and refusal of each bar from `fromNs` on, newest first. More would hide the prices of a busy desk. */
export function markersOf(
  { run, history: { fills, intents }, desk, market }: Flight,
  fromNs = -Infinity,
): OrderMarker[] {
  const markers: OrderMarker[] = [];
  const isOwn = (row: FillRow | IntentRow): boolean =>
    row.market === market && (row.desk === null || row.desk === desk?.name);
  const marked = { buy: Infinity, sell: Infinity, refusal: Infinity };
  for (let index = fills.length - 1; index >= 0 && Math.max(marked.buy, marked.sell) > fromNs; index--) {
    const { timeNs, side, priceTicks } = fills[index];
    if (timeNs < fromNs) break;
    if (timeNs >= marked[side] || !isOwn(fills[index])) continue;
    marked[side] = barStart(run, timeNs);
    markers.push({ timeNs: marked[side], side, priceTicks });
  }
  for (let index = intents.length - 1; index >= 0 && marked.refusal > fromNs; index--) {
    const intent = intents[index];
    if (intent.timeNs < fromNs) break;
    if (intent.verdict === "allowed" || intent.timeNs >= marked.refusal || intent.isShadow || !isOwn(intent)) continue;
    const priceTicks = intent.midTicks ?? intent.priceTicks;
    if (priceTicks === null) continue;
    marked.refusal = barStart(run, intent.timeNs);
    markers.push({ timeNs: marked.refusal, side: intent.side, priceTicks, refusal: intent });
  }
  return markers;
}

/** A triangle that points at its price: solid for a fill, and hollow for a refusal. */
export function drawMarker(
  context: CanvasRenderingContext2D,
  { side, refusal }: OrderMarker,
  { x, y, fillPx, colours }: { x: number; y: number; fillPx: number; colours: MarkerColours },
): void {
  traceTriangle(context, { x, y }, (refusal === undefined ? fillPx : 4.5) * (side === "buy" ? 1 : -1));
  if (refusal === undefined) {
    context.fillStyle = colours[side];
    context.fill();
  } else {
    context.strokeStyle = colours.refusal;
    context.stroke();
  }
}
