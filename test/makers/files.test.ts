// Files that export `books`, in the made-up market.
import { expect, test } from "vitest";
import { Workplace } from "../e2e/command-line.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { makeOnTrial } from "../../src/loading/inputs/bar-desks.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";

const place = new Workplace();
let files = 0;
const file = (top: string, handlers: string) =>
  place.write(`m${++files}.ts`, `${top}\nexport default ({ market }) => ({ ${handlers} });\n`);

test.each([
  ["", "onBook needs order books"],
  ["export const books = { every: 100 };", 'books.every: expected a length such as "100ms" or "1s", found 100'],
  ["export const books = [];", "books: expected"],
  ["export const books = { level: 5 };", 'books.level: unknown key; did you mean "levels"?'],
])("onBook beside `%s` is refused", async (top, text) => {
  expect((await place.run("run", file(top, "onBook() {}"))).stderr).toContain(text);
});

test("a maker at a pool fails the start", () => {
  const instruments = [{ symbol: "ETH", base: "WETH", quote: "USDC", tick: 0.01, lot: 0.01, referencePrice: 2500 }];
  const localChain = { etherPrice: { USDC: 2500 }, pools: { ETH: { uniswap: "v2", liquidity: 2000 } } };
  const agents = [{ name: "m", file: "m.ts", desk: "alpha" }];
  const scenario = {
    version: 1,
    name: "p",
    duration: "1m",
    venues: [{ name: "DEX", instruments, localChain }],
    agents,
  };
  const parsed = parseScenario(JSON.stringify({ ...scenario, desks: [{ name: "alpha" }] }), "p.yaml");
  const maker = onBarsOf(() => ({}), { books: {} });
  expect(() => makeOnTrial(parsed, parsed.agents[0], maker)).toThrow("m.ts exports books, but DEX has pools");
});
