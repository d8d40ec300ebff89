/** Extends `REPORT_STYLE`. Gains are blue and losses orange, which colour-blind readers can tell apart. */
export const RESULTS_STYLE = `
:root { --gain: #0a62bd; --loss: #a84a06; --warning: #7a5700; --critical: #b81722; --market: #98a1ad; }
@media screen and (prefers-color-scheme: dark) { :root { --gain: #5cb2ff; --loss: #ff9d52; --warning: #f0cb4f; --critical: #ff7b7d; --market: #66707d; } }
body { max-width: 80rem; margin: 1rem auto; }
.gain, .passed { color: var(--gain); } .loss { color: var(--loss); } .note { color: var(--dim); }
.warning, .not-checked { color: var(--warning); } .critical { color: var(--critical); }
.results { display: grid; grid-template-columns: repeat(6, minmax(0, 1fr)); gap: 12px; margin-bottom: 2rem; font: 13px/1.45 Inter, system-ui, sans-serif; print-color-adjust: exact; }
.results > * { grid-column: span 6; border: 1px solid var(--line); border-radius: 6px; overflow: hidden; break-inside: avoid; }
.results > .w2 { grid-column: span 2; } .results > .w3 { grid-column: span 3; } .results > .w4 { grid-column: span 4; }
.results > header { display: flex; flex-wrap: wrap; gap: 8px 16px; align-items: center; border: 0; overflow-wrap: anywhere; }
.results > header > b { border: 1.5px solid; border-radius: 6px; padding: 8px 12px; letter-spacing: .08em; text-transform: uppercase; }
.results h1 { font-size: 22px; line-height: 1.2; } .results h2 { font-size: 13px; margin: 0 auto 0 0; color: var(--ink); }
.results p { margin: 0; } .results header p, .results summary, .results figure, .tiles span, .findings span { color: var(--dim); }
.results strong { display: block; font-size: 24px; letter-spacing: -.02em; font-weight: 650; }
.results em, .results .stamp { font-style: normal; font-weight: 600; padding: 1px 8px; border-radius: 4px; background: color-mix(in srgb, currentColor 13%, transparent); }
.results em { font-size: 11px; text-align: center; } .results .stamp { color: var(--warning); padding: 6px 10px; }
.results summary { cursor: pointer; }
.findings strong { font-size: 22px; }
.results > .findings { display: grid; grid-template-columns: 15em 1fr; gap: 8px 16px; padding: 14px 16px; border-left: 4px solid; }
.findings ul { margin: 0; padding: 0; color: var(--ink); }
.findings li { display: grid; grid-template-columns: 7.2em 7.5em 1fr; gap: 0 10px; align-items: baseline; padding: 3px 0; overflow-wrap: anywhere; }
.findings li b { font-weight: 600; } .findings li b::first-letter { text-transform: uppercase; } .findings summary { padding: 3px 0; }
.tiles { display: grid; grid-template-columns: repeat(6, 1fr); font-size: 12px; }
.tiles b { color: var(--ink); font-weight: 600; } .results > p.stamp { border: 0; margin: 0; }
.tiles.headline { display: flex; flex-wrap: wrap; } .tiles.headline div { flex: 1 1 auto; min-width: 9em; }
.tiles div { padding: 12px 16px; margin: -1px 0 0 -1px; border: solid var(--line); border-width: 1px 0 0 1px; overflow-wrap: anywhere; }
.panel > summary { position: relative; display: flex; flex-wrap: wrap; gap: 0 10px; padding: 9px 32px 9px 16px; background: var(--card); }
.panel[open] > summary { padding-right: 16px; } .panel:not([open]) > summary::after { content: "+"; position: absolute; right: 16px; }
.panel > div { padding: 8px 16px 12px; overflow-x: auto; }
.panel table { margin: 0; } .panel td, .panel th { padding: 5px 6px; white-space: nowrap; } .panel tr:last-child td { border: 0; }
.panel tr > :first-child { padding-left: 0; } .panel tr > :last-child { padding-right: 0; }
.panel .left { font-variant-numeric: normal; } .panel .left td + td { white-space: normal; } .panel .left td:first-child { color: var(--dim); vertical-align: top; }
.beside { display: grid; grid-template-columns: minmax(0, 2fr) minmax(0, 1fr); gap: 12px 32px; align-items: center; }
.columns { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(22em, 100%), 1fr)); gap: 12px 32px; }
.panel .months :is(td, th) { border: 1px solid var(--paper); } .months td { width: 7.2%; } .months td:last-child, .waterfall tr:last-child { font-weight: 650; }
.panel .waterfall td { border: 0; height: 3em; } .waterfall td:nth-child(2) { width: 100%; }
.waterfall div { height: 2em; min-width: 1px; background: currentColor; } .waterfall tr:first-child div { color: var(--market); }
.results figure { margin: 0; font-size: 11px; } .results figcaption { display: flex; flex-wrap: wrap; gap: 0 14px; } .results output { margin-left: auto; color: var(--ink); }
.results figcaption label { cursor: pointer; padding: 6px 0; margin: -6px 0; } .results figcaption input { margin: 0 4px 0 0; vertical-align: -2px; accent-color: var(--dim); }
figure:has(input:checked) .alone, figure:not(:has(input:checked)) .against { display: none; }
.plot, .axis { position: relative; margin: 8px 6.5em 0 0; } .plot { height: 240px; } .plot.low { height: 80px; } .axis { height: 1.5em; }
.plot svg { position: absolute; width: 100%; height: 100%; overflow: visible; }
.plot svg * { fill: none; stroke: currentColor; stroke-width: 1.5; stroke-linejoin: round; vector-effect: non-scaling-stroke; }
.plot .own { color: var(--gain); } .plot .market { color: var(--market); stroke-width: 1; }
.plot svg polygon { color: var(--loss); fill: currentColor; fill-opacity: .25; stroke-width: .7; }
.plot svg .band { fill-opacity: .85; stroke: none; } .results .weights output { width: 100%; min-height: 1.5em; height: auto; }
.histogram :is(.plot, .axis) { margin-right: 3em; } .histogram .plot { height: 150px; } .histogram .axis { margin-top: 0; } .histogram p { text-align: center; }
.histogram .market { color: var(--market); } .plot svg .bar { fill: currentColor; stroke: var(--paper); stroke-width: 1; } .histogram svg .real { stroke-width: 3; }
.plot i { position: absolute; width: 100%; border-top: 1px solid var(--line); font-style: normal; }
.plot i span { position: absolute; left: 100%; margin: -.8em 6px; white-space: nowrap; }
.plot b { position: absolute; transform: translate(-50%, -50%); font-size: 9px; cursor: default; }
figure:hover .plot::after { content: ""; position: absolute; left: var(--pointer); height: 100%; border-left: 1px dashed; pointer-events: none; }
.axis span { position: absolute; padding-left: 4px; border-left: 1px solid var(--market); white-space: nowrap; }
.panel small { white-space: normal; } .markouts .axis { display: flex; justify-content: space-around; } .markouts:hover .plot::after { content: none; }
@media screen and (max-width: 1000px) { .results > .panel { grid-column: span 6; } .tiles { grid-template-columns: repeat(3, 1fr); } .panel .waterfall td { height: 2em; } }
@media screen and (max-width: 640px) {
  body { padding: 0 8px; } .results > .findings { grid-template-columns: 1fr; } .tiles { grid-template-columns: 1fr 1fr; }
  .findings li { grid-template-columns: 7.2em 1fr; } .findings li p { grid-column: span 2; }
  .results > .findings:has(+ .tiles) { display: contents; }
  .findings:has(+ .tiles) > div { grid-column: span 6; padding: 10px 12px; border: 1px solid var(--line); border-left: 4px solid; border-radius: 6px; }
  .findings:has(+ .tiles) > :last-child, .findings + .tiles ~ * { order: 1; }
  .results > header > b { padding: 2px 8px; font-size: 11px; } .results > header > div { width: 100%; } .results .tiles strong { font-size: 20px; } .tiles div { padding: 10px 12px; } .tiles.headline div { flex-basis: 35%; }
  .panel > summary, .panel > div, .panel[open] > summary { padding-inline: 12px; } .panel > summary h2 { width: calc(100% - 20px); } .beside { grid-template-columns: minmax(0, 1fr); }
  .panel table { font-size: 12px; } .panel :is(td, th) { padding-inline: 5px; } .panel thead th { white-space: normal; vertical-align: bottom; } .panel .scrolls td:first-child { white-space: pre-wrap; }
  .plot { height: 180px; } figure:not(.histogram) .axis span:nth-child(even) { display: none; } .results output { width: 100%; height: 1.5em; }
  .months, .months tbody { display: block; } .months tr { display: grid; grid-template-columns: 3em repeat(6, minmax(0, 1fr)) 4em; border-bottom: 1px solid var(--line); }
  .panel .months :is(td, th) { width: auto; min-height: 1.45em; padding-inline: 1px 3px; }
  .months tr > :first-child { grid-area: 1 / 1 / 3; align-self: center; } .months tr > :last-child { grid-area: 1 / 8 / 3; align-self: center; }
}
@page { margin: 12mm; }
@media print { body { margin: 0; padding: 0; } .results { zoom: .75; } .results output { display: none; } .panel .months :is(td, th) { padding: 5px 2px; font-size: 11px; } }
`;

/** Optional comforts: values under the pointer, folded tables on a phone, and everything unfolded for print. */
export const RESULTS_SCRIPT = `
for (const figure of document.querySelectorAll("[data-readouts]")) {
  const texts = figure.dataset.readouts.split("|");
  figure.onpointermove = figure.onpointerdown = ({ clientX }) => {
    const { left, width } = figure.querySelector(".axis").getBoundingClientRect();
    const share = Math.min(1, Math.max(0, (clientX - left) / width));
    figure.style.setProperty("--pointer", share * 100 + "%");
    figure.querySelector("output").textContent = texts[Math.round(share * (texts.length - 1))];
  };
}
if (matchMedia("screen and (max-width: 640px)").matches) for (const panel of document.querySelectorAll(".folds")) panel.open = false;
addEventListener("beforeprint", () => document.querySelectorAll("details").forEach((part) => (part.open = true)));
`;
