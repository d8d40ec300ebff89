import { RUN_TOKEN_DECIMALS } from "../../chain/block-plan.ts";
import { parseDecimal } from "../../core/decimal.ts";
import { formatDuration } from "../../core/duration.ts";
import { gridSteps, isOnGrid } from "./amounts.ts";
import { fees } from "./fees-schema.ts";
import type { Finding, Path } from "./finding.ts";
import type { LocalChainSpec } from "./local-chain-schema.ts";
import { hint } from "./name-checks.ts";
import { poolRouteOf } from "./pool-routes.ts";
import { instrumentRules, venueRules } from "./rules-schema.ts";
import type { Scenario } from "./schema.ts";

type VenueSpec = Scenario["venues"][number];

const POOLS_MAX = 100;
const LIQUIDITY_LOTS_MIN = 1_000;
const NO_BOOK = "does not apply to a pool: leave it out";

export function checkLocalChains(scenario: Scenario): Finding[] {
  return scenario.venues.flatMap((venue, index) => {
    const chain = venue.localChain;
    if (chain === undefined) return [];
    const own = [...checkChain(venue, chain), ...checkPools(venue, chain)];
    return [
      ...own.map(({ path, message }) => ({ path: ["venues", index, ...path], message })),
      ...checkSections(scenario, venue),
    ];
  });
}

function checkSections(scenario: Scenario, chain: VenueSpec): Finding[] {
  const driving = (["recorded", "live"] as const).filter((section) => {
    const book = scenario[section];
    const first = scenario.venues.find(({ instruments }) => instruments.some(({ symbol }) => symbol === book?.symbol));
    return (book?.venue ?? first?.name) === chain.name;
  });
  return [...driving, ...(scenario.exchange === undefined ? [] : ["exchange"])].map((section) => ({
    path: [section],
    message: `expected order books, found the pools of ${chain.name}`,
  }));
}

function checkChain(venue: VenueSpec, { deadline, blockTime, pools }: LocalChainSpec): Finding[] {
  const findings: Finding[] = [];
  const report = (path: Path, message: string): unknown => findings.push({ path, message });
  if (venue.exchange !== undefined) report(["exchange"], NO_BOOK);
  if (differs(venue.fees, fees.parse({}))) report(["fees"], NO_BOOK);
  if (differs(venue.rules, venueRules.parse({}))) report(["rules"], NO_BOOK);
  if (deadline < blockTime)
    report(
      ["localChain", "deadline"],
      `expected at least the block time, ${formatDuration(blockTime)}, found ${formatDuration(deadline)}`,
    );
  const symbols = venue.instruments.map(({ symbol }) => symbol);
  if (symbols.length > POOLS_MAX)
    report(["instruments"], `expected at most ${POOLS_MAX} pools, found ${symbols.length}`);
  for (const symbol of Object.keys(pools).filter((key) => !symbols.includes(key)))
    report(["localChain", "pools", symbol], `${venue.name} does not list ${symbol}${hint(symbol, symbols)}`);
  return findings;
}

function checkPools({ instruments }: VenueSpec, chain: LocalChainSpec): Finding[] {
  const { pools, etherPrice } = chain;
  const findings: Finding[] = [];
  const report = (path: Path, message: string): unknown => findings.push({ path, message });
  const symbolOfPool = new Map<string, string>();
  for (const quote of new Set(instruments.map((instrument) => instrument.quote)))
    if (!Object.hasOwn(etherPrice, quote))
      report(["localChain", "etherPrice"], `expected the price of one ether in ${quote}`);
  for (const [index, instrument] of instruments.entries()) {
    const { symbol, tick, lot } = instrument;
    const listed = ["instruments", index];
    for (const field of ["minQty", "maxQty", "minNotional", "bandPercent"] as const)
      if (instrument[field] !== undefined) report([...listed, field], NO_BOOK);
    if (differs(instrument.rules, instrumentRules.parse({}))) report([...listed, "rules"], NO_BOOK);
    if (instrument.referencePrice === undefined) report(listed, "expected a referencePrice, at which the pool starts");
    const decimals = parseDecimal(tick).scale + parseDecimal(lot).scale;
    if (decimals > RUN_TOKEN_DECIMALS)
      report(listed, `expected at most ${RUN_TOKEN_DECIMALS} decimals in tick and lot together, found ${decimals}`);
    if (!Object.hasOwn(pools, symbol)) {
      report(["localChain", "pools"], `expected a pool for ${symbol}`);
      continue;
    }
    const { uniswap, feeBps, rangePercent, liquidity } = pools[symbol];
    const path = ["localChain", "pools", symbol];
    if (uniswap === "v2" && feeBps !== 30)
      report([...path, "feeBps"], `expected 30, the only fee of V2, found ${feeBps}`);
    if (uniswap === "v2" && rangePercent !== undefined) report([...path, "rangePercent"], "applies only to V3");
    if (!isOnGrid(liquidity, lot) || gridSteps(liquidity, lot) < LIQUIDITY_LOTS_MIN)
      report(
        [...path, "liquidity"],
        `expected at least ${LIQUIDITY_LOTS_MIN} whole lots of ${lot}, found ${liquidity}`,
      );
    const { kind, names } = poolRouteOf(instrument, chain);
    if (kind !== "pool") {
      if (rangePercent !== undefined)
        report([...path, "rangePercent"], "applies only to an instrument with its own pool");
      continue;
    }
    if (symbolOfPool.has(names[0]))
      report(path, `expected another pair, version or fee: ${symbolOfPool.get(names[0])} is the same pool`);
    symbolOfPool.set(names[0], symbol);
  }
  for (const [index, instrument] of instruments.entries())
    for (const name of Object.hasOwn(pools, instrument.symbol) ? poolRouteOf(instrument, chain).names : [])
      if (!symbolOfPool.has(name)) report(["instruments", index], `expected another instrument that is the ${name}`);
  return findings;
}

function differs(value: unknown, preset: unknown): boolean {
  return JSON.stringify(value) !== JSON.stringify(preset);
}
