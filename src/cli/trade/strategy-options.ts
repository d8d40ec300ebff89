import type { Command } from "commander";
import { InvalidArgumentError, Option } from "commander";
import { parseDuration } from "../../core/duration.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { CHAT_SERVICES, type ChatService } from "../../desk/monitor/escalation.ts";
import type { DeadManPolicy } from "../../live/exchange-link/dead-man-switch.ts";
import { fixedInterval, interval, rate, weightOption } from "../backtest/backtest-options.ts";
import type { CarriedFlags } from "../shell/next-step.ts";
import { collect, httpAddress, milliseconds, positive } from "../shell/option-values.ts";
import { decimalMarkOption } from "../shell/reading-options.ts";
import { byExchange, type ExchangeFlags, exchangeNames } from "./exchange-options.ts";
import { type Holds, holdsOption } from "../shell/holds-option.ts";
import { adviceOptions } from "../backtest/advice-flags.ts";

/** What stands in for a scenario where a command gets a strategy's file. */
export interface StrategyFlags extends CarriedFlags, ExchangeFlags {
  readonly maxCost?: number | undefined;
  readonly symbol?: readonly string[] | undefined;
  readonly extraData?: readonly string[] | undefined;
  readonly extraDelay?: readonly string[] | undefined;
  readonly timeZone?: string | undefined;
  readonly decimalMark?: "point" | "comma" | undefined;
  readonly dateOrder?: "dmy" | "mdy" | undefined;
  readonly limit?: readonly string[] | undefined;
  readonly duration?: number | undefined;
  readonly printScenario?: boolean | undefined;
  readonly market?: string | undefined;
  readonly stress?: readonly string[] | undefined;
  /** In milliseconds, as is the duration. */
  readonly latency?: number | undefined;
  readonly testnet?: boolean | undefined;
  readonly uncheckedKey?: boolean | undefined;
  readonly leverage?: number | undefined;
  readonly holds?: Holds | undefined;
  readonly oneBudget?: boolean | undefined;
  readonly weight?: readonly string[] | undefined;
  readonly rebalanceNow?: boolean | undefined;
  readonly notify?: readonly ChatService[] | undefined;
  readonly telegramUser?: number | undefined;
  readonly deadManSwitch?: DeadManPolicy | undefined;
}

export const SCENARIO_OR_STRATEGY =
  "a strategy's file (.ts, .js or .py), a swarm (YAML with members), or a scenario (YAML)";
export const MORE_MEMBERS = "more strategies' files, which form a swarm with the first";
export const UNCHECKED_KEY =
  "confirm that the API key cannot withdraw, if the exchange does not report its permissions";
const IN_SCENARIO: Partial<Record<string, string>> = {
  exchange:
    ". Give it venues: [{ name: MARKET, exchange: local, instruments: [{ symbol: BTCUSDT }] }], cash in USDT and no simulated traders. For an AI trader, tradeswarm new trader NAME writes such a file",
  extraData: ". Give its desk extraData: [{ file: mood.csv }]",
  extraDelay: ". Give its desk extraData: [{ file: mood.csv, delay: 2h }]",
  oneBudget: ". Give its desk strategies: [{ name: NAME, budget: 5000 }]",
  model: ". Give a group with advisers advice: { model: { name: NAME } }",
  modelBudget: ". Give a group with advisers advice: { budget: { usdPerDay: 5 } }",
  maxCost: ". Give a group with advisers advice: { budget: { usdInAll: 10 } }",
  holds: ". Give its desk holds: { BTC: 0.1 }",
  weight: ". Change the weights of its desk's swarm",
  rebalanceNow: ". Give its desk's swarm another rebalanceNow",
  leverage: ". Give its agent a line such as leverage: 2",
  duration: ". Give it a line such as duration: 10m",
};
const CASH_DEFAULTS: Partial<Record<string, string>> = {
  paper: "default: the scenario's cash, or 10000",
  live: "default: the scenario's cash; required with a strategy's file",
};
const SET_PARAMETER = "a parameter of the agent, or member.parameter in a swarm";
const GROUP = "with a strategy's file";

