import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { deskWorld } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";
import { manifestOf } from "../../testing/recorded-run.ts";
import { summarize } from "../summary/summary.ts";
import type { Chart } from "./chart.ts";
import { renderReport, sectionHtml } from "./report.ts";
import { summarySections } from "./summary-sections.ts";

test("a report shows a desk's story, and each chart has its place", () => {
  const ann = scripted({
    2: (agent, market) => void agent.submit(market, { side: "buy", qtyLots: 10, orderType: "market" }),
  });
  const world = deskWorld({ inside: { ann }, outside: { maker: scripted({ 1: quote(100_000) }) } });
  world.kernel.run(5 * NS_PER_SECOND);
  const page = renderReport(world, summarize(world, "time"), manifestOf(world.scenario));
  const charts = JSON.parse(/const CHARTS = (.*?);\n/.exec(page)?.[1] ?? "[]") as readonly Chart[];
  const places = [...page.matchAll(/<div data-charts="([^"]*)">/g)].map(([, subject]) => subject);
  expect(new Set(charts.map(({ subject }) => subject))).toEqual(new Set(places));
  const profit = charts.find(({ title }) => title === "Profit and loss by strategy");
  expect(profit?.labels).toEqual(world.desks[0].roster.strategies);
  // Ten lots at 1,000, bought at the ask and worth the bid, 0.20 below it, and 0.3 bp of fees.
  expect(profit?.series[0].at(-1)).toBe(-2.3);
  expect(charts.find(({ title }) => title.startsWith("Held"))?.series[0].at(-1)).toBe(10_000);
  for (const chart of charts) {
    for (const values of chart.series) expect(values).toHaveLength(chart.seconds.length);
  }
});

test("the tile of an indented figure names what it is a part of", () => {
  const rows = ["trades", "rejected", "  unknownOrder", "  outsideBand", "halts"].map((name) => [name, "1"]);
  const page = sectionHtml({ title: "ACME", tables: [{ head: [], rows, isFigures: true }] });
  const names = [...page.matchAll(/<dt>(.*?)</g)].map(([, name]) => name);
  expect(names).toEqual(["trades", "rejected", "rejected, unknownOrder", "rejected, outsideBand", "halts"]);
});

test.each([
  ["376.84", 0.044, "0.0440"],
  ["1.12425", 0.0000375, "0.0000375"],
  ["0.00001833", 1.31e-8, "0.0000000131"],
])("at a price of %s, a spread of %d keeps its digits", (lastPrice, meanSpread, text) => {
  const world = deskWorld({ inside: { ann: scripted({}) } });
  world.kernel.run(NS_PER_SECOND);
  const summary = summarize(world, "time");
  const [{ tables }] = summarySections({
    ...summary,
    instruments: [{ ...summary.instruments[0], lastPrice, meanSpread }],
  });
  expect(tables[0].rows).toContainEqual(["mean spread", `${text} USD`]);
});
