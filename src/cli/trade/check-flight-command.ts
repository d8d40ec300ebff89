import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withConsole } from "../../backtest/host/agent-console.ts";
import { errorMessage, ExitCode, UserError } from "../../core/errors.ts";
import { readSingleRun } from "../../loading/inputs/read-scenario.ts";
import { currentVersions } from "../../loading/manifest.ts";
import type { FlightReport } from "../../live/check-flight/check-flight.ts";
import { CheckFlight } from "../../live/check-flight/check-flight.ts";
import { COUNTDOWN_TIMES, type CountdownFinding } from "../../live/check-flight/countdown-trial.ts";
import { accessExchange } from "../../live/exchange-link/exchange-access.ts";
import { exchangeText } from "../../live/exchange-link/exchange-text.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { exchangesOf, whyNoOrderWays } from "../../world/scenario/exchange-venues.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { createTerminal } from "../shell/terminal.ts";
import { exchangeNamed } from "./named-exchange.ts";

export interface CheckFlightOptions extends Partial<
  Pick<ExchangeSpec, "exchange" | "testnet" | "address" | "keys" | "uncheckedKey" | "orders">
> {
  readonly symbol?: string;
  readonly venue?: string;
  readonly confirm?: boolean;
  readonly countdown?: boolean;
  readonly out?: string;
  readonly json?: boolean;
}

const EXIT_CODES: Readonly<Record<FlightReport["result"], number>> = {
  passed: ExitCode.ok,
  failed: ExitCode.failed,
  refused: ExitCode.usage,
  unconfirmed: ExitCode.usage,
  interrupted: ExitCode.interrupted,
};

const MEANINGS: Readonly<Record<CountdownFinding, string>> = {
  cancelsStops:
    "The countdown cancels stops here. Keep the default, which turns the dead-man switch off while a stop rests: with --dead-man-switch always, a desk that dies would leave its position without a stop.",
  sparesStops:
    "The countdown leaves stops alone here. With --dead-man-switch always, a desk that dies loses its quotes and keeps its stops. That arms the switch in all of the desk's symbols, where it cancels your own orders too. No desk learns this by itself, and the exchange does not promise it, so check again from time to time.",
};

/** `tradeswarm check-flight [scenario]` @returns the exit code */
export async function checkFlightCommand(file: string | undefined, options: CheckFlightOptions): Promise<number> {
  // A user's broker may print.
  return await withConsole("stderr", () => checkFlight(file, options));
}

async function checkFlight(file: string | undefined, options: CheckFlightOptions): Promise<number> {
  const terminal = createTerminal({});
  const say = (text: string): void => (options.json === true ? terminal.log(text) : terminal.out(text));
  const spec = file === undefined ? namedSpec(options) : scenarioSpec(file, options);
  const {
    exchange,
    testnet = false,
    instruments: [{ symbol }],
  } = spec;
  const access = await accessExchange(spec);
  const head = {
    format: 1,
    startedAt: new Date().toISOString(),
    versions: currentVersions(),
    exchange,
    testnet,
    symbol,
  };
  const path = options.out ?? join("runs", "check-flight", `${head.startedAt.replaceAll(/[-:.]/g, "")}.json`);
  // A path that cannot be written must show before any money is spent.
  writeReport(path, { ...head, result: "unfinished" });
  say(`Check flight in ${symbol} at ${exchangeText(spec)}`);
  const { signal, release } = onInterrupt({ stopsWithReader: true });
  signal.addEventListener("abort", () => terminal.log("cleaning up; a second Ctrl-C would leave things open"));
  try {
    const report = await new CheckFlight({
      access,
      signal,
      mayTrade: testnet || options.confirm === true,
      countdown: options.countdown === true ? COUNTDOWN_TIMES : undefined,
      onPlan: say,
      onStep: ({ name, status, detail }) => say(`  ${status.padEnd(8)}${name.padEnd(16)}${detail}`),
    }).fly();
    if (report.countdown !== undefined)
      say(`${MEANINGS[report.countdown]}${testnet ? " This was a testnet, and the real exchange may differ." : ""}`);
    say(verdictOf(report));
    if (report.left.mayBeArmed === true)
      say(
        `THE COUNTDOWN MAY STILL BE ARMED in ${symbol}. It cancels all orders there, once, ${COUNTDOWN_TIMES.firesAfterMs / 1_000} s after the exchange got it: place none for a minute.`,
      );
    if (options.json === true) terminal.outJson({ ...head, ...report });
    writeReport(path, { ...head, ...report });
    say(`Report: ${path}`);
    return EXIT_CODES[report.result];
  } finally {
    release();
  }
}

