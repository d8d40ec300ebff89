import { mean } from "../../core/statistics/descriptive.ts";
import { plural } from "../../core/figure-text.ts";
import { escapeHtml } from "../../results/report/html.ts";
import type { Sweep, Variant } from "./run-sweep.ts";
import { type Axis, sizeOf } from "./space.ts";
import { FIGURES } from "./sweep-tables.ts";

const BINS_MAX = 20;

export const HEAT_MAP_STYLE = `
.panel .heat { border-collapse: separate; border-spacing: 1px; font-size: 11px; }
.panel .heat tr > :is(td, th) { border: 0; padding: 4px; text-align: center; }
.panel .heat tr > th:first-child { position: sticky; left: -12px; width: 1%; text-align: right; background: var(--paper); }
.heat .best { outline: 2px solid var(--ink); outline-offset: -2px; font-weight: 700; }
`;

/** The mean score by two parameters, given as indices of axes. With one parameter, the map is a single row. */
export function heatMap(
  { plan, objective, variants }: Sweep,
  { across, down }: { readonly across: number; readonly down: number },
): string {
  const { title, text } = FIGURES[objective];
  const [x, y] = [plan.space.axes[across], plan.space.axes.at(down)];
  // A sparse search would leave a fine map empty.
  const bins =
    plan.search === "grid" || y === undefined ? BINS_MAX : Math.min(BINS_MAX, Math.ceil(Math.sqrt(variants.length)));
  const [columns, rows] = [binsOf(x, bins), y === undefined ? { width: 1, labels: [title] } : binsOf(y, bins)];
  const cellOf = ({ point }: Variant): string =>
    `${Math.floor(point[across] / columns.width)},${Math.floor((point.at(down) ?? 0) / rows.width)}`;
  const groups = Map.groupBy(variants, cellOf);
  const means = new Map([...groups].map(([key, group]) => [key, mean(group.flatMap(({ score }) => score ?? []))]));
  const known = [...means.values()].filter((value) => !Number.isNaN(value));
  const strongest = Math.max(...known.map((value) => Math.abs(value)));
  const weakest = Math.max(0, Math.min(...known), -Math.max(...known));
  const cell = (key: string): string => {
    const value = means.get(key);
    if (value === undefined) return "<td></td>";
    const share = Math.round(4 + 56 * ((Math.abs(value) - weakest) / (strongest - weakest) || 0));
    const colour = `color-mix(in srgb, var(--${value < 0 ? "loss" : "gain"}) ${share}%, transparent)`;
    return `<td${key === cellOf(variants[0]) ? ' class="best"' : ""} style="background:${colour}" title="${plural(groups.get(key)?.length ?? 0, "variant")}">${text(value)}</td>`;
  };
  const head = [`${y === undefined ? "" : `${y.name} ↓ `}${x.name} →`, ...columns.labels].map(
    (label) => `<th>${escapeHtml(label)}</th>`,
  );
  const body = rows.labels.map(
    (label, row) =>
      `<tr><th>${escapeHtml(label)}</th>${columns.labels.map((_, column) => cell(`${column},${row}`)).join("")}</tr>`,
  );
  return `<table class="heat"><tr>${head.join("")}</tr>${body.join("")}</table>`;
}

function binsOf({ values }: Axis, binsMax: number): { width: number; labels: string[] } {
  const width = typeof sizeOf(values[0]) === "number" ? Math.ceil(values.length / binsMax) : 1;
  const labels = Array.from({ length: Math.ceil(values.length / width) }, (_, bin) => {
    const inside = values.slice(bin * width, (bin + 1) * width);
    return inside.length === 1 ? String(inside[0]) : `${inside[0]}…${inside.at(-1)}`;
  });
  return { width, labels };
}
