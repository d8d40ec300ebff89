import type { PanelResult } from "./panel/panel-result.ts";
import type { Markets, Scores } from "./scores.ts";

export interface TwinOptions {
  /** With the share of the work that is done. What it throws ends the work. */
  readonly onProgress?: ((share: number, stage: string) => void) | undefined;
}

/** A fitted twin. */
export interface Twin {
  readonly source: "orders" | "levels" | "candles";
  readonly symbol: string;
  /** The scenario, in YAML. */
  readonly text: string;
  /** What was assumed or not used, a sentence each. */
  readonly notes: readonly string[];
  judge(options?: TwinOptions): Promise<Judgement>;
}

/** One mean of each market; null where it was not measured. */
export interface Figure extends Markets<number | null> {
  readonly name: string;
  readonly label: string;
  readonly unit: string;
  /** Of the twin's own orders, while a small maker trades in it. */
  readonly withMaker?: number | null;
  /** For a figure that may be near zero, where a ratio says nothing: the difference that still counts as right. */
  readonly tolerance?: number;
}

export interface Judgement extends Scores {
  /** How it was judged, a sentence each. */
  readonly method: readonly string[];
  readonly figures: readonly Figure[];
  /** Null without a book. */
  readonly panel: PanelResult | null;
}