/** Adds the options, and refuses them beside a scenario, which would ignore them. */
export function addStrategyFlags(command: Command): Command {
  const isStress = command.name() === "stress";
  const isRun = command.name() === "run";
  const isSimulated = isStress || isRun;
  const many = (flags: string, text: string): Option =>
    new Option(flags, `${text}; may be repeated`).argParser(collect);
  const forEach = (flags: string, text: string, parse: (text: string) => number | string): Option =>
    isStress
      ? new Option(flags, text).argParser(parse)
      : new Option(flags, `${text}; may be repeated as EXCHANGE=VALUE`).argParser(byExchange(parse));
  const exchange = (text: string): Option =>
    new Option("--exchange <name>", `${text}; may be repeated`).argParser(exchangeNames);
  const fees = [
    forEach("--fee <rate>", "fee on each fill, such as 0.05% or 5bp (default: the market's)", rate(0, 10)),
    forEach("--maker-fee <rate>", "fee for resting orders, negative for a rebate", rate(-1, 10)),
  ];
  const atExchange = [
    exchange("binance, binance-usdm, okx, bybit-perp, …; local or local-usdm to rehearse"),
    new Option("--testnet", "use the exchange's testnet"),
    forEach(
      "--address <url>",
      "connect to this URL instead of the real exchange, such as a local tradeswarm exchange",
      httpAddress,
    ),
    new Option("--one-budget", "from now on, let the copies on a desk of an earlier release share one budget"),
    new Option("--rebalance-now", "bring a swarm's members to their weights at this start, with sales if need be"),
    ...(command.name() === "paper" ? fees : [new Option("--unchecked-key", UNCHECKED_KEY)]),
  ];
  const deadMan = new Option(
    "--dead-man-switch <when>",
    "if the desk dies, have the exchange cancel all of the account's orders, including other people's",
  ).choices(["unlessStops", "always", "never"]);
  const simulated = [
    ...(isStress ? [] : [exchange("name of a venue in the made-up market")]),
    new Option("--market <scenario>", "market to trade in, such as a twin from calibrate"),
    new Option(
      "--stress <condition>",
      "crash=10%, rally=10%, dry=10% or outage=15m; sizes are optional, and + combines them",
    ).argParser(collect),
    ...fees,
    new Option("--latency <time>", "one-way latency to the venue; replaces the network model of --market").argParser(
      milliseconds,
    ),
  ];
  const cash = forEach(
    "--cash <amount>",
    `starting equity, which caps how much of the account is used (${CASH_DEFAULTS[command.name()] ?? "default: 10000"})`,
    positive,
  );
  const notify = new Option(
    "--notify <service>",
    `send trades and alerts to ${CHAT_SERVICES.join(", ")}; may be repeated`,
  ).argParser(chatServices);
  const telegramUser = new Option(
    "--telegram-user <id>",
    "with --notify telegram, take status, pause, close and flatten from this user in that chat",
  ).argParser(userId);
  if (!isSimulated) command.addOption(cash).addOption(notify).addOption(telegramUser);
  if (isRun)
    command.addOption(
      many("--set <path=value>", `a field of a scenario, such as network.links[0].delay=10ms; ${SET_PARAMETER}`),
    );
  const simulatedLength = "that of --market, or 200 bars, at most 3d unless a bar is longer";
  const options = [
    ...(isSimulated ? simulated : atExchange),
    ...(command.name() === "live" ? [deadMan] : []),
    many("--symbol <symbol>", "symbol to trade, unless the strategy lists its own"),
    ...(isSimulated ? [cash] : []),
    holdsOption("coins of the account that it gets at its first start, within --cash, such as BTC=0.1").hideHelp(
      isSimulated,
    ),
    new Option(
      "--leverage <factor>",
      "most that the strategy may hold, as a multiple of its equity; not above 1 at a spot exchange",
    ).argParser(positive),
    new Option(
      "--instruments <file>",
      "file of instrument kinds, currencies, multipliers, margins and fees, as for a backtest",
    ),
    many("--instrument <field=value>", "one field of that file, such as ES:multiplier=50"),
    many(
      "--extra-data <file>",
      `your own data for indicators.column${isSimulated ? "" : ", reloaded when it changes"}`,
    ),
    many("--extra-delay <time>", "publication delay of --extra-data, such as 2h or mood.csv=2h"),
    new Option("--time-zone <zone>", "time zone for --extra-data timestamps that have none (default: UTC)"),
    new Option("--date-order <order>", "how to read 01/02/2024 in --extra-data").choices(["dmy", "mdy"]),
    decimalMarkOption(),
    ...(isRun ? [] : [many("--set <parameter=value>", SET_PARAMETER)]),
    weightOption(),
    ...adviceOptions(),
    ...(isStress
      ? []
      : [
          new Option("--max-cost <usd>", "most that the advisers may spend in all, also over restarts").argParser(
            positive,
          ),
        ]),
    new Option("--interval <length>", "override the strategy's bar interval, such as 4h").argParser(interval),
    many("--limit <name=value>", "a risk limit, such as drawdownMax=40% or dailyLossMax=none"),
    new Option(
      "--duration <length>",
      `how long to trade (default: ${isSimulated ? simulatedLength : "until Ctrl-C"})`,
    ).argParser(runLength),
    ...(isStress ? [] : [new Option("--print-scenario", "print the equivalent scenario file and exit")]),
  ];
  for (const option of options) command.addOption(option.helpGroup(GROUP));
  return command.hook("preAction", async ({ args: files }) => {
    const [file] = files;
    if (isSimulated && command.getOptionValue("holds") !== undefined)
      throw new UserError(
        "--holds is for backtest, paper and live: a simulated market lends a strategy the coins that it sells",
      );
    // On candles, they also set up an AI trader's account.
    if (isStress && command.getOptionValue("data") !== undefined) return;
    const given = options.find((option) => command.getOptionValue(option.attributeName()) !== undefined);
    if (given !== undefined && (await isScenarioFile(files)))
      throw new UserError(
        `${given.long} is for a strategy's .ts, .js or .py file, found ${file}: a scenario has its own settings${IN_SCENARIO[given.attributeName()] ?? ""}`,
      );
  });
}