function verdictOf({ result, steps, left, cost, filters }: FlightReport): string {
  if (result === "unconfirmed") return "No order was sent. This is not a testnet: add --confirm to trade.";
  const failed = steps.flatMap(({ name, status }) => (status === "failed" ? name : []));
  const remedy = failed.join() === "websocket" ? " A desk would send its orders by REST, which is slower." : "";
  const verdict =
    failed.length > 0 ? `Failed: ${failed.join(", ")}.${remedy}` : result === "passed" ? "Passed." : "Interrupted.";
  const held = `${left.qty} ${filters?.base}`;
  if (failed.includes("close"))
    return `${verdict} CLOSE BY HAND: the flight holds ${held}${left.orders.length > 0 ? `, and these orders may rest or have traded: ${left.orders.join(", ")}` : ""}.`;
  return `${verdict}${cost === undefined ? "" : ` It cost ${cost} ${filters?.quote}.`}${left.qty === "0" ? "" : ` ${held} stays, which is less than a lot.`}`;
}

function namedSpec({
  exchange,
  symbol,
  testnet,
  address,
  keys,
  uncheckedKey,
  orders,
  venue,
}: CheckFlightOptions): ExchangeSpec {
  if (exchange === undefined || symbol === undefined)
    throw new UserError("expected a scenario, or --exchange and --symbol");
  if (venue !== undefined) throw new UserError("--venue needs a scenario");
  // Neither value is repeated: a secret may have been given by mistake.
  if (keys !== undefined && !/^[A-Z][A-Z0-9_]{0,23}$/.test(keys))
    throw new UserError("--keys: expected a prefix in capitals, such as BINANCE");
  if (address !== undefined && !(/^https?:\/\/[^\s/@?#]+\/?$/.test(address) && URL.canParse(address)))
    throw new UserError("--address: expected only a scheme, host and port, such as http://127.0.0.1:8080");
  const whyNoWays = orders && whyNoOrderWays({ exchange });
  if (whyNoWays !== undefined) throw new UserError(`--orders ${whyNoWays}`);
  const named = exchangeNamed(exchange);
  return {
    name: named.exchange.toUpperCase(),
    ...named,
    testnet,
    address,
    keys,
    uncheckedKey,
    orders,
    instruments: [{ symbol, base: "", quote: "" }],
  };
}

function scenarioSpec(file: string, options: CheckFlightOptions): ExchangeSpec {
  const surplus = (["exchange", "testnet", "address", "keys", "orders"] as const).find(
    (name) => options[name] !== undefined,
  );
  if (surplus !== undefined)
    throw new UserError(`--${surplus} cannot be used with a scenario, whose venue decides that`);
  const scenario = readSingleRun(file, undefined);
  const specs = exchangesOf(scenario).filter(({ wallet }) => wallet === undefined);
  if (specs.length === 0) throw new UserError(`${file} has no venue at an exchange with API keys`);
  const chosen = specs.filter(({ name }) => name === (options.venue ?? name));
  if (chosen.length !== 1)
    throw new UserError(
      `expected ${specs.map(({ name }) => `--venue ${name}`).join(" or ")}, found ${options.venue ?? "none"}`,
    );
  const [spec] = chosen;
  const instrument = spec.instruments.find(({ symbol }) => symbol === (options.symbol ?? symbol));
  if (instrument === undefined)
    throw new UserError(
      `--symbol: expected one of ${spec.instruments.map(({ symbol }) => symbol).join(", ")}, found ${options.symbol}`,
    );
  const uncheckedKey = options.uncheckedKey ?? scenario.venues.find(({ name }) => name === spec.name)?.uncheckedKey;
  return { ...spec, uncheckedKey, instruments: [instrument] };
}

function writeReport(path: string, report: object): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${JSON.stringify(report, undefined, 2)}\n`);
  } catch (error) {
    throw new UserError(`cannot write ${path}: ${errorMessage(error)}`);
  }
}
