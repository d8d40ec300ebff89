import { dirname, resolve } from "node:path";
import { z } from "zod";

import { type Asset, parseAmount } from "../../chain/erc20.ts";
import { expectation, innermost } from "../../core/expectation.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { isFile } from "../../loading/code/source-files.ts";
import { count, decimal, duration, name } from "../../world/scenario/fields.ts";
import type { Finding, Path } from "../../world/scenario/finding.ts";
import { refuse } from "../../world/scenario/parse.ts";
import { YamlSource } from "../../world/scenario/yaml-source.ts";

export const SYMBOLS = ["WETH", "USDC"] as const;
export type TokenSymbol = (typeof SYMBOLS)[number];
export const ASSETS: Readonly<Record<TokenSymbol, Asset>> = {
  WETH: { symbol: "WETH", decimals: 18 },
  USDC: { symbol: "USDC", decimals: 6 },
};

const BLOCKS_MAX = 10_000;

const seconds = duration
  .transform((ns) => ns / NS_PER_SECOND)
  .refine(Number.isInteger, { error: "expected whole seconds", abort: true });
const AMOUNT = /^\d{1,9}(\.\d{1,6})?$/;
const amountText = decimal.refine((text) => AMOUNT.test(text) && Number(text) > 0, {
  error: "expected a number above 0 and below a billion, with at most 6 decimals",
  abort: true,
});
const balanceText = decimal.refine((text) => AMOUNT.test(text), {
  error: "expected a number from 0 to below a billion, with at most 6 decimals",
  abort: true,
});
const [weth, usdc] = SYMBOLS.map((symbol) => amountText.transform((text) => parseAmount(ASSETS[symbol], text)));
const holds = z.strictObject({
  WETH: balanceText.transform((text) => parseAmount(ASSETS.WETH, text)),
  USDC: balanceText.transform((text) => parseAmount(ASSETS.USDC, text)),
});

const schema = z.strictObject({
  version: z.literal(1),
  name,
  duration: seconds,
  blockTime: seconds.refine((time) => time > 0, "expected at least 1s"),
  confirmations: z.int().min(1).max(20).default(2),
  chains: z.array(z.strictObject({ name, price: usdc, liquidity: weth })).length(2),
  agent: z.strictObject({
    file: z.string().min(1).optional(),
    parameters: z.record(z.string(), z.unknown()).optional(),
    holds,
    tradeMax: usdc,
    transferMin: usdc,
    inTransitMax: usdc,
    profitMin: usdc.optional(),
  }),
  bridge: z.strictObject({
    holds,
    feeBps: z.int().min(0).max(1000),
    delay: seconds,
    margin: seconds,
    fails: z.array(count).default([]),
  }),
  events: z
    .array(
      z.union(
        [
          z.strictObject({ at: seconds, kill: z.enum(["agent", "bridge"]), for: seconds }),
          z.strictObject({ at: seconds, reorganise: name, depth: count }),
          z.strictObject({ at: seconds, on: name, sell: amountText, of: z.enum(SYMBOLS) }),
        ],
        { error: "expected { at, kill, for }, { at, reorganise, depth } or { at, on, sell, of }" },
      ),
    )
    .max(BLOCKS_MAX)
    .default([]),
});

/** As docs/reference/bridge.md describes it. Times are in seconds, and amounts in the tokens' smallest units. `agent.file` is absolute. */
export type BridgeScenario = z.output<typeof schema>;

/** @throws {UserError} with the line and column of each problem */
export function parseBridgeScenario(text: string, file: string): BridgeScenario {
  const source = new YamlSource(text, file);
  const { data, error } = schema.safeParse(source.value, { error: expectation });
  if (data?.agent.file !== undefined) data.agent.file = resolve(dirname(file), data.agent.file);
  const findings = data === undefined ? error.issues.flatMap(innermost) : [...check(data), ...checkAgent(data)];
  if (data === undefined || findings.length > 0) throw refuse(file, findings, source);
  return data;
}

function check(scenario: BridgeScenario): Finding[] {
  const { blockTime, confirmations, chains, agent, bridge, events } = scenario;
  const findings: Finding[] = [];
  const expect = (isRight: boolean, path: Path, what: string): void => {
    if (!isRight) findings.push({ path, message: `expected ${what}` });
  };
  const expectBlocks = (time: number, path: Path, least: number, most: number): void =>
    expect(time >= least * blockTime && time <= most * blockTime, path, `the time of ${least} to ${most} blocks`);
  const names = chains.map((chain) => chain.name);
  expectBlocks(scenario.duration, ["duration"], 1, BLOCKS_MAX);
  expectBlocks(bridge.margin, ["bridge", "margin"], confirmations + 2, BLOCKS_MAX / 10);
  expect(names[0] !== names[1], ["chains", 1, "name"], "two different names");
  for (const [index, { price, liquidity }] of chains.entries())
    expect(
      price * liquidity >= 1e24 && price * liquidity <= 1e36,
      ["chains", index, "liquidity"],
      "a worth of 1 to a trillion USDC",
    );
  expect(agent.transferMin <= agent.inTransitMax, ["agent", "transferMin"], "at most inTransitMax");
  for (const [index, event] of events.entries()) {
    const at = (field: string): Path => ["events", index, field];
    expect(event.at < scenario.duration, at("at"), "a time within the duration");
    if ("kill" in event) expectBlocks(event.for, at("for"), 0, BLOCKS_MAX);
    else if ("on" in event) expect(names.includes(event.on), at("on"), names.join(" or "));
    else {
      expect(names.includes(event.reorganise), at("reorganise"), names.join(" or "));
      expect(event.depth <= confirmations, at("depth"), `at most the ${confirmations} confirmations`);
    }
  }
  return findings;
}

function checkAgent({ agent: { file, parameters, profitMin } }: BridgeScenario): Finding[] {
  const findings: Finding[] = [];
  const report = (field: string, message: string): void => void findings.push({ path: ["agent", field], message });
  if (file === undefined) {
    if (parameters !== undefined) report("parameters", "the built-in agent has none: name your own in agent.file");
    return findings;
  }
  if (profitMin !== undefined) report("profitMin", "only the built-in agent reads it: give yours agent.parameters");
  if (!/\.[cm]?[jt]s$/.test(file))
    report("file", "expected a file in TypeScript or JavaScript, since only these have defineBridgeAgent");
  else if (!isFile(file)) report("file", `there is no file ${file}`);
  return findings;
}
