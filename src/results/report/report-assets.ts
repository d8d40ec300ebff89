/** Style of a run's report: one column, both colour schemes, readable when printed. */
export const REPORT_STYLE = `
:root { color-scheme: light dark; --ink: #1c2530; --dim: #66717e; --paper: #ffffff; --card: #f4f6f8; --line: #d9dfe5; }
@media (prefers-color-scheme: dark) { :root { --ink: #e6ebf0; --dim: #93a0ad; --paper: #11161b; --card: #1a2129; --line: #2b3540; } }
body { font: 15px/1.5 system-ui, sans-serif; color: var(--ink); background: var(--paper); max-width: 60rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: break-word; }
h1 { margin: 0; font-size: 1.6rem; } h2 { font-size: 1.1rem; margin: 2rem 0 .6rem; }
header p { margin: .2rem 0; } .facts { color: var(--dim); }
dl { display: grid; grid-template-columns: repeat(auto-fill, minmax(11rem, 1fr)); gap: .6rem; margin: 0; }
dl div { background: var(--card); border-radius: .5rem; padding: .6rem .8rem; }
dt { color: var(--dim); font-size: .8rem; } dd { margin: 0; font-weight: 600; font-variant-numeric: tabular-nums; overflow-wrap: anywhere; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: right; padding: .3rem .6rem; border-bottom: 1px solid var(--line); }
th:first-child, td:first-child { text-align: left; } th { color: var(--dim); font-weight: 500; }
table.left th, table.left td { text-align: left; } table.left td:last-child { overflow-wrap: anywhere; }
section > :is(.scrolls, dl) + .scrolls { margin-top: 1.2rem; }
@media screen { .scrolls { overflow-x: auto; } .list .scrolls { overflow: visible; } }
.narrow { display: none; } time { white-space: nowrap; }
.chart { margin: 1.5rem 0; } .chart h3 { font-size: .95rem; margin: 0 0 .3rem; }
td { white-space: pre-wrap; } .prose td { vertical-align: top; overflow-wrap: normal; } .prose td:first-child { white-space: pre; } .prose td:last-child { width: 38%; } .prose { font-size: .9rem; }
@media screen { .list { max-height: 40rem; overflow: auto; } .list th { position: sticky; top: 0; background: var(--paper); } }
.uplot, .u-legend { color: var(--ink); }
@media screen and (max-width: 640px) {
  body { margin: 1rem auto; } h1 { font-size: 1.3rem; } section table, main table { font-size: 13px; } th, td { padding: .3rem .4rem; }
  /* A shadow at the right edge says that there is more. The paper's colour covers it at the end. */
  .scrolls { background: linear-gradient(var(--paper) 0 0) right / 14px 100% local no-repeat, linear-gradient(to left, var(--line), transparent) right / 14px 100% no-repeat; }
  td { white-space: pre; } td:first-child, td:last-child, .left td, .prose td { white-space: pre-wrap; }
  td:first-child { min-width: 6em; max-width: 12em; } .left td:last-child, .prose td + td { min-width: 11em; }
  .wide { display: none; } .narrow { display: block; max-width: 420px; } .fixed { width: 760px; }
  dl { grid-template-columns: 1fr 1fr; } dd { font-size: 14px; }
}
@media print { th, td { overflow-wrap: anywhere; } .chart { break-inside: avoid; } .uplot, .u-wrap, .uplot canvas { width: 100% !important; height: auto !important; } .u-over, .u-under, .u-axis { display: none; } }
`;

