import { globSync } from "node:fs";
import { join } from "node:path";
import { errorMessage, ExitCode, UserError } from "../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { readSingleRun } from "../../loading/inputs/read-scenario.ts";
import type { ControlAnswer, ControlRequest } from "../../exchange/control.ts";
import { applyControl, checkControl, listenForCommands, sendCommand } from "../../exchange/control.ts";
import type { ExchangeOptions } from "../../exchange/exchange-server.ts";
import { ExchangeServer } from "../../exchange/exchange-server.ts";
import { LOCAL_KEYS } from "../../connectors/local.ts";
import { EXCHANGE_SCENARIO } from "../../exchange/open-session.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { checkScenario } from "../../world/scenario/check.ts";
import { pathText } from "../../world/scenario/finding.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { shellWord } from "../shell/shell-word.ts";
import { createTerminal } from "../shell/terminal.ts";

export interface ExchangeCommandOptions extends Omit<ExchangeOptions, "scenario" | "file" | "port" | "holds"> {
  readonly port?: number | undefined;
  readonly account: readonly string[];
  readonly holds?: readonly string[] | undefined;
  readonly publicKey?: string | undefined;
  readonly permission?: string | undefined;
  readonly inject: readonly string[];
  readonly seed?: number | undefined;
  /** In milliseconds. */
  readonly duration?: number | undefined;
  readonly standIn?: boolean | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm exchange [scenario]` @returns the exit code */
export async function exchangeCommand(named: string | undefined, options: ExchangeCommandOptions): Promise<number> {
  const terminal = createTerminal(options);
  const show = (answer: ControlAnswer): void =>
    terminal.out(options.json === true ? JSON.stringify(answer) : answerText(answer));
  const file = named ?? EXCHANGE_SCENARIO;
  const scenario = readSingleRun(file, options.seed);
  if (options.duration !== undefined) {
    scenario.duration = options.duration * NS_PER_MILLISECOND;
    const problems = checkScenario(scenario).map(({ path, message }) => ({ path: pathText(path), message }));
    if (problems.length > 0) throw new UserError(`--duration does not suit ${file}`, { problems });
  }
  const request = requestOf(options);
  const folder = join(options.runs, scenario.name);
  const controlFile = join(folder, "exchange.json");
  const isCommand = request.accounts.length + request.inject.length > 0;
  // A command need not name the scenario if only one exchange is running.
  const running = isCommand && named === undefined ? globSync("*/exchange.json", { cwd: options.runs }) : [];
  const answer = await sendCommand(running.length === 1 ? join(options.runs, running[0]) : controlFile, request);
  if (answer !== undefined) {
    if (!isCommand)
      throw new UserError(
        `an exchange is already running from ${folder}, at ${answer.url}. Give a second one its own --runs`,
      );
    for (const fault of request.inject) terminal.log(`injected ${fault}`);
    show(answer);
    return ExitCode.ok;
  }
  if (request.inject.length > 0)
    throw new UserError(`no exchange is running from ${folder}. Name the scenario and --runs that it was started with`);

  const ready = Promise.withResolvers<ExchangeServer>();
  const closeControl = await listenForCommands(controlFile, ready.promise);
  try {
    const log = (text: string): void => terminal.log(text);
    const server = await ExchangeServer.start({
      ...options,
      scenario,
      file,
      port: options.port ?? 8080,
      holds: request.accounts.find(({ account }) => account === "default")?.holds,
      tls: readPem(options.tls),
      log,
    });
    ready.resolve(server);
    const interrupt = onInterrupt();
    interrupt.signal.addEventListener("abort", () => server.stop());
    if (options.standIn === true) {
      server.keys.accept("default", LOCAL_KEYS);
      process.send?.({ url: server.url, fixPort: server.fix?.port });
    }
    const { spot, usdm } = server.session.exchange;
    for (const { markets } of usdm ? [spot, usdm] : [spot])
      log(`${markets[0].product}: ${markets.map(({ symbol }) => symbol).join(", ")}`);
    show({ ...applyControl(server, request), accounts: server.keys.all });
    await server.stopped.finally(interrupt.release);
    log(
      `${server.session.isOver ? "the scenario has ended" : "stopped"}; to verify the session: tradeswarm replay ${shellWord(server.session.directory.path)}`,
    );
    return interrupt.signal.aborted ? ExitCode.interrupted : ExitCode.ok;
  } finally {
    closeControl();
  }
}

function requestOf({
  account: names,
  publicKey,
  permission,
  inject,
  holds: pairs = [],
}: ExchangeCommandOptions): ControlRequest {
  if (names.length === 0 && (publicKey ?? permission) !== undefined)
    throw new UserError("--public-key and --permission need --account");
  const amounts = pairs.map((pair) => {
    const [, asset, amount] = /^([^=]+)=(.+)$/.exec(pair) ?? [];
    if (!asset) throw new UserError(`--holds: expected ASSET=AMOUNT, such as USDT=10000; found ${pair}`);
    return [asset, amount] as const;
  });
  const holds = amounts.length > 0 ? Object.fromEntries(amounts) : undefined;
  return checkControl({
    accounts: (holds && names.length === 0 ? ["default"] : names).map((account) => ({
      account,
      publicKey: readPem(publicKey),
      permission,
      holds,
    })),
    inject,
  });
}

/** The address comes last, so that a script that waits for it has seen the keys. */
function answerText({ accounts, url, fixPort }: ControlAnswer): string {
  const lines = accounts.flatMap(({ account, apiKey, secret, permission }) => [
    `account ${account}${permission === "trade" ? "" : ` (${permission})`}`,
    `  key    ${apiKey}`,
    secret === undefined ? "  signs with its private key" : `  secret ${secret}`,
  ]);
  if (fixPort !== undefined) lines.push(`FIX port ${fixPort}`);
  return [...lines, url].join("\n");
}

function readPem(path: string | undefined): string | undefined {
  try {
    return path === undefined ? undefined : boundedFile(path, BytesMax.note).toString();
  } catch (error) {
    throw new UserError(`cannot read ${path}: ${errorMessage(error)}`);
  }
}
