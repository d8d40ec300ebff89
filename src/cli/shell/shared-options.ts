// Each option that several commands take is declared here or in plan-options.ts. A flag with two meanings has two rows.
import type { Option } from "commander";
import { ORDER_WAYS } from "../../connectors/connector.ts";
import { optionOf, type OptionRow } from "./option-row.ts";
import { aboveZero, address, positive, wholeNumber } from "./option-values.ts";
import { PLAN_OPTIONS } from "./plan-options.ts";
import { pathOfNoVenue } from "./venue-values.ts";

const SHARED_OPTIONS = {
  ...PLAN_OPTIONS,

  json: { flags: "--json", help: "print the result as JSON" },
  quiet: { flags: "-q, --quiet", help: "hide progress and messages" },
  runs: { flags: "--runs <folder>", help: "folder of the recorded runs" },
  outFile: { flags: "-o, --out <file>", help: "file to write" },
  outFolder: { flags: "--out <folder>", help: "output folder" },
  measure: { flags: "--measure <text>", help: "only the measures whose name contains this" },

  recording: {
    flags: "--data <file>",
    help: "imported recording of an order book to play",
    parse: pathOfNoVenue,
    use: "input",
  },
  agents: { flags: "--agents <folder>", help: "folder with the run's agent files, if they have moved", use: "tree" },
  fromDate: { flags: "--from <date>", help: "first day or time, such as 2022-01-01" },
  toDate: { flags: "--to <date>", help: "end of the period, which is not included" },
  symbolInData: { flags: "--symbol <symbol>", help: "instrument to use, if the data has several" },
  candleLength: { flags: "--interval <length>", help: "candle interval to read, if the folder has several" },
  columns: {
    flags: "--columns <names>",
    help: "map unrecognised columns by name or number, such as time=Datum,close=5",
  },
  stamps: {
    flags: "--stamps <end>",
    help: "whether timestamps mark a candle's open or its close",
    choices: ["open", "close"],
  },
  priceScale: {
    flags: "--price-scale <factor>",
    help: "multiply the file's prices by this, such as 0.01 for cents",
    parse: positive,
  },
  fundingUnit: {
    flags: "--funding-unit <unit>",
    help: "unit of funding rates, if their table does not state it",
    choices: ["fraction", "percent", "bps"],
  },
  fundingInterval: {
    flags: "--funding-interval <length>",
    help: "how often funding is paid, if its table has rows in between",
  },
  tick: { flags: "--tick <step>", help: "price step (default: from the data)" },
  lot: { flags: "--lot <step>", help: "quantity step (default: from the data)" },

  seed: { flags: "--seed <number>", help: "override the scenario's random seed", parse: wholeNumber },
  seeds: { flags: "--seeds <count>", help: "number of seeds", parse: aboveZero },
  trials: { flags: "--trials <count>", help: "how many strategies to try", parse: aboveZero },
  luck: { flags: "--luck <count>", help: "number of randomised histories for the luck test" },
  holdOut: { flags: "--hold-out <share>", help: "share of the data to hold out for the test" },
  noCheck: { flags: "--no-check", help: "skip the reruns that check look-ahead, warm-up, delay and ambiguous bars" },
  noCache: {
    flags: "--no-cache",
    help: "repeat the runs, and the questions to services, that are already in the cache",
  },
  anonymise: {
    flags: "--anonymise",
    help: "compare the AI trader with a copy that sees disguised names, dates and prices",
  },
  dryRun: { flags: "--dry-run", help: "check the data, print the expected cost, and stop" },
  workers: { flags: "--workers <count>", help: "number of parallel runs (default: one per core)", parse: aboveZero },
  jobQueue: { flags: "--queue <url>", help: "run on the workers of this Redis server" },
  pace: {
    flags: "--pace <factor>",
    help: "simulation speed, where 1 is real time (default: as fast as possible)",
    parse: positive,
  },

  dashboard: { flags: "--dashboard", help: "show the finished run and its trades in a browser, until Ctrl-C" },
  dashboardPort: {
    flags: "--port <address>",
    help: "the dashboard's port, or host:port (default: 0, which picks a free port)",
    parse: address,
  },
  serverPort: { flags: "--port <port>", help: "port to listen on; 0 picks a free one", parse: wholeNumber },
  listen: { flags: "--listen <host:port>", help: "address to listen on; port 0 picks a free one", parse: address },
  metrics: {
    flags: "--metrics <address>",
    help: "serve the desks' metrics to Prometheus at a port, or host:port",
    parse: address,
  },

  desk: { flags: "--desk <folder>", help: "the desk's name or folder (default: the only one below desks/)" },
  servedMarket: { flags: "--venue <host:port>", help: "address of a market started with serve", parse: address },
  fresh: { flags: "--fresh", help: "start a new session instead of continuing the last one" },
  supervise: {
    flags: "--supervise",
    help: "if an agent hangs or crashes the process, go on without that agent (the default)",
  },
  noSupervise: {
    flags: "--no-supervise",
    help: "run in a single process, with no restart if an agent hangs or crashes it",
  },
  uncheckedKey: {
    flags: "--unchecked-key",
    help: "confirm that the API key cannot withdraw, if the exchange does not report its permissions",
  },
  orders: {
    flags: "--orders <way>",
    help: "how orders reach Binance (default: websocket, with REST while that is down)",
    choices: ORDER_WAYS,
  },
  transactionId: {
    flags: "--id <text>",
    help: "idempotency key: repeating the command with the same id never sends twice",
  },
} as const satisfies Record<string, OptionRow>;

/** @param help what the option does at this command, where the table's words would not say enough */
export function sharedOption(name: keyof typeof SHARED_OPTIONS, help?: string): Option {
  const row: OptionRow = SHARED_OPTIONS[name];
  return optionOf({ ...row, help: help ?? row.help });
}
