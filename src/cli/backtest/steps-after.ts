// The step from a backtest to a desk.
import { exchangeIn, withoutReadPairs } from "../../agents/strategy/config-parameter.ts";
import { barSettingsOf } from "../../agents/strategy/declared-agent.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import type { TestedMarket } from "./paper-venues.ts";
import { carriedPlan } from "./carried-plan.ts";
import { stepToDesk } from "./desk-step.ts";
import { namesExchanges } from "../../backtest/swarm/asked-swarm.ts";
import { fundingOf } from "../../backtest/funding/funding-by-symbol.ts";
import { bareSymbolOf } from "../../backtest/venues/venue-names.ts";
import { parseInterval } from "../../core/bar-interval.ts";
import type { BacktestInputs } from "../../backtest/inputs/backtest-inputs.ts";
import type { BacktestRecord } from "../../backtest/backtest-record.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import { downloadOf, isKnownExchange } from "../../data/folders/venue-files.ts";

export interface Tested {
  readonly record: BacktestRecord;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
}

/** The step to `paper`, or else to `run`. Undefined if neither can trade what was tested. */
export function stepToPaper(named: readonly string[], tested: Tested, options: BacktestFlags): string | undefined {
  const { record, inputs, settings } = tested;
  const modules = swarmOf(inputs.agent)?.modules.values() ?? [{ create: inputs.agent }];
  const declared = Array.from(modules, ({ create }) => barSettingsOf(create));
  const intervalsMs = declared.flatMap((bars) => parseInterval(bars?.interval ?? "") ?? []);
  // An --interval would replace those that other members declare.
  const ofData = intervalsMs.length === 0 ? inputs.bars.intervalMs || undefined : undefined;
  const interval = options.interval ?? ofData;
  const listing = declared.filter((bars) => bars?.symbols !== undefined).length;
  return stepToDesk(named, {
    markets: withoutReadPairs(testedMarkets(tested, options), settings.parameters, ({ symbol }) => symbol),
    settings,
    plan: { ...carriedPlan(options), interval },
    areCoins: record.instruments.every(({ kind }) => kind === "coin" || kind === "future"),
    barMs: interval ?? Math.max(0, ...intervalsMs),
    listsSymbols: listing === declared.length ? "all" : listing > 0 ? "some" : "none",
    namesExchanges: named.length === 1 && namesExchanges(named[0]),
  });
}

function testedMarkets({ record, inputs, settings }: Tested, options: BacktestFlags): TestedMarket[] {
  const recordedAt = inputs.book !== undefined && isKnownExchange(inputs.book.venue) ? inputs.book.venue : undefined;
  const source = exchangeIn(settings.parameters) ?? recordedAt ?? downloadOf(options.data[0])?.venue;
  // On a spot exchange's own book, a sale without coins calls for --holds rather than for another market.
  const needsShorts = recordedAt === undefined && record.trades.some(({ side }) => side === "short");
  return [inputs.bars, ...inputs.others].flatMap((bars) => {
    const instrument = record.instruments.find(({ symbol }) => symbol === bars.symbol);
    if (instrument === undefined || bars.role !== undefined) return [];
    const account = record.venues?.find(({ name }) => name === bars.venue);
    const isPerpetual = instrument.kind === "future" || fundingOf(inputs.funding, bars.symbol) !== undefined;
    const isContract = account === undefined ? isPerpetual || needsShorts || settings.leverage > 1 : !account.isSpot;
    return { symbol: bareSymbolOf(bars), venue: bars.venue, source, isContract };
  });
}
