// The commands that are suggested after a run on candles.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { barSettingsOf } from "../../agents/strategy/declared-agent.ts";
import { descriptionOf, foreignFields } from "../../model/instrument-description.ts";
import { swarmOf } from "../../runs/inputs/swarm-module.ts";
import { stepAfterBacktest } from "../shell/next-step.ts";
import { respeltDescriptions } from "../../model/respelt-descriptions.ts";
import { paperVenueArgs } from "./paper-venues.ts";
import type { BacktestInputs } from "../../backtest/backtest-inputs.ts";
import type { BacktestRecord } from "../../backtest/backtest-record.ts";
import { type BacktestSettings, settingsAt } from "../../backtest/settings.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import { isKnownExchange } from "../../data/venue-files.ts";
import { rateText } from "../../backtest/instruments/describe-instruments.ts";

export interface Tested {
  readonly record: BacktestRecord;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
}

/** Undefined if the data names venues that are no exchanges. */
export function stepToPaper(
  named: readonly string[],
  { record, inputs, settings }: Tested,
  options: BacktestFlags,
): string | undefined {
  const symbols = record.instruments.map(({ symbol }) => symbol);
  const modules = swarmOf(inputs.agent)?.modules.values() ?? [{ create: inputs.agent }];
  const declared = Array.from(modules, ({ create }) => barSettingsOf(create));
  // An --interval would replace those that other members declare.
  const ofData = declared.every((bars) => bars?.interval === undefined)
    ? inputs.bars.intervalMs || undefined
    : undefined;
  const described = respeltDescriptions(settings.instruments ?? [], symbols);
  const traded = [inputs.bars, ...inputs.others].filter(
    ({ symbol, role }) => role === undefined && symbols.includes(symbol),
  );
  const venueArgs = record.venues && paperVenueArgs(record.venues, traded, settings);
  const carried = {
    ...options,
    cash: options.cash === undefined ? undefined : settings.cash,
    venueArgs,
    feeArgs:
      inputs.book !== undefined && (options.fee ?? options.makerFee) !== undefined ? feeArgs(record, settings) : [],
    exchange: inputs.book !== undefined && isKnownExchange(inputs.book.venue) ? inputs.book.venue : undefined,
    interval: options.interval ?? ofData,
    instruments:
      typeof options.instruments === "string"
        ? options.instruments
        : options.data.map((path) => join(path, "instruments.yaml")).find((path) => existsSync(path)),
    suitsExchange: record.instruments.every(
      ({ kind, symbol }) => kind === "coin" && foreignFields(descriptionOf(described, symbol)).length === 0,
    ),
    namesSymbols: declared.every((bars) => bars?.symbols !== undefined),
    hasShorts: record.trades.some(({ side }) => side === "short"),
  };
  const hasNextStep = record.venues === undefined || (venueArgs !== undefined && carried.suitsExchange);
  return hasNextStep ? stepAfterBacktest(named, symbols, carried) : undefined;
}

/** A maker's result turns on its fees, and `paper` needs both. */
function feeArgs({ venues = [] }: BacktestRecord, settings: BacktestSettings): string[] {
  const names = venues.length === 0 ? [undefined] : venues.map(({ name }) => name);
  return names.flatMap((name) => {
    const { fee, makerFee = fee } = settingsAt(settings, name);
    const prefix = names.length > 1 ? `${name}=` : "";
    return ["--fee", prefix + rateText(fee), "--maker-fee", prefix + rateText(makerFee)];
  });
}
