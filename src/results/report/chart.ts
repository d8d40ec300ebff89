/** Points that a chart shows at the most. */
export const POINTS_MAX = 2_000;

/** A chart's data: seconds since midnight, then a row for each series. */
export interface Chart {
  /** Whose section it stands in. */
  readonly subject: string;
  readonly title: string;
  readonly unit: string;
  readonly kind: "lines" | "bars";
  /** Whether the vertical axis begins at 0. */
  readonly fromZero: boolean;
  readonly labels: readonly string[];
  readonly seconds: readonly number[];
  readonly series: readonly (readonly (number | null)[])[];
}
