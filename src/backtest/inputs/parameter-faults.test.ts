import { expect, test } from "vitest";
import { startKeepsNothing, useInSource } from "../../agents/parameters/use-in-source.ts";
import { readsFundingRate } from "../../backtest/replay/strategy-sources.ts";
import { parameterFaults } from "./parameter-faults.ts";

const SOURCE = `/** With a stop. */ ({ parameters: { stoploss = 0.03, trail = true, side = "long" } }) => {}`;

test("a text is refused for a number whose default stands before a spread of the parameters", () => {
  const source = `({ parameters }) => { const own = { level: 30, ...parameters }; return { size: 5 }; }`;
  expect(parameterFaults({ level: "3O", size: "5%" }, { source, file: "a.ts" })).toEqual([
    '--set level: expected a number such as 30, found the text "3O"',
  ]);
});

test.each([
  [{ stoploss: 0.01, trail: false, side: "short" }, /^$/],
  [{ stoplos: 0.01 }, /never reads.*did you mean.*stoploss/],
  [{ stop: 0.01 }, /never reads/],
  [{ trail: "False" }, /expected true or false/],
  [{ stoploss: "5%" }, /expected a number such as 0.03/],
])("--set of %j", (parameters, doubt) => {
  expect(parameterFaults(parameters, { source: SOURCE, file: "a.ts" }).join()).toMatch(doubt);
});

test.each([
  ['const notes = "notes/*.txt"; use(p.stake, bar.fundingRate); /** Buys. */', true],
  ["const slashes = /[/*]/; use(p.stake, bar.fundingRate); /* Buys. */", true],
  ["const text = `\n// ${p.stake} ${bar.fundingRate}`;", true],
  ['export default "/*" as string;\nexport default [p.stake, bar.fundingRate]; /**/', true],
  ["use(1); // p.stake, bar.fundingRate", false],
  ['def on_bar(bar):\n    use("#", p.stake // 2, bar.funding_rate)', true],
  ['def on_bar(bar):\n    use("a/*", p.stake, bar.funding_rate, "*/b")', true],
  ['def on_bar(bar):\n    use(f"""\n# {p.stake} {bar.funding_rate}""")', true],
  ["def on_bar(bar):\n    use('\\'')  # p.stake isn't bar.funding_rate", false],
])("only comments hide what %j reads", (source, isRead) => {
  expect(parameterFaults({ stake: 1 }, { source: `${source}\nuse(parameters)`, file: "a" })).toHaveLength(
    isRead ? 0 : 1,
  );
  expect(readsFundingRate(source)).toBe(isRead);
});

test("a literal in a handler begins no comment", () => {
  const handler = 'onBar() { log("a // b", /[/*"]/, 1 / 2); kept = parameters.size; /* parameters.stop */ }';
  expect([useInSource([handler], "size"), useInSource([handler], "stop")]).toEqual(["stored", "absent"]);
  const factory = '({ parameters }) => { const { size } = parameters; use("/*", size); /* Done. */ }';
  expect(startKeepsNothing(factory, [], "size")).toBe(false);
});

test.each([
  ["({ market, parameters }) => buy(market, { qty: parameters.size })", true],
  ["({ parameters: { size = 1 } }: Setup) => buy({ qty: size })", true],
  ["(setup) => { const { size = 1 } = setup.parameters; buy({ qty: size }); }", true],
  ["({ parameters }) => { const { size, ...rest } = parameters; buy({ qty: rest.qty }); }", false],
  ["({ parameters }) => buy({ qty: 1, ...parameters })", false],
  ['({ parameters }) => buy(parameters["qty"])', false],
])("a word that %j only mentions is refused: %s", (source, isRefused) => {
  const faults = parameterFaults({ qty: 1 }, { source, file: "a.ts" });
  expect(faults).toEqual(isRefused ? ["--set qty: a.ts never reads this parameter; it has size"] : []);
});