export function isStrategyFile(path: string): boolean {
  return /\.(?:[cm]?[jt]s|py)$/.test(path);
}

/** Whether a command's files are one scenario, and neither a strategy nor a swarm. */
export async function isScenarioFile(files: readonly string[]): Promise<boolean> {
  if (files.length > 1 || isStrategyFile(files[0])) return false;
  return !(await import("../../runs/inputs/swarm-file.ts")).isSwarmFile(files[0]);
}

/** In milliseconds, of a bar's notation (3d) or a scenario's (6h30m). */
export function runLength(text: string): number {
  const ms = (parseDuration(text) ?? 0) / NS_PER_MILLISECOND;
  return ms > 0 && Number.isInteger(ms) ? ms : fixedInterval(text);
}

function userId(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new InvalidArgumentError(
    "Expected the user's number, not a name. In a private chat with the bot it equals TELEGRAM_CHAT_ID.",
  );
}

function chatServices(text: string, earlier: readonly ChatService[] = []): ChatService[] {
  const service = CHAT_SERVICES.find((name) => name === text);
  if (service !== undefined) return [...new Set([...earlier, service])];
  throw new InvalidArgumentError(
    `Expected one of ${CHAT_SERVICES.join(", ")}${didYouMean(text, CHAT_SERVICES) || "."}`,
  );
}
