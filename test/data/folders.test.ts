import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";

import { backtest, sweep } from "../../src/api/lab.ts";
import type { BarOptions } from "../../src/data/bars.ts";
import { chooseFiles } from "../../src/data/folders/folder-choice.ts";
import { cli, fileOf, HEADER, scratch, START_MS, weekday } from "./files.ts";

const HOUR_MS = 3_600_000;
const SPOT = ["A_USDT-1h.json", "A_USDT-4h.json", "A_USDT-4h.json.gz", "B_USDT-1h.json"];
const FUTURES = ["1h-futures", "4h-futures", "8h-mark", "8h-index", "8h-funding_rate"].flatMap((rest) =>
  ["A", "B"].map((coin) => `futures/${coin}_USDT_USDT-${rest}.json`),
);

/** Two days at a price of 100 and a funding rate of 1%. @returns the folder above the exchange's */
function freqtradeData(names: readonly string[]): string {
  const data = scratch();
  for (const name of names) {
    const hours = Number(/-(\d)h/.exec(name)?.[1]);
    const values = name.includes("funding") ? [0.01, 0, 0, 0, 0] : [100, 101, 99, 100, 9_000];
    const text = JSON.stringify(
      Array.from({ length: 48 / hours }, (_, i) => [START_MS + i * hours * HOUR_MS, ...values]),
    );
    const path = join(data, "binance", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, name.endsWith(".gz") ? gzipSync(text) : text);
  }
  return data;
}

function buyer(bars: object): string {
  const code = `export const bars = ${JSON.stringify(bars)};
    export default ({ market }) => ({
      onBar(agent) {
        if (agent.holding(market).qty === 0) agent.submit(market, { side: "buy", orderType: "market", qty: 1 });
      },
    });`;
  return fileOf(code, "buyer.mjs");
}

test.each<[BarOptions, string[]]>([
  [{}, ["A_USDT-1h.json", "B_USDT-1h.json"]],
  [{ wantedIntervalMs: 8 * HOUR_MS }, ["A_USDT-4h.json.gz", "B_USDT-1h.json"]],
  [{ wantedIntervalMs: 6 * HOUR_MS, symbol: "AUSDT" }, ["A_USDT-1h.json"]],
  [{ symbol: "A/USDT:USDT" }, ["A_USDT_USDT-1h-futures.json"]],
])("of Freqtrade's folder, %j chooses %j", (options, names) => {
  const { files, skipped } = chooseFiles([freqtradeData([...SPOT, ...FUTURES])], options);
  expect(files.map((file) => basename(file))).toEqual(names);
  expect(skipped).toEqual([]);
});

test("an interval that the folder cannot give, and several exchanges, are refused with the choices", () => {
  expect(() => chooseFiles([freqtradeData(SPOT)], { wantedIntervalMs: 300_000 })).toThrow(/1h, 4h.*5m.*--interval/);
  expect(() => chooseFiles([freqtradeData([...SPOT, "../okx/A_USDT-1h.json"])], {})).toThrow(/binance, .*okx/);
});

test("a backtest takes the strategy's interval, pays the funding, and replays until the rates change", async () => {
  const data = freqtradeData([...FUTURES, "futures/leverage_tiers_USDT.json"]);
  const runs = scratch();
  const { equity, findings } = await backtest({
    strategy: buyer({ interval: "4h" }),
    data,
    fee: 0,
    slippage: 0,
    runs,
    check: false,
  });
  // Each of two markets pays 1 at five times.
  expect(equity.at(-1)?.equity).toBe(9_990);
  expect(
    findings
      .filter(({ check }) => check === "reading")
      .map(({ sentence }) => sentence)
      .join(""),
  ).toMatch(/files of 4h were read.*Funding is paid/);
  expect(await cli("replay", join(runs, "latest"))).toMatchObject({ code: 0 });
  writeFileSync(join(data, "binance/futures/A_USDT_USDT-8h-funding_rate.json"), "[]");
  expect((await cli("replay", join(runs, "latest"))).stderr).toContain("the funding rates beside the data");
});

test("--funding finds one market's rates in the folder, by any spelling", async () => {
  const data = freqtradeData(FUTURES);
  writeFileSync(
    join(data, "binance/futures/A_USDT_USDT-8h-funding_rate.json"),
    `[[${START_MS + 9 * HOUR_MS},0.5,0,0,0,0]]`,
  );
  const { equity } = await backtest({
    strategy: buyer({}),
    data,
    funding: data,
    symbol: "BUSDT",
    fee: 0,
    slippage: 0,
    check: false,
  });
  expect(equity.at(-1)?.equity).toBe(9_995);
});

test("a perpetual pays funding under the strategy's spelling, and its spot market pays none", async () => {
  const spot = join(freqtradeData(["A_USDT-1h.json", ...FUTURES.filter((name) => name.includes("A_"))]), "binance");
  const holder = (symbols: string[]): string =>
    fileOf(
      `export const bars = { symbols: ${JSON.stringify(symbols)} };
      export default ({ markets }) => ({
        onBars(agent) {
          for (const market of markets) if (agent.holding(market).qty === 0) agent.buy(market, { qty: 1 });
        },
      });`,
      "holder.mjs",
    );
  const options = { data: [spot, join(spot, "futures")], fee: 0, slippage: 0, check: false };
  const both = await backtest({ ...options, strategy: holder(["A/USDT", "A/USDT:USDT"]) });
  expect(both.equity.at(-1)?.equity).toBe(9_995);
  const { findings } = await backtest({
    ...options,
    data: join(spot, "A_USDT-1h.json"),
    strategy: holder(["A/USDT:USDT"]),
  });
  expect(findings.map(({ sentence }) => sentence).join()).toContain(
    "A_USDT is used as that of the perpetual A/USDT:USDT",
  );
});

test("an unknown volume is noted and blocks no fill, and reading options are stored for the replay", async () => {
  const rows = ["900", "-1", "-", ""].map((volume, i) => `${weekday(i)};${"110,200;".repeat(4)}${volume}`);
  const data = fileOf([HEADER.replaceAll(",", ";"), ...rows].join("\n"));
  const runs = scratch();
  const strategy = buyer({});
  const { fills } = await backtest({ strategy, data, runs, decimalMark: "point", priceScale: 0.01, check: false });
  expect(fills).toMatchObject([{ price: 1_102, timeMs: Date.parse(weekday(1)) }]);
  expect(await cli("replay", join(runs, "latest"))).toMatchObject({ code: 0 });
  const { stderr } = await cli(
    "backtest",
    strategy,
    "--data",
    data,
    "--decimal-mark",
    "comma",
    "--no-check",
    "--runs",
    runs,
  );
  expect(stderr).toMatch(/note: Where the volume is unknown.*3 rows.*line 3/);
});

test("the errors of a program's calls have their cause in the message", async () => {
  const options = { strategy: buyer({ interval: "hourly" }), data: freqtradeData(SPOT) };
  await expect(backtest(options)).rejects.toThrow(/interval.*hourly/);
  await expect(sweep({ ...options, vary: { a: [1] }, instruments: { A: { tick: "fine" } } })).rejects.toThrow(
    /tick.*fine/,
  );
});
