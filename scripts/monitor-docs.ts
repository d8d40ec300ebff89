import { ALERT_KINDS } from "../src/desk/monitor/alert-kinds.ts";
import { BREAKER_MEASURES } from "../src/desk/monitor/breaker-measures.ts";
import type { MetricEntry } from "../src/live/metrics/metric-table.ts";
import { METRICS } from "../src/live/metrics/metric-table.ts";

/** Every alert of a desk, with the page that says what to do. */
export function renderAlerts(): string {
  const rows = ALERT_KINDS.map(
    ({ name, severity, meaning, runbook }) =>
      `| [\`${name}\`](${runbook.replace("docs/", "../")}) | ${severity} | ${meaning} |`,
  );
  return ["| alert | severity | meaning |", "| --- | --- | --- |", ...rows].join("\n");
}

/** What a circuit breaker may watch. */
export function renderBreakerMeasures(): string {
  const units = { money: "money", count: "a number", millionths: "percent" };
  const rows = BREAKER_MEASURES.map(
    ({ name, unit, isWindowed, meaning }) =>
      `| \`${name}\` | ${units[unit]} | ${isWindowed ? "in the window" : "at once"} | ${meaning} |`,
  );
  return ["| measure | unit | counted | meaning |", "| --- | --- | --- | --- |", ...rows].join("\n");
}

/** Every metric that a desk exports. */
export function renderMetrics(): string {
  const rows = Object.values<MetricEntry>(METRICS).map(
    ({ name, type, labels, help }) => `| \`${name}\` | ${type} | ${labels.join(", ")} | ${help}. |`,
  );
  return ["| metric | type | labels | meaning |", "| --- | --- | --- | --- |", ...rows].join("\n");
}