/** Draws `CHARTS` and their `SHADES` with uPlot and redraws them when the window changes. */
export const REPORT_SCRIPT = `
const COLOURS = ["#2f9e6e", "#d9534f", "#3b7dd8", "#c98a1b", "#8a5cc2", "#4aa3a8"];
const ink = getComputedStyle(document.body).getPropertyValue("--dim").trim() || "#666";
const grid = getComputedStyle(document.body).getPropertyValue("--line").trim() || "#ddd";
const two = (n) => String(n).padStart(2, "0");
const clock = (s) => two(Math.floor(s / 3600)) + ":" + two(Math.floor(s / 60) % 60) + (s % 60 ? ":" + two(Math.floor(s % 60)) : "");
const shade = (shades) => (plot) => {
  const { ctx, bbox } = plot, px = devicePixelRatio, end = bbox.left + bbox.width;
  const taken = [0, 0, 0];
  ctx.save();
  ctx.font = 11 * px + "px system-ui, sans-serif";
  ctx.textAlign = "left";
  ctx.textBaseline = "bottom";
  for (const { kind, from, to, label } of shades) {
    const left = Math.max(bbox.left, plot.valToPos(from, "x", true)), right = Math.min(end, plot.valToPos(to, "x", true));
    if (right < left) continue;
    const colour = COLOURS[{ headline: 5, fault: 3, halt: 4 }[kind]];
    ctx.fillStyle = colour + "26";
    ctx.fillRect(left, bbox.top, right - left, bbox.height);
    ctx.fillStyle = colour;
    ctx.fillRect(left, bbox.top, px, bbox.height);
    const text = shades.length > 8 ? label.split(" ")[0] : label, width = ctx.measureText(text).width;
    const x = Math.min(left, end - width), row = taken.findIndex((until) => until <= x);
    if (row < 0) continue;
    taken[row] = x + width + 4 * px;
    ctx.fillStyle = ink;
    ctx.fillText(text, x, bbox.top - (1 + 11 * row) * px);
  }
  ctx.restore();
};
const explain = (shades) => (plot) => {
  const [low, high] = [-3, 3].map((reach) => plot.posToVal(plot.cursor.left + reach, "x"));
  const under = shades.filter(({ from, to }) => from <= high && to >= low);
  plot.over.title = under.map(({ from, to, text }) => clock(from) + " to " + clock(to) + ": " + text).join("\\n");
};
const plots = CHARTS.map((chart) => {
  const box = document.createElement("div");
  box.className = "chart";
  const title = document.createElement("h3");
  title.textContent = chart.title + (chart.unit ? " (" + chart.unit + ")" : "");
  box.append(title);
  document.querySelector("[data-charts=" + CSS.escape(chart.subject) + "]").append(box);
  const axis = { stroke: ink, grid: { stroke: grid, width: 1 }, ticks: { stroke: grid, width: 1 } };
  const shades = SHADES.filter(({ subjects }) => subjects?.includes(chart.subject) ?? true).sort((a, b) => a.from - b.from);
  const options = {
    hooks: { drawAxes: [shade(shades)], setCursor: [explain(shades)] },
    padding: [shades.length > 0 ? 36 : null, null, null, null],
    width: box.clientWidth,
    height: 220,
    scales: { x: { time: false }, y: chart.fromZero ? { range: (_, low, high) => [0, high * 1.05 || 1] } : {} },
    axes: [{ ...axis, space: 70, incrs: [1, 5, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 28800, 86400], values: (_, at) => at.map(clock) }, { ...axis, size: 80 }],
    series: [{ label: "time", value: (_, s) => (s == null ? "" : clock(s)) }].concat(
      chart.labels.map((label, i) => ({
        label,
        stroke: COLOURS[chart.kind === "bars" ? 2 : i % COLOURS.length],
        width: chart.kind === "bars" ? 1 : 1.2,
        fill: chart.kind === "bars" ? COLOURS[2] + "66" : undefined,
        paths: chart.kind === "bars" ? uPlot.paths.bars({ size: [0.8, 20] }) : undefined,
        points: { show: false },
      })),
    ),
  };
  return [box, new uPlot(options, [chart.seconds].concat(chart.series), box)];
});
addEventListener("resize", () => plots.forEach(([box, plot]) => plot.setSize({ width: box.clientWidth, height: 220 })));
`;
