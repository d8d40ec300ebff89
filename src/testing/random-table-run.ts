// Random runs of a sweep whose strategy is a table of signals. The table is made here, so they need no Python.
import { defineAgent } from "../agents/define-agent.ts";
import type { PlainExits } from "../agents/new-order.ts";
import type { AgentFactory } from "../agents/port.ts";
import type { Loaded, Remote } from "../agents/strategy/remote/remote-protocol.ts";
import { Flag } from "../agents/strategy/tables/follow-row.ts";
import { TableProxy } from "../agents/strategy/tables/table-proxy.ts";
import type { Candles, SignalTable } from "../agents/strategy/tables/table-rows.ts";
import type { TableSource, TableTerms } from "../agents/strategy/tables/table-source.ts";
import type { RunTask, SharedOptions } from "../backtest/sweep/run-variant.ts";
import { assert } from "../core/assert.ts";
import { DAY_MS, HOUR_MS } from "../core/bar-interval.ts";
import { RandomStream } from "../core/random.ts";
import type { Bars } from "../data/bar-types.ts";
import type { InstrumentDescription } from "../model/instrument-description.ts";
import { HISTORY_START_MS, type HistoryShape, randomBars, randomFunding } from "./random-history.ts";

const ROWS = 500;

interface Corner {
  readonly shape: Partial<HistoryShape>;
  readonly settings: Partial<SharedOptions>;
  readonly terms: Partial<TableTerms>;
}

/** What chance alone seldom brings together: targets at an auction, a liquidation, and sales near the least order. */
const CORNERS: readonly Corner[] = [
  {
    shape: { isRagged: true, step: 0.02, intervalMs: HOUR_MS },
    settings: { instruments: [{ COIN: { kind: "share", calendar: "weekdays" } }], volumeShare: 0 },
    terms: { size: { qty: 2 }, exits: { takeProfit: "1.5%" } },
  },
  {
    shape: { step: 0.02 },
    settings: { leverage: 20, maintenance: 0.04, volumeShare: 0, instruments: undefined },
    terms: { size: { equity: "1000%" }, exits: { takeProfit: "5%" } },
  },
  {
    shape: { isRagged: false, step: 0.008 },
    settings: { leverage: 1, minNotional: "150", instruments: undefined },
    terms: { size: { value: 400 }, exits: { targets: [{ at: "0.5%", share: 0.6 }], stopLoss: "3%" } },
  },
];

export interface TableRun {
  readonly task: RunTask;
  readonly shared: SharedOptions;
  readonly agent: AgentFactory;
}

export function randomTableRun(seed: number): TableRun {
  const dice = new Dice(seed, "run");
  const corner = dice.happens(0.25) ? dice.among(CORNERS) : undefined;
  const intervalMs = corner?.shape.intervalMs ?? dice.among([HOUR_MS, HOUR_MS, 4 * HOUR_MS, DAY_MS]);
  const shape = {
    symbol: "COIN",
    intervalMs,
    rows: ROWS,
    step: dice.among([0.003, 0.008, 0.02]),
    isRagged: dice.happens(0.3),
    hasActions: dice.happens(0.02),
    offsetMs: 0,
    ...corner?.shape,
  };
  const drawn = randomBars(dice.random, shape);
  const bars = corner !== undefined || dice.happens(0.5) ? { ...drawn, hasVolume: false } : drawn;
  const rareSettings: Partial<SharedOptions>[] = [
    { funding: randomFunding(dice.random, shape) },
    { limits: { drawdownMax: "3%" } },
    { delayBars: 1 },
    { borrow: 0.2 },
    { cashRate: 0.05 },
    { intervalMs: 2 * intervalMs },
    { currency: "EUR", fixedRates: { USD: 0.9 } },
  ];
  const shared = {
    bars,
    ...randomSettings(dice, bars),
    ...corner?.settings,
    ...(dice.happens(0.08) && dice.among(rareSettings)),
  };
  const fromMs = dice.happens(0.5) ? HISTORY_START_MS + dice.random.integer(0, 100) * intervalMs : undefined;
  const table = {
    terms: { ...randomTerms(dice, intervalMs), ...corner?.terms },
    warmUp: dice.among([0, 0, 5, 40]),
    signalsOf: (candles: Candles, parameters: unknown): SignalTable =>
      randomSignals(new Dice(seed, `signals${Object.keys(parameters as object).join()}`), candles),
  };
  return { task: { parameters: {}, seed, fromMs }, shared, agent: tableAgent(table) };
}

interface MadeUpTable {
  readonly terms: TableTerms;
  readonly warmUp: number;
  readonly signalsOf: (candles: Candles, parameters: unknown) => SignalTable;
}

/** The strategy that a file in Python with such a table would be. Its checks always pass. */
export function tableAgent({ terms, warmUp, signalsOf }: MadeUpTable): AgentFactory {
  const loaded: Loaded = { version: 1, bars: { warmUp }, handlers: ["onBar"], table: { declared: {} } };
  const passed = { severity: "passed", sentence: "The table was not computed again." } as const;
  const source: TableSource = {
    made: () => ({ terms, words: [] }),
    signals: (parameters, candles) => signalsOf(candles, parameters),
    weights: () => assert(false, "this table has signals") as never,
    offer: () => {},
    why: () => [],
    computeColumns: () => assert(false, "this table has no handlers"),
    check: () => ({ lookAhead: passed, warmUp: passed, usedColumns: [] }),
  };
  const remote: Remote = {
    service: "table",
    plansOf: () => ({}),
    settingsOf: () => loaded.bars,
    onlyTalks: () => false,
    loaded: () => loaded,
    tables: () => source,
    columns: () => source,
    close: () => undefined,
  };
  const create = defineAgent((setup) =>
    new TableProxy(setup, source.made(setup.parameters)).handlers(loaded, () => assert(false, "no windows are sent")),
  );
  return Object.assign(create, { remote, bars: loaded.bars });
}

