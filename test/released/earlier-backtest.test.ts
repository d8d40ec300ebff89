// A backtest whose stored result is not what a rerun gives.
import { hash } from "node:crypto";
import { cpSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { EDITION } from "../../src/core/edition.ts";
import { RecordedSource } from "../../src/dashboard/recorded-source.ts";
import { Workplace } from "../e2e/command-line.ts";

const place = new Workplace();
const SWITCHER = `export default ({ market }) => ({
  onBar: (agent) => void agent.submit(market, { side: agent.position(market) > 0 ? "sell" : "buy", orderType: "market", qty: "1" }),
});`;
const CANDLES = Array.from({ length: 9 }, (_, day) => `2024-01-0${day + 1},${100 + day},110,90,${101 + day},1000`);

beforeAll(async () => {
  place.write("switcher.mjs", SWITCHER);
  place.write("TOY.csv", ["time,open,high,low,close,volume", ...CANDLES].join("\n"));
  await place.run("backtest", "switcher.mjs", "--data", "TOY.csv");
  cpSync(realpathSync(place.file("runs/latest")), place.file("today"), { recursive: true });
});

/** Copies the backtest under an edition. With other settings, its rerun differs from what it has stored. */
function copyAs(name: string, edition: number, settings: object): string {
  cpSync(place.file("today"), place.file(name), { recursive: true });
  const { checksum: _, ...stored } = JSON.parse(readFileSync(place.file("today/backtest.json"), "utf8")) as {
    checksum: string;
    settings: object;
  };
  const manifest = { ...stored, edition, settings: { ...stored.settings, ...settings } };
  place.write(
    `${name}/backtest.json`,
    JSON.stringify({ ...manifest, checksum: hash("sha256", JSON.stringify(manifest)) }),
  );
  return name;
}

async function opened(name: string): Promise<RecordedSource> {
  const source = new RecordedSource({ folder: place.file(name), runs: place.path }, new AbortController().signal);
  await source.loaded;
  source.archive.close();
  return source;
}

test("replay names the first fill that differs, and exits with 3 only for an earlier edition", async () => {
  const earlier = await place.run("replay", copyAs("earlier", EDITION - 1, { fee: 0.01 }));
  expect(earlier.stdout).toMatch(/fills differ from 2024-01-02.*rules have changed.*stored result stands/s);
  expect(earlier.code).toBe(3);
  expect((await place.run("replay", copyAs("forged", EDITION, { fee: 0.01 }))).code).toBe(1);
});

test("removed settings do not keep a backtest from replaying, and compare names its rules", async () => {
  const run = copyAs("switched", EDITION - 1, { rules: 2, rulesOff: ["series"], legacyBars: false, movesQuotes: true });
  expect(await place.json("replay", run)).toMatchObject({ proof: "equal" });
  const { stdout } = await place.run("compare", run, "today");
  expect(stdout).toMatch(new RegExp(`rules +edition 2, without series +edition ${EDITION}`));
  expect(stdout).not.toMatch(/legacy|moves-quotes/);
});

test.each([
  ["an earlier edition's rerun differs", () => copyAs("differs", EDITION - 1, { fee: 0.01 })],
  ["a rerun of today's edition differs", () => copyAs("differs-today", EDITION, { fee: 0.01 })],
  [
    "there is no rerun, and only trades.csv",
    () => {
      rmSync(place.file(`${copyAs("fails", EDITION - 1, { benchmark: "NONE" })}/trades.json`));
      return "fails";
    },
  ],
])("if %s, the dashboard has the stored trades and equity alone", async (_, copy) => {
  const source = await opened(copy());
  const stored = await source.trades?.list(null);
  const replayed = await (await opened("today")).trades?.list(null);
  const profits = replayed?.trades.map(({ profit }): unknown => expect.closeTo(profit, 8));
  expect(profits).toHaveLength(4);
  expect(stored?.trades.map(({ profit }) => profit)).toEqual(profits);
  expect(stored?.curve?.at(-1)?.[1]).toBeCloseTo(
    replayed?.trades.reduce((sum, { profit }) => sum + profit, 0) ?? NaN,
    6,
  );
  expect([source.events, source.charts, source.status.showsStoredTrades]).toEqual([0, undefined, true]);
  expect(source.status.can).toEqual(["report", "summary"]);
});
