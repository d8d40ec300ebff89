// The options that say what is traded and how. A strategy takes them from one command to the next.
import { InvalidArgumentError, type Option } from "commander";
import { intervalText } from "../../core/bar-interval.ts";
import { formatDuration } from "../../core/duration.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { isBrokerFile, whyNoBrokerFile } from "../../model/broker-name.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { CHAT_SERVICES, type ChatService } from "../../desk/monitor/escalation.ts";
import { type Holds, parseHolds } from "./holds-option.ts";
import { optionOf, type OptionRow } from "./option-row.ts";
import { collect, httpAddress, interval, milliseconds, positive, rate, runLength } from "./option-values.ts";
import { byVenue, forAllVenues, venueTexts } from "./venue-values.ts";
import type { ByVenue } from "../../backtest/venues/venue-options.ts";

export const PLAN_COMMANDS = ["backtest", "stress", "run", "paper", "live"] as const;
export type PlanCommand = (typeof PLAN_COMMANDS)[number];

interface PlanOption extends OptionRow {
  readonly commands: readonly PlanCommand[];
  /** For the commands at which `help` would mislead. */
  readonly helpAt?: Partial<Record<PlanCommand, string>>;
  /** The texts that give a value again, one for each use of the flag. */
  readonly spell: (value: never) => readonly string[];
}

const ON_A_DESK = ["stress", "run", "paper", "live"] as const;
const SIMULATED = ["stress", "run"] as const;
const AT_AN_EXCHANGE = ["paper", "live"] as const;

const TEXT = { spell: (text: string): string[] => [text] };
const LIST = { parse: collect, spell: (texts: readonly string[]): readonly string[] => texts };
const BUDGET = "the most that it uses of the account; binance=6000 is one exchange's part";
const DESK_FEE = "fee on each fill, such as 0.05% or 5bp; binance=5bp at one exchange (default: the market's)";
const DESK_LEVERAGE = "largest position as a multiple of equity; not above 1 at a spot exchange";
const GIVEN_COINS = "coins of the account that it gets at its first start, within --cash, such as BTC=0.1";
const RELOADED_DATA = "a table of your own, for indicators.column, reloaded when it changes; may be repeated";
const EXTRA_ZONE = "time zone for --extra-data timestamps that have none (default: UTC)";

