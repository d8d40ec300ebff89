// How `backtest` hands a swarm with a maker to a desk.
import { DEFAULT_MODEL } from "../../backtest/layers/market-layers.ts";
import type { ByVenue } from "../../backtest/venues/venue-options.ts";
import { UserError } from "../../core/errors.ts";
import { exchangeOf } from "../../data/recordings/recorded-venues.ts";
import { isSample } from "../../data/samples/sample-names.ts";
import { splitVenuePath } from "../../data/folders/venue-files.ts";
import type { RunPlan } from "../shell/plan-options.ts";
import type { RunCommandOptions } from "../simulate/run-command.ts";
import { onlyBookAt } from "../trade/recorded-market.ts";
import { runStrategyCommand } from "../trade/strategy-commands.ts";
import type { AdviceFlags } from "./advice-flags.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import type { MarketFlags } from "./market-options.ts";
import { carriedPlan } from "./carried-plan.ts";

/** The options of a backtest that a desk honours. */
export const HONOURED: readonly string[] = `
  --data --symbol --set --weight --interval --cash --leverage --limit --fee --maker-fee --latency --market --seed
  --instruments --instrument --tick --lot --min-notional --extra-data --extra-delay --date-order --decimal-mark
  --model --model-option --model-budget --max-cost --no-check --dashboard --port --runs --json --quiet`
  .trim()
  .split(/\s+/);

/** Why a desk refuses an option, where more can be said than that it has none such. */
const REASONS: Readonly<Record<string, string>> = {
  "--holds": "its market lends a member the coins that it sells",
  "--queue": "it has one matching engine for all, and runs on this machine",
  "--order-rate": "use --limit ordersPerSecondMax=NUMBER",
  "--from": "it plays a recording from its start",
  "--to": "to end earlier, use tradeswarm run with --duration",
  "--slippage": "orders pay what the book asks",
  "--time-zone": "use --instrument timeZone=ZONE, and give the timestamps of --extra-data their zone",
};

/** What a backtest of one maker does, and a desk does not. */
const SKIPPED = [
  "the checks for look-ahead, warm-up, latency and queue",
  "funding, interest and liquidation",
  "the exchange's order rates",
];

type Options = AdviceFlags &
  BacktestFlags &
  MarketFlags &
  Pick<RunCommandOptions, "dashboard" | "port" | "runs" | "json" | "quiet">;

interface Handover {
  /** What only a desk can do. */
  readonly reason: string;
  /** The files as the user has listed them. */
  readonly named: readonly string[];
  readonly args: readonly string[];
}

/** `tradeswarm backtest` of a swarm with a maker. @returns the exit code @throws {UserError} */
export async function backtestOnDesk(handover: Handover, options: Options): Promise<number> {
  const { reason, named, args } = handover;
  const why = `${reason}, so a desk plays this swarm`;
  refuseOptions(why, args, options);
  if (options.data.length > 1)
    throw new UserError(`--data: ${why}, and a desk plays one file, found ${options.data.length}`);
  const { venue, path: data } = splitVenuePath(options.data[0]);
  if (isSample(data))
    throw new UserError(`${why}, and needs a recorded order book: add --data, such as --data book.tsd`);
  const { path, header } = onlyBookAt(data);
  const exchange = exchangeOf(header.instrument);
  if ((venue ?? exchange) !== exchange)
    throw new UserError(`--data: ${path} was recorded at ${exchange}, found ${venue}`);

  const { seed, dashboard, port, runs, json, quiet } = options;
  const plan = planOnDesk(options, exchange);
  return runStrategyCommand(
    named,
    { ...plan, data: path, seed, dashboard, port, runs, json, quiet, namesReport: true },
    { why, skipped: SKIPPED },
  );
}

/** @throws {UserError} with each option that the desk would ignore */
export function refuseOptions(why: string, args: readonly string[], { market = "queue" }: { market?: string }): void {
  const given = new Set(args.flatMap((arg) => /^--[a-z-]+/.exec(arg) ?? []));
  const problems = [...given]
    .filter((flag) => !HONOURED.includes(flag))
    .map((flag) => ({ path: flag, message: REASONS[flag] ?? "a desk has no such option" }));
  if (market !== "queue") problems.push({ path: "--market", message: `expected queue, found ${market}` });
  if (problems.length > 0)
    throw new UserError(`${why}. Leave these options out, or backtest each member alone`, { problems });
}

/** The options of `run` that mean the same at the recording's exchange. @throws {UserError} if one names another */
function planOnDesk(options: Options, exchange: string): RunPlan {
  const here = <Value extends number | string>(flag: string, given: ByVenue<Value> | undefined): Value | undefined => {
    if (typeof given !== "object") return given;
    const other = Object.keys(given).find((venue) => venue !== exchange && venue !== "*");
    if (other !== undefined) throw new UserError(`${flag}: the recording is of ${exchange}, found ${other}`);
    return given[exchange] ?? given["*"];
  };
  const grid = {
    tick: here("--tick", options.tick),
    lot: here("--lot", options.lot),
    minNotional: here("--min-notional", options.minNotional),
  };
  const described = Object.entries(grid).flatMap(([field, value]) => (value === undefined ? [] : `${field}=${value}`));
  const instrument = [...(options.instrument ?? []), ...described];
  const roundTripMs = here("--latency", options.latency) ?? DEFAULT_MODEL.latencyMs;
  return {
    ...carriedPlan(options),
    symbol: options.symbol,
    cash: here("--cash", options.cash),
    leverage: here("--leverage", options.leverage),
    fee: here("--fee", options.fee),
    makerFee: here("--maker-fee", options.makerFee),
    instrument: instrument.length === 0 ? undefined : instrument,
    dateOrder: options.dateOrder,
    decimalMark: options.decimalMark,
    maxCost: options.maxCost,
    latency: roundTripMs / 2,
  };
}
