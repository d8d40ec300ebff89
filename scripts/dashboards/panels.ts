import { METRICS } from "../../src/live/metrics/metric-table.ts";
import type { Panel, Query } from "./panel.ts";

type MetricName = keyof typeof METRICS;

/** Samples of the desk that is chosen. */
export function of(metric: MetricName, labels = ""): string {
  return `${METRICS[metric].name}{desk=~"$desk"${labels === "" ? "" : `, ${labels}`}}`;
}

/** Of something that has no sample where there is none: 0 then. */
export function orNone(ofDesk: string): string {
  return `${ofDesk} or sum by (desk) (0 * ${of("time")})`;
}

export const countOf = (metric: MetricName, labels = ""): string => orNone(`sum by (desk) (${of(metric, labels)})`);

export const perSecond = (metric: MetricName, by: string): string =>
  `sum by (${by}) (rate(${of(metric)}[$__rate_interval]))`;

export const share = (part: string, whole: string): string => `${part} / (${whole} > 0)`;

export function quantile(metric: MetricName, rank: number, by: string): string {
  const name = `${METRICS[metric].name}_bucket{desk=~"$desk"}`;
  return `histogram_quantile(${rank}, sum by (${by}, le) (rate(${name}[$__rate_interval])))`;
}

export const line = (expr: string, legend: string): Query => ({ expr, legend });

type Look = Pick<Panel, "help" | "warns">;

/** Panels that show one number for a desk. */
export const stat = (title: string, unit: string, expr: string, look: Look): Panel => ({
  title,
  type: "stat",
  unit,
  width: 4,
  queries: [line(expr, "{{desk}}")],
  ...look,
});

export const chart = (title: string, unit: string, queries: readonly Query[], look: Look): Panel => ({
  title,
  type: "timeseries",
  unit,
  width: 12,
  queries,
  ...look,
});

/** A heading for the panels that follow. */
export const row = (title: string): Panel => ({ title, type: "row", unit: "none", width: 24, queries: [], help: "" });