class Dice {
  readonly random: RandomStream;

  constructor(seed: number, purpose: string) {
    this.random = RandomStream.named(seed, "random table", purpose);
  }

  happens(chance: number): boolean {
    return this.random.uniform() < chance;
  }

  among<const Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.random.uniform() * items.length)];
  }
}

function randomSettings(dice: Dice, { intervalMs }: Bars): Partial<SharedOptions> {
  const descriptions: InstrumentDescription[] = [
    { kind: "share" },
    { kind: "share", calendar: "weekdays", timeZone: "America/New_York", opens: "09:30" },
    { kind: "share", fees: { perShare: 0.01, minimum: 1 } },
    { fees: { rate: "0.05%", makerRate: "0.01%", perOrder: 0.5 } },
    { kind: "future", multiplier: 2 },
    { kind: "future", multiplier: 5, margin: { initial: "10%", maintenance: "8%" } },
    { kind: "currency", base: "EUR", currency: "USD" },
  ];
  return {
    cash: dice.among([10_000, 10_000, 3_000, 1_234_567]),
    fee: dice.among([0.001, 0.001, 0, 0.004]),
    makerFee: dice.among([undefined, undefined, 0.0002, -0.0001]),
    slippage: dice.among([0, 0, 0.0005]),
    volumeShare: dice.among([0.1, 1, 0, 0]),
    intrabar: dice.among(["worst", "best"]),
    leverage: dice.among([1, 1, 1, 3, 20]),
    maintenance: dice.among([0.005, 0.02]),
    tick: dice.among([undefined, undefined, "0.05"]),
    lot: dice.among([undefined, undefined, "0.1"]),
    minNotional: dice.among([undefined, undefined, undefined, "150"]),
    timeZone: dice.among([undefined, undefined, "Asia/Tokyo"]),
    toMs: dice.happens(0.2) ? HISTORY_START_MS + dice.random.integer(300, ROWS) * intervalMs : undefined,
    instruments: dice.happens(0.3) ? [{ COIN: dice.among(descriptions) }] : undefined,
  };
}

function randomTerms(dice: Dice, intervalMs: number): TableTerms {
  const age = (bars: number): `${number}m` => `${(bars * intervalMs) / 60_000}m`;
  const stop = dice.among<PlainExits>([{}, { stopLoss: "0.5%" }, { stopLoss: "3%" }]);
  const exits = {
    ...stop,
    ...dice.among<PlainExits>([
      {},
      { takeProfit: "1%" },
      { takeProfit: { "0h": "4%", [age(3)]: "1%", [age(8)]: "0%" } },
      { targets: [{ at: "0.5%", share: 0.4, thenStop: "entry" }, { at: "2%" }] },
      { targets: [{ at: "1%", share: 0.9 }] },
    ]),
    ...dice.among<PlainExits>([{}, {}, { trail: "1%" }, { trail: "0.5%", trailAfter: "1%" }, { trail: 0.8 }]),
    ...dice.among<PlainExits>([{}, {}, { holdMax: age(1) }, { holdMax: age(6.5) }]),
  };
  const hasExits = Object.keys(exits).length > 0 && dice.happens(0.75);
  const sizes: TableTerms["size"][] = [
    { equity: "100%" },
    { equity: "100%" },
    { equity: "30%" },
    { qty: 2 },
    { qty: 10 },
    { value: 700 },
    dice.among([{ equity: "250%" }, { equity: "1500%" }, { risk: "0.1%" }]),
    hasExits && stop.stopLoss !== undefined ? { risk: "0.2%" } : { value: 2_000 },
  ];
  return {
    size: dice.among(sizes),
    ...(hasExits && { exits: dice.happens(0.2) ? { ...exits, afterFees: true } : exits }),
    exitsOnlyInProfit: dice.happens(0.2),
    tolerance: 0,
  };
}

function randomSignals(dice: Dice, { columns }: Candles): SignalTable {
  const closes = columns.get("close") ?? new Float64Array();
  const all = Object.values(Flag);
  const used = dice.among([all, all, [Flag.enterLong, Flag.exitLong], [Flag.enterShort, Flag.exitShort]]);
  const chance = dice.among([0.02, 0.08, 0.08, 0.4]);
  const flags = Uint8Array.from(closes, () => used.reduce((sum, flag) => sum | (dice.happens(chance) ? flag : 0), 0));
  const wrongSideChance = dice.among([0, 0, 0.02]);
  const pricesAt = (share: number): Float64Array =>
    closes.map((close, row) => {
      const direction = ((flags[row] & Flag.enterLong) === 0) !== dice.happens(wrongSideChance) ? -1 : 1;
      return dice.happens(0.2) ? NaN : close * (1 + direction * share * (0.2 + dice.random.uniform()));
    });
  const tags = { texts: ["one", "other"], codes: closes.map(() => dice.among([-1, 0, 1])) };
  return {
    flags,
    plots: new Map(),
    ...(dice.happens(0.2) && { stopPrice: pricesAt(-0.02) }),
    ...(dice.happens(0.2) && { profitPrice: pricesAt(0.02) }),
    ...(dice.happens(0.2) && { enterTag: tags, exitTag: tags }),
  };
}
