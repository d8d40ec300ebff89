import { labelText } from "../format.ts";
import { cssToken } from "../parts/drawing.ts";
import { barTime } from "./bar-time.ts";
import type { ChartEdge } from "./chart-edge.ts";
import { drawMarker, markerColours, type OrderMarker } from "./order-markers.ts";
import type { RunInfo } from "../../src/runs/dashboard/state.ts";
import type { IPrimitivePaneView, ISeriesPrimitive, SeriesAttachedParameter } from "lightweight-charts";

const FEW_MARKERS = 60;
const LABEL_GAP_PX = 12;

/** Draws the markers of the finished bars whenever the library paints, and has the edge follow the new scales. */
export class MarkerOverlay implements ISeriesPrimitive {
  readonly #run: RunInfo;
  readonly #edge: ChartEdge;
  readonly #colours = markerColours();
  readonly #font = `11px ${cssToken("font")}`;
  readonly #views: IPrimitivePaneView[] = [
    {
      renderer: () => ({
        draw: (target) => target.useMediaCoordinateSpace(({ context, mediaSize }) => this.#draw(context, mediaSize)),
      }),
    },
  ];
  #host: SeriesAttachedParameter | undefined;
  #markers: readonly OrderMarker[] = [];
  #edgeNs = Infinity;

  constructor(run: RunInfo, edge: ChartEdge) {
    this.#run = run;
    this.#edge = edge;
  }

  attached(host: SeriesAttachedParameter): void {
    this.#host = host;
  }

  paneViews(): IPrimitivePaneView[] {
    return this.#views;
  }

  /** Takes effect when the chart next paints. The edge starts with the bar of `edgeNs`. */
  show(markers: readonly OrderMarker[], edgeNs: number): void {
    this.#markers = markers.toReversed();
    this.#edgeNs = edgeNs;
  }

  #draw(context: CanvasRenderingContext2D, { width, height }: { width: number; height: number }): void {
    if (this.#host === undefined) return;
    const { chart, series } = this.#host;
    const fillPx = this.#markers.length > FEW_MARKERS ? 3 : 5;
    this.#edge.fit({ fromNs: this.#edgeNs, width, height, fillPx });
    context.font = this.#font;
    const from = Number(chart.timeScale().getVisibleRange()?.from);
    let freeX = 0;
    for (const marker of this.#markers) {
      const { timeNs, priceTicks, refusal } = marker;
      const time = barTime(this.#run, timeNs);
      if (time < from) continue;
      const x = chart.timeScale().timeToCoordinate(time);
      const y = series.priceToCoordinate(priceTicks);
      if (x === null || y === null || x < 0) continue;
      if (timeNs < this.#edgeNs) drawMarker(context, marker, { x, y, fillPx, colours: this.#colours });
      // Labels run along the top, clear of the candles and of each other.
      if (refusal === undefined || x < freeX) continue;
      const label = labelText(refusal.rule === null ? refusal.verdict : `${refusal.verdict}: ${refusal.rule}`);
      freeX = x + context.measureText(label).width + LABEL_GAP_PX;
      if (freeX > width) continue;
      context.fillStyle = this.#colours.refusal;
      context.fillRect(x, 6, 1, 14);
      context.fillText(label, x + 4, 16);
    }
  }
}
