import { scrolling } from "../../results/report/html.ts";

/** Colours of a chart's lines, told apart by most eyes (Okabe and Ito 2008). */
export const LINE_COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00"];

export const CHART_WIDTH = 860;
const PHONE_CHART_WIDTH = 360;

/** Beside each chart, because a chart in a page of docs is a file of its own: readable on light and on dark paper. */
const CHART_STYLE = `text{font:13px system-ui,sans-serif;fill:#4a5562}.grid{stroke:#8a94a033}.zero{stroke:#8a94a0}
@media (prefers-color-scheme: dark){text{fill:#b6c0ca}}`;

/** A drawing that stands by itself. */
export function svgOf(height: number, label: string, parts: readonly string[], width: number = CHART_WIDTH): string {
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" role="img" aria-label="${label}"><style>${CHART_STYLE}</style>
${parts.join("\n")}
</svg>`;
}

/** A drawing for a page, and a narrow one for a phone, on which its text would shrink too far. One that has a fixed width scrolls there. */
export function fittedChart(draw: (width: number) => string): string {
  const wide = draw(CHART_WIDTH);
  const narrow = draw(PHONE_CHART_WIDTH);
  if (narrow === wide) return scrolling(`<div class="fixed">${wide}</div>`);
  return `<div class="wide">${wide}</div><div class="narrow">${narrow}</div>`;
}

/** A length in pixels, short. */
export function px(value: number): string {
  return String(Number(value.toFixed(1)));
}
