// A hedge in a contract on 1,000 coins, and legs whose prices do not fit together.
import { describe, expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest, type BacktestCall } from "../../src/api/lab.ts";
import { bundleOf, unbundledKey } from "../../src/core/contract-size.ts";
import { hedgesOf } from "../../src/live/desk/hedges-status.ts";
import { Workplace } from "../e2e/command-line.ts";
import { PairRig } from "./pair-rig.ts";
import { cents } from "../backtests/markets.ts";
import type { CandleStress } from "../../src/backtest/stress/run-stress.ts";
import { practiceInstrument } from "../../src/world/scenario/practice-market.ts";

test.each([
  ["1000PEPE", "PEPE", 1e3],
  ["1000000MOG", "MOG", 1e6],
  ["1MBABYDOGE", "BABYDOGE", 1e6],
  ["SHIB1000", "SHIB", 1e3],
  ["kBONK", "BONK", 1e3],
  ["1INCH", "1INCH", 1],
  ["KAVA", "KAVA", 1],
  ["API3", "API3", 1],
  ["US100", "US100", 1],
])("%s is %s times %d", (asset, coin, count) => {
  expect(bundleOf(asset)).toEqual({ coin, count });
  expect(unbundledKey(`${asset}/USDT:USDT`)).toBe(`${coin}USDT`);
});

interface Setting extends Partial<BacktestCall> {
  readonly contract?: string;
  readonly prices?: readonly (string | number)[];
  readonly size?: number;
  readonly isReversed?: boolean;
}

describe("in a backtest", () => {
  const place = new Workplace();
  let files = 0;

  function candles(symbol: string, prices: readonly (string | number)[]) {
    const rows = prices.map((price, hour) => [3_600_000 * (473_000 + hour), price, price, price, price, 1e12].join());
    const name = `${files++}/${symbol}.csv`;
    place.write(name, `time,open,high,low,close,volume\n${rows.join("\n")}\n`);
    return place.file(name);
  }

  /** The coin loses 40%, and the contract's premium of 1% goes. */
  const COIN = ["0.00001000", "0.00001000", "0.00001000", "0.00000600", "0.00000600", "0.00000600"];
  const THOUSAND = [0.0101, 0.0101, 0.0101, 0.006, 0.006, 0.006];

  function run({ contract = "1000PEPEUSDT", prices = THOUSAND, size, isReversed = false, ...options }: Setting = {}) {
    const strategy = defineAgent(({ markets: [spot, perp] }) => {
      let bar = 0;
      const [lead, hedge] = isReversed ? [perp, spot] : [spot, perp];
      return {
        onStart: (agent) => void agent.hedge(lead, { in: hedge, ...(size !== undefined && { size }) }),
        onBars(agent) {
          if (++bar === 1) void (isReversed ? agent.sell(perp, { qty: 400_000 }) : agent.buy(spot, { qty: 4e8 }));
          if (bar === 5) agent.close(lead);
        },
      };
    });
    const data = [`binance=${candles("PEPEUSDT", COIN)}`, `binance-usdm=${candles(contract, prices)}`];
    return backtest({ strategy, data, fee: 0, slippage: 0, check: false, ...options });
  }

  test.each([
    ["its name", {}],
    ["its name, with the contract as the first leg", { isReversed: true }],
    ["its symbol, whatever base is stated", { instruments: { "1000PEPEUSDT": { base: "PEPE" } } }],
    ["the option", { contract: "PEPEUSDT", size: 1000 }],
  ])("a contract's size is known by %s", async (_, options) => {
    const { fills, carry, performance } = await run(options);
    expect(fills.map(({ qty, price }) => Math.round(qty * price)).toSorted((a, b) => a - b)).toEqual([
      2400, 2400, 4000, 4040,
    ]);
    expect([carry?.basis, carry?.unhedged, carry?.profit].map((amount = NaN) => cents(amount))).toEqual([40, 0, 40]);
    expect(performance.trades).toBe(1);
  });

  test.each([
    [{ symbol: "PEPEUSDT" }, "PEPEUSDT at binance (0.00001) and PEPEUSDT at binance-usdm (0.0101) do not fit together"],
    [{ contract: "PEPEUSDT" }, "give agent.hedge the option size: 1000"],
    [{ size: 100 }, "give agent.hedge the option size: 1000"],
    [{ prices: THOUSAND.map((price) => (3 * price).toFixed(4)) }, "Check that both are the same asset"],
    [{ contract: "1000BONKUSDT" }, "expected two markets of one base asset"],
    [{ size: 50 }, "a power of ten"],
  ])("%j is refused", async (options, message) => {
    await expect(run(options)).rejects.toThrow(message);
  });

  test("stress moves both legs together", async () => {
    place.write(
      "pair.ts",
      `export default ({ markets: [spot, perp] }) => ({
        onStart: (agent) => void agent.hedge(spot, { in: perp }),
        onBars: (agent) => void (agent.holding(spot).qty === 0 && agent.buy(spot, { qty: 4e8 })),
      });`,
    );
    const data = [`binance=${candles("PEPEUSDT", COIN)}`, `binance-usdm=${candles("1000PEPEUSDT", THOUSAND)}`];
    const flags = [...data.flatMap((each) => ["--data", each]), "--workers", "1", "--stress", "gap=10%", "--json"];
    const { struck } = JSON.parse((await place.run("stress", "pair.ts", ...flags)).stdout) as CandleStress;
    expect(struck.map(({ held }) => held.side)).toEqual(["hedged"]);
  });

  test("a contract that changes its size on the way spoils the result", async () => {
    const { findings } = await run({ prices: [0.0101, 0.0101, 0.0101, 0.0006, 0.0006, 0.0006] });
    expect(findings.find(({ sentence }) => sentence.includes("over twice the other"))?.severity).toBe("critical");
  });
});

