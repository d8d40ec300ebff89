import { plainText } from "../format.ts";
import { cssToken } from "../parts/drawing.ts";
import type { AutoscaleInfo, IPrimitivePaneView, ISeriesApi, ISeriesPrimitive, PriceRange } from "lightweight-charts";

/** The scale widens by at most this share of the candles' range on each side. */
const REACH = 0.5;
const TAG_PX = 18;
const PADDING_PX = 6;

/** A price such as a stop, with the token of its colour. */
export interface NamedLevel {
  readonly title: string;
  readonly price: number;
  readonly colour: string;
}

/**
 * Lets a price scale follow the candles. Levels and lines near them are kept in sight, and far ones must not flatten
 * them. A level that is out of sight gets a tag at the upper or lower edge.
 */
export class PriceReach implements ISeriesPrimitive {
  levels: readonly NamedLevel[] = [];
  readonly #candles: ISeriesApi<"Candlestick">;
  readonly #views: readonly IPrimitivePaneView[];
  /** Around the candles in sight. The library scales them before the lines, which are added later. */
  #reach: PriceRange = { minValue: -Infinity, maxValue: Infinity };

  constructor(candles: ISeriesApi<"Candlestick">) {
    this.#candles = candles;
    this.#views = [
      {
        zOrder: () => "top",
        renderer: () => ({
          draw: (target) =>
            target.useMediaCoordinateSpace(({ context, mediaSize }) => this.#drawTags(context, mediaSize)),
        }),
      },
    ];
    candles.applyOptions({ autoscaleInfoProvider: (own: () => AutoscaleInfo | null) => this.#withNearLevels(own()) });
    candles.attachPrimitive(this);
  }

  paneViews(): readonly IPrimitivePaneView[] {
    return this.#views;
  }

  /** The part of a line's range that is near the candles. */
  nearPartOf(line: AutoscaleInfo | null): AutoscaleInfo | null {
    if (!line?.priceRange) return line;
    const minValue = Math.max(line.priceRange.minValue, this.#reach.minValue);
    const maxValue = Math.min(line.priceRange.maxValue, this.#reach.maxValue);
    return minValue <= maxValue ? { ...line, priceRange: { minValue, maxValue } } : null;
  }

  #withNearLevels(candles: AutoscaleInfo | null): AutoscaleInfo | null {
    if (!candles?.priceRange) return candles;
    const { minValue, maxValue } = candles.priceRange;
    const margin = REACH * (maxValue - minValue);
    const reach = { minValue: minValue - margin, maxValue: maxValue + margin };
    this.#reach = reach;
    const near = this.levels
      .map(({ price }) => price)
      .filter((price) => price >= reach.minValue && price <= reach.maxValue);
    return { ...candles, priceRange: { minValue: Math.min(minValue, ...near), maxValue: Math.max(maxValue, ...near) } };
  }

  #drawTags(context: CanvasRenderingContext2D, { width, height }: { width: number; height: number }): void {
    const counts = { above: 0, below: 0 };
    for (const { title, price, colour } of this.levels) {
      const y = this.#candles.priceToCoordinate(price);
      if (y === null || (y >= 0 && y <= height)) continue;
      const side = y < 0 ? "above" : "below";
      const fromEdge = counts[side]++ * (TAG_PX + 2) + 2;
      const top = side === "above" ? fromEdge : height - fromEdge - TAG_PX;
      const text = `${side === "above" ? "↑" : "↓"} ${title} ${plainText(price)}`;
      context.font = `11px ${cssToken("font")}`;
      const tagWidth = context.measureText(text).width + 2 * PADDING_PX;
      context.fillStyle = cssToken(colour);
      context.fillRect(width - tagWidth, top, tagWidth, TAG_PX);
      context.fillStyle = cssToken("panel");
      context.textAlign = "left";
      context.textBaseline = "middle";
      context.fillText(text, width - tagWidth + PADDING_PX, top + TAG_PX / 2);
    }
  }
}
