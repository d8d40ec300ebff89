import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { addBacktestFlags, addTraderFlags } from "../backtest/backtest-options.ts";
import { LEFT_OUT } from "../backtest/carried-plan.ts";
import { addMarketFlags } from "../backtest/market-options.ts";
import { createProgram } from "../program.ts";
import { argsOf, PLAN_COMMANDS, type PlanCommand, type PlanName, planNamesOf, type RunPlan } from "./plan-options.ts";

/** A flag may be declared once for each of its meanings. */
const MEANINGS: Readonly<Record<string, readonly string[]>> = {
  agent: [
    "who gets a fill",
    "the trader that a client controls",
    "whose records are exported",
    "whose decisions are shown",
  ],
  ahead: ["what a model forecasts", "a column of an export"],
  confirm: ["the name of an account", "leave to trade in a test"],
  data: ["a recording for a scenario", "the history of a backtest", "the market of a learning task"],
  desk: ["a folder", "a name within a run"],
  exchange: ["a desk's exchanges", "the one that is tested", "the source of a download"],
  fee: ["a rate", "which Uniswap pool"],
  from: ["a date", "a time in a run", "a template", "a wallet"],
  grade: ["of the kill to engage", "of the kill to end"],
  holds: ["coins that a strategy is given", "the balances of a new account"],
  inject: ["a file of network faults", "a fault of an exchange"],
  instrument: ["a field of a description", "whose records are exported"],
  interval: ["a strategy's bars", "the candles of a file", "the rows of a training"],
  kind: ["of download", "of record"],
  latency: ["a round trip", "one way"],
  market: ["a scenario", "a layer of realism", "a part of Binance's archive"],
  model: ["a language model", "a kind of regression"],
  of: ["the scope of a kill", "the holder of a position to give up"],
  only: ["a benchmark", "a planted bug"],
  out: ["a file", "a folder"],
  port: ["the dashboard's address", "a server's port"],
  queue: ["a job queue", "a queue model or a job queue"],
  scenario: ["whose brokers are checked", "the market of a learning task", "whose account is halted"],
  search: ["a method", "a text"],
  symbol: ["those to trade", "one of the data's", "the one that is tested"],
  to: ["a date", "a time in a run", "a wallet"],
  venue: ["a served market's address", "the one that is tested", "whose records are exported"],
};

test("a flag is declared once for each meaning", () => {
  const cli = join(import.meta.dirname, "..");
  const sources = globSync("**/*.ts", { cwd: cli }).filter((file) => !file.endsWith(".test.ts"));
  const declared = sources.flatMap((file) => {
    const found = readFileSync(join(cli, file), "utf8").matchAll(/(?:[oO]ption\(|flags:)\s*["`](?:-\w, )?--([\w-]+)/g);
    return Array.from(found, ([, name]) => name);
  });
  const repeated = [...Map.groupBy(declared, (name) => name)].filter(([, all]) => all.length > 1);
  expect(Object.fromEntries(repeated.map(([name, all]) => [name, all.length])), "use sharedOption").toEqual(
    Object.fromEntries(Object.entries(MEANINGS).map(([name, { length }]) => [name, length])),
  );
});

test("each option of a backtest either goes on to paper or is left out on purpose", () => {
  const { options } = addTraderFlags(addMarketFlags(addBacktestFlags(new Command())));
  const carried = new Set<string>(planNamesOf("backtest").filter((name) => planNamesOf("paper").includes(name)));
  const others = options.map((option) => option.attributeName()).filter((name) => !carried.has(name));
  expect(Object.values(LEFT_OUT).join(" ").split(" ").sort()).toEqual([...others, "maxCost", "symbol"].sort());
});

const text = fc.stringMatching(/^[a-z][\w =.:]{0,6}$/);
const texts = fc.array(text, { minLength: 1, maxLength: 3 });
const amount = fc.double({ min: 1e-9, max: 1e22, noNaN: true });
const venue = fc.constantFrom("binance", "binance-usdm", "gate.io");

function perVenue<Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value | Record<string, Value>> {
  const named = fc.dictionary(venue, value, { minKeys: 1 });
  return fc.oneof(
    value,
    named,
    fc.tuple(value, named).map(([ofAll, own]) => ({ "*": ofAll, ...own })),
  );
}

function rates(millionthsMin: number): fc.Arbitrary<number> {
  return fc.integer({ min: millionthsMin, max: 100_000 }).map((millionths) => millionths / 1e6);
}

const VALUES: { [Name in PlanName]: fc.Arbitrary<RunPlan[Name]> } = {
  weight: texts,
  provider: texts,
  config: fc.constant("my config.json"),
  market: text,
  exchange: fc.uniqueArray(venue, { minLength: 1 }),
  testnet: fc.constant(true),
  address: perVenue(fc.constant("http://127.0.0.1:80/?a=b")),
  symbol: texts,
  holds: fc.constant({ BTC: "0.10", ETH: "2" }),
  cash: perVenue(amount),
  leverage: perVenue(amount),
  fee: perVenue(rates(0)),
  makerFee: perVenue(rates(-10_000)),
  set: texts,
  interval: fc.constantFrom(1000, 90_000, 3_600_000, 86_400_000, 604_800_000),
  instruments: text,
  instrument: texts,
  model: text,
  modelOption: texts,
  modelBudget: texts,
  maxCost: amount,
  extraData: texts,
  extraDelay: texts,
  timeZone: text,
  dateOrder: fc.constantFrom("dmy", "mdy"),
  decimalMark: fc.constantFrom("point", "comma"),
  limit: texts,
  duration: fc.oneof(
    fc.integer({ min: 1, max: 1e9 }),
    fc.integer({ min: 1, max: 90 }).map((days) => days * 86_400_000),
  ),
  latency: fc.integer({ min: 1, max: 1e7 }).map((microseconds) => microseconds / 1000),
  stress: texts,
  notify: fc.constant(["slack", "telegram"]),
  telegramUser: fc.integer({ min: 1 }),
};

function parsedBy(name: PlanCommand, args: string[]): RunPlan {
  const command = createProgram(() => undefined).commands.find((each) => each.name() === name);
  expect(command?.parseOptions(args)).toEqual({ operands: [], unknown: [] });
  const given = planNamesOf(name).filter((each) => command?.getOptionValueSource(each) === "cli");
  return Object.fromEntries(given.map((each) => [each, command?.getOptionValue(each)]));
}

test.each(PLAN_COMMANDS)("parsing the arguments of a plan for %s gives the plan", async (command) => {
  await fc.assert(
    fc.property(fc.record(VALUES, { requiredKeys: [] }), (plan) => {
      const taken = planNamesOf(command).map((name) => [name, plan[name]]);
      expect(parsedBy(command, argsOf(plan, command))).toEqual(Object.fromEntries(taken));
    }),
    { numRuns: 20 },
  );
});