test("in a made-up market, a coin costs a thousandth of its contract", () => {
  const symbols = ["PEPEUSDT", "1000PEPEUSDT", "DOGEUSDT"];
  expect(symbols.map((symbol) => practiceInstrument(symbol, undefined, symbols).referencePrice)).toEqual([
    0.1, 100, 100,
  ]);
});

describe("on a desk", () => {
  test("a contract on ten coins is hedged by its size, also after a restart", () => {
    const rig = new PairRig({ waits: true, onStart: (agent, spot, perp) => agent.hedge(spot, { in: perp, size: 10 }) });
    rig.price(300, 3000).start().run(7);
    rig.call((agent, spot) => agent.buy(spot, { qty: 5 })).run(2);
    expect(rig.holds).toEqual([4.995, -0.499]);
    rig.crash().start().run(10);
    expect(hedgesOf(rig.desk.path.risk.desk)).toMatchObject([{ netQty: "0.005", isBalanced: true }]);
    rig.call((agent, spot) => agent.close(spot)).run(2);
    expect(rig.holds).toEqual([0, 0]);
  });

  test("legs that do not fit are refused at the start", () => {
    const rig = new PairRig({ waits: true });
    rig.price(300, 3000).start().run(7);
    const details = Array.from(rig.desk.monitor.alerts.active, ({ detail }) => detail);
    expect(details.join()).toMatch(/ETHUSDT at SPOT \(300.005\) and ETHUSDT at PERP \(3000.01\) do not fit.*size: 10,/);
    expect(rig.desk.path.risk.desk.hedges.all.size).toBe(0);
  });

  test("legs that part later take no entries, and an alert names them", () => {
    const rig = new PairRig();
    rig.price(3000, 1000).run(20);
    rig.call((agent, spot) => agent.buy(spot, { qty: 0.5 })).run(5);
    expect(rig.holds).toEqual([0, 0]);
    expect(rig.raised("hedgeWaits").join()).toContain("the pair takes no entries: the prices of ETHUSDT at SPOT");
  });
});