/** In the order in which `argsOf` writes them. Each has the name under which commander stores its value. */
export const PLAN_OPTIONS = {
  weight: {
    flags: "--weight <member=number>",
    help: "a swarm member's share of the cash, relative to the others (default: 1); may be repeated",
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  config: {
    flags: "--config <file>",
    help: "Freqtrade's config.json, for a strategy that was written for Freqtrade; other options win over it",
    commands: PLAN_COMMANDS,
    ...TEXT,
  },
  market: {
    flags: "--market <scenario>",
    help: "market to trade in, such as a twin from calibrate",
    helpAt: { stress: "a twin from calibrate; with --data, how realistic the market is, as for a backtest" },
    commands: SIMULATED,
    ...TEXT,
  },
  exchange: {
    flags: "--exchange <name>",
    help: "binance, binance-usdm, okx, bybit-perp, …, or your own ./broker.ts; local or local-usdm to rehearse; may be repeated",
    helpAt: { run: "name of a venue in the made-up market; may be repeated" },
    commands: ["run", ...AT_AN_EXCHANGE],
    ...LIST,
    parse: exchangeNames,
  },
  testnet: {
    flags: "--testnet",
    help: "use the exchange's testnet",
    commands: AT_AN_EXCHANGE,
    spell: (_isGiven: boolean): string[] => [],
  },
  address: {
    flags: "--address <url>",
    help: "connect to this URL instead of the real exchange, such as a local tradeswarm exchange; okx=URL for one of several; fix://HOST:PORT?senderCompId=ID&targetCompId=ID for a FIX broker",
    commands: AT_AN_EXCHANGE,
    ...perVenue((text) => (text.startsWith("fix://") && URL.canParse(text) ? text : httpAddress(text))),
  },
  provider: {
    flags: "--provider <feed|url>",
    help: "a further source of the same market's data, used while the exchange's own feed fails: a feed such as binance-ccxt, a relay's URL, or FEED=URL; may be repeated",
    commands: AT_AN_EXCHANGE,
    ...LIST,
  },
  symbol: {
    flags: "--symbol <symbol>",
    help: "symbol to trade, unless the strategy lists its own; may be repeated",
    helpAt: { backtest: "symbol to use, if the data has several; may be repeated" },
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  holds: {
    flags: "--holds <asset=quantity>",
    help: "on order books, start with coins that --cash pays for, such as BTC=0.1; may be repeated",
    helpAt: { paper: GIVEN_COINS, live: GIVEN_COINS },
    commands: ["backtest", ...AT_AN_EXCHANGE],
    parse: parseHolds,
    spell: (holds: Holds): string[] => Object.entries(holds).map((holding) => holding.join("=")),
  },
  cash: {
    flags: "--cash <amount>",
    help: "starting balance; binance=6000 is one venue's part (default: 10000)",
    helpAt: {
      paper: `starting equity, ${BUDGET} (default: the scenario's cash, or 10000)`,
      live: `starting equity, ${BUDGET} (default: the scenario's cash; required with a strategy's file)`,
    },
    commands: PLAN_COMMANDS,
    ...perVenue(positive),
  },
  leverage: {
    flags: "--leverage <factor>",
    help: "largest position as a multiple of equity (default: 1)",
    helpAt: {
      stress: "largest position as a multiple of equity; on a twin at most 1",
      paper: DESK_LEVERAGE,
      live: DESK_LEVERAGE,
    },
    commands: PLAN_COMMANDS,
    ...perVenue(positive),
  },
  fee: {
    flags: "--fee <rate>",
    help: "fee on each fill, such as 0.05% or 5bp; binance=5bp at one venue (default: that of the data's exchange, else 0.1%)",
    helpAt: {
      stress: "fee on each fill, such as 0.05% or 5bp (default: 0.1%, or the twin's)",
      run: DESK_FEE,
      paper: DESK_FEE,
    },
    commands: ["backtest", ...SIMULATED, "paper"],
    ...perVenue(rate(0, 10), percentText),
  },
  makerFee: {
    flags: "--maker-fee <rate>",
    help: "fee for resting orders, negative for a rebate; binance=2bp at one venue (default: --fee, else the market's)",
    commands: ["backtest", ...SIMULATED, "paper"],
    ...perVenue(rate(-1, 10), percentText),
  },
  set: {
    flags: "--set <parameter=value>",
    help: "set a strategy parameter, or member.parameter in a swarm; may be repeated",
    helpAt: {
      run: "set a strategy parameter, member.parameter in a swarm, or a scenario's field such as network.links[0].delay=10ms; may be repeated",
    },
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  interval: {
    flags: "--interval <length>",
    help: "override the strategy's bar interval, such as 4h",
    helpAt: { backtest: "give the agent longer bars, such as 4h or 1mo; fills still use every row" },
    commands: PLAN_COMMANDS,
    parse: interval,
    spell: (intervalMs: number): string[] => [intervalText(intervalMs)],
  },
  instruments: {
    flags: "--instruments <file>",
    help: "file of instrument kinds, currencies, multipliers, margins and fees (default: inferred)",
    commands: PLAN_COMMANDS,
    ...TEXT,
  },
  instrument: {
    flags: "--instrument <field=value>",
    help: "set one instrument field, such as ES:multiplier=50; may be repeated",
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  model: {
    flags: "--model <name>",
    help: "the language model of the strategy's advisers; without one, their otherwise answers",
    commands: PLAN_COMMANDS,
    ...TEXT,
  },
  modelOption: {
    flags: "--model-option <field=value>",
    help: "a setting of that model, such as provider=openai; may be repeated",
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  modelBudget: {
    flags: "--model-budget <field=value>",
    help: "the advisers' usdPerDay (default: 5), tokensPerDay or usdRate; may be repeated",
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  maxCost: {
    flags: "--max-cost <usd>",
    help: "most that the advisers may spend in all, also over restarts",
    helpAt: { backtest: "spending limit for language models, counting cached answers too (default: 10)" },
    commands: ["backtest", "run", ...AT_AN_EXCHANGE],
    parse: positive,
    spell: (usd: number): string[] => [String(usd)],
  },
  extraData: {
    flags: "--extra-data <file>",
    help: "a table of your own, for indicators.column; may be repeated",
    helpAt: { paper: RELOADED_DATA, live: RELOADED_DATA },
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  extraDelay: {
    flags: "--extra-delay <duration>",
    help: "publication delay of --extra-data, such as 2h, or mood.csv=2h for one file; may be repeated",
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  timeZone: {
    flags: "--time-zone <zone>",
    help: "time zone for trading days and for timestamps that have none (default: UTC)",
    helpAt: { run: EXTRA_ZONE, paper: EXTRA_ZONE, live: EXTRA_ZONE },
    commands: PLAN_COMMANDS,
    ...TEXT,
  },
  dateOrder: {
    flags: "--date-order <order>",
    help: "dmy or mdy: how to read 01/02/2024 in your files",
    commands: PLAN_COMMANDS,
    ...oneOf("dmy", "mdy"),
  },
  decimalMark: {
    flags: "--decimal-mark <mark>",
    help: "how to read 110.200 or 110,200",
    commands: PLAN_COMMANDS,
    ...oneOf("point", "comma"),
  },
  limit: {
    flags: "--limit <name=value>",
    help: "a risk limit, such as drawdownMax=40% or dailyLossMax=none; may be repeated",
    helpAt: { backtest: "a risk limit, such as drawdownMax=2000; may be repeated" },
    commands: PLAN_COMMANDS,
    ...LIST,
  },
  duration: {
    flags: "--duration <length>",
    help: "how long to trade (default: until Ctrl-C)",
    helpAt: {
      stress: "on a twin: how long a day lasts (default: that of --market)",
      run: "how long to trade (default: that of --market, or 200 bars, at most 3d unless a bar is longer)",
    },
    commands: ON_A_DESK,
    parse: runLength,
    spell: (durationMs: number): string[] => [intervalText(durationMs)],
  },
  latency: {
    flags: "--latency <time>",
    help: "one-way latency to the venue; replaces the network model of --market",
    commands: SIMULATED,
    parse: forAllVenues(milliseconds, "A simulated market has one latency for all of its venues"),
    spell: (latencyMs: number): string[] => [formatDuration(Math.round(latencyMs * NS_PER_MILLISECOND))],
  },
  stress: {
    flags: "--stress <condition>",
    help: "crash=10%, rally=10%, dry=10% or outage=15m; sizes are optional, and + combines them",
    helpAt: {
      stress:
        "gap=10% (on candles), dry=10% (on a twin), crash=10%, rally=10% or outage=15m; sizes are optional, + combines them, and on a twin @2h sets the time; may be repeated (default: gap and outage; on a twin crash, dry and outage)",
    },
    commands: SIMULATED,
    ...LIST,
  },
  notify: {
    flags: "--notify <service>",
    help: `send trades and alerts to ${CHAT_SERVICES.join(", ")}; may be repeated`,
    commands: AT_AN_EXCHANGE,
    parse: chatServices,
    spell: (services: readonly ChatService[]): readonly string[] => services,
  },
  telegramUser: {
    flags: "--telegram-user <id>",
    help: "with --notify telegram, take status, pause, close and flatten from this user in that chat",
    commands: AT_AN_EXCHANGE,
    parse: userId,
    spell: (id: number): string[] => [String(id)],
  },
} as const satisfies Record<string, PlanOption>;

export type PlanName = keyof typeof PLAN_OPTIONS;

/** The values of those options, as a command line gives them. Times are in milliseconds, and rates are fractions. */
export type RunPlan = {
  readonly [Name in PlanName]?: Parameters<(typeof PLAN_OPTIONS)[Name]["spell"]>[0] | undefined;
};

/** The arguments that give a command this plan, as far as the command takes its options. */
export function argsOf(plan: RunPlan, command: PlanCommand): string[] {
  return planNamesOf(command).flatMap((name) => {
    const { flags, spell }: PlanOption = PLAN_OPTIONS[name];
    const [flag] = flags.split(" ");
    const value = plan[name];
    if (value === true) return [flag];
    return value === undefined ? [] : spell(value as never).flatMap((text) => [flag, text]);
  });
}

export function planNamesOf(command: PlanCommand): PlanName[] {
  const rows: Readonly<Record<PlanName, PlanOption>> = PLAN_OPTIONS;
  return (Object.keys(rows) as PlanName[]).filter((name) => rows[name].commands.includes(command));
}

/** The option with the help that it has at this command. */
export function planOption(name: PlanName, command: PlanCommand): Option {
  const row: PlanOption = PLAN_OPTIONS[name];
  return optionOf({ ...row, help: row.helpAt?.[command] ?? row.help });
}

function perVenue<Value extends number | string>(
  parse: (text: string) => Value,
  spell: (value: Value) => string = String,
): { parse: ReturnType<typeof byVenue<Value>>; spell: (value: ByVenue<Value>) => string[] } {
  return { parse: byVenue(parse), spell: (value) => venueTexts(value, spell) };
}

function oneOf<Choice extends string>(...choices: Choice[]): { choices: Choice[]; spell: (one: Choice) => string[] } {
  return { choices, spell: (one) => [one] };
}

function percentText(fraction: number): string {
  return `${Math.round(fraction * 1e6) / 1e4}%`;
}

function exchangeNames(text: string, earlier: readonly string[] = []): string[] {
  const whyNoFile = whyNoBrokerFile(text);
  if (whyNoFile !== undefined) throw new InvalidArgumentError(`${whyNoFile.replace("expected", "Expected")}.`);
  const name = isBrokerFile(text) ? text : text.toLowerCase();
  if (earlier.includes(name)) return [...earlier];
  if (name.includes(",")) throw new InvalidArgumentError("Expected one exchange: repeat the option for more.");
  return [...earlier, name];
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
