import type { Command } from "commander";
import { Option } from "commander";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { STRATEGY_STATES } from "../../desk/model/strategy-state.ts";
import type { Address } from "../../server/session/open-session.ts";
import type { ClaimCommandOptions } from "../operate/claim-command.ts";
import type { GiveUpCommandOptions } from "../operate/give-up-command.ts";
import { portOption } from "../start/dashboard-program.ts";
import type { KillCommandOptions } from "../operate/kill-command.ts";
import type { LiveCommandOptions } from "./live-options.ts";
import { address, milliseconds, timeOfDay, wholeNumber } from "../shell/option-values.ts";
import type { PaperCommandOptions } from "./paper-command.ts";
import type { ParityCommandOptions } from "./parity-command.ts";
import type { RehearseOptions } from "./rehearse-command.ts";
import { usedAs, runArgument } from "../shell/path-use.ts";
import type { ResumeCommandOptions } from "../operate/resume-command.ts";
import type { ServeCommandOptions } from "../simulate/serve-command.ts";
import type { StatusCommandOptions } from "../operate/status-command.ts";
import type { WatchCommandOptions } from "../operate/watch-command.ts";
import { addStrategyFlags, isStrategyFile, SCENARIO_OR_STRATEGY } from "./strategy-options.ts";

/** Commands around a desk that is a process of its own. */
export function addDeskCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  const json = new Option("--json", "print the result as JSON");
  const quiet = new Option("-q, --quiet", "no progress, no messages");
  const start = new Option(
    "--start <time>",
    "time of day when the market begins; the scenario's if left out",
  ).argParser(timeOfDay);
  const strategies = () => import("./strategy-commands.ts");
  const keepAll = new Option("--keep-all", "delete no old tape, and keep every row of the equity curve");

  addStrategyFlags(command("paper"))
    .description("trade a strategy or a scenario on paper, in real time")
    .argument("<scenario>", SCENARIO_OR_STRATEGY)
    .option("--desk <folder>", "the folder of a single desk")
    .option("--desks <folder>", "where each desk has its folder; desks if left out")
    .option("--fresh", "put the paper account at an exchange aside, and begin a new one")
    .option("--simulated", "mirror an exchange's books in a simulated market, whose accounts begin anew at each start")
    .addOption(keepAll)
    .addOption(
      usedAs("input", new Option("--data <file>", "imported recording that drives the scenario's recorded book")),
    )
    .addOption(portOption())
    .option("--metrics <address>", "serve the desks' metrics to Prometheus, from this port on, or host:port", address)
    .addOption(usedAs("outputFolder", new Option("--runs <folder>", "folder of the recorded runs")).default("runs"))
    .addOption(quiet)
    .action(async (file: string, options: PaperCommandOptions) => {
      if (isStrategyFile(file))
        return exitWith(await (await strategies()).tradeStrategyCommand("paper", file, options));
      const { paperCommand } = await import("./paper-command.ts");
      exitWith(await paperCommand(file, options));
    });

  command("rehearse")
    .description("trade a live scenario at local stand-ins of its exchanges, with a standby and without keys")
    .argument("<scenario>", "a scenario (YAML) with one desk")
    .option("--desk <folder>", "where the desk and the stand-ins keep their state; desks/<name>-rehearsal if left out")
    .addOption(portOption())
    .addOption(quiet)
    .action(async (file: string, options: RehearseOptions) => {
      const { rehearseCommand } = await import("./rehearse-command.ts");
      exitWith(await rehearseCommand(file, options));
    });

  command("report")
    .description("write the report of a paper or live desk, also while it trades")
    .argument("<run>", "folder of a paper run, or of a desk's results")
    .addOption(json)
    .action(async (run: string, options: { readonly json?: boolean }) => {
      const { reportCommand } = await import("../operate/report-command.ts");
      exitWith(await reportCommand(run, options));
    });

  command("parity")
    .description("backtest on what a paper or live session received, and show where decisions differ and why")
    .addArgument(runArgument("folder of a paper run, or of a desk's results"))
    .addOption(
      usedAs(
        "tree",
        new Option("--agents <folder>", "where the agents' files are, if they have moved or to try other versions"),
      ),
    )
    .addOption(json)
    .action(async (run: string, options: ParityCommandOptions) => {
      const { parityCommand } = await import("./parity-command.ts");
      exitWith(await parityCommand(run, options));
    });

  command("serve")
    .description("run a scenario's market by the clock, and let its desks trade there from processes of their own")
    .argument("<scenario>", "scenario file (YAML)")
    .option("--listen <host:port>", "where desks find it; port 0 takes any that is free", address, LOOPBACK)
    .option("--supervise", "resume without an agent that blocks or crashes the process (the default)")
    .option("--no-supervise", "run in a single process, which such an agent ends")
    .option("--seed <number>", "another seed than the scenario's", wholeNumber)
    .addOption(start)
    .addOption(
      usedAs("input", new Option("--data <file>", "imported recording that drives the scenario's recorded book")),
    )
    .addOption(usedAs("outputFolder", new Option("--runs <folder>", "folder of the recorded runs")).default("runs"))
    .addOption(json)
    .addOption(quiet)
    .action(async (file: string, options: ServeCommandOptions) => {
      const { serveCommand } = await import("../simulate/serve-command.ts");
      exitWith(await serveCommand(file, options));
    });

  addStrategyFlags(command("live"))
    .description("trade a strategy or a scenario's desk at an exchange, or in a served market")
    .argument("<scenario>", SCENARIO_OR_STRATEGY)
    .option("--watched", "a watcher runs beside it, so do not ask for one")
    .addOption(new Option("--stand-ins <json>", "set by rehearse").hideHelp())
    .option("--venue <host:port>", "where a served market is; the scenario's exchanges if left out", address)
    .option(
      "--confirm <account>",
      "the name of the strategy's file without its extension, or of the scenario's desk; without it nothing starts",
    )
    .option("--desk <folder>", "where the desk keeps what it must not forget; desks/<account> if left out")
    .addOption(portOption())
    .option("--no-dashboard", "serve no dashboard, which saves a process")
    .option("--metrics <address>", "serve its metrics to Prometheus at a port, or host:port", address)
    .addOption(start)
    .addOption(
      usedAs(
        "input",
        new Option("--data <file>", "the recording that the venues play, from which AI traders take the date"),
      ),
    )
    .option("--paper", "trade on a paper account; with --venue, only label the report so")
    .addOption(keepAll)
    .option(
      "--results <folder>",
      "write its summary, equity curve, fills and report there, and continue them after a restart",
    )
    .addOption(
      new Option(
        "--take-over",
        "go on even without the account's journal: cancel its orders, adopt what it holds, begin halted",
      ).conflicts(["standby", "peer"]),
    )
    .option("--supervise", "restart without an agent that blocks or crashes the process (the default)")
    .option("--no-supervise", "trade in a single process, which such an agent ends")
    .option("--standby", "follow the process that trades from the same folder, and take over when it is gone")
    .option("--bus <url>", "share signals, notes and messages over NATS or Redis; TRADESWARM_BUS if left out")
    .option("--traces <url>", "send a trace of each order to an OpenTelemetry collector, such as http://collector:4318")
    .option("--peer <host:port>", "the desk's other host: one of the two trades, the other copies its journal", address)
    .option("--listen <host:port>", "with --peer: where the other host reaches this one", address)
    .option("--lease <url>", "with --peer: the Redis server that keeps the lease; TRADESWARM_LEASE if left out")
    .option("--lease-time <duration>", "with --peer: how long the leader may be silent; 2s if left out", milliseconds)
    .addOption(
      new Option("--without-standby <action>", "with --peer: what a lone leader does; trade if left out").choices([
        "trade",
        "halt",
      ]),
    )
    .addOption(json)
    .addOption(quiet)
    .action(async (file: string, options: LiveCommandOptions) => {
      if (isStrategyFile(file)) return exitWith(await (await strategies()).tradeStrategyCommand("live", file, options));
      const { liveCommand } = await import("./live-command.ts");
      exitWith(await liveCommand(file, options));
    });

  addControlCommands(command, exitWith);
}

/** Commands to a desk that runs, or that should. */
function addControlCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  const json = new Option("--json", "print the result as JSON");
  const desk = new Option("--desk <folder>", "the desk's name or folder; the only one below desks/ if left out");
  const scope = new Option("--scope <kind>", "what of the desk").choices(SCOPE_KINDS).default("portfolio");
  const of = new Option("--of <name>", "which venue, strategy, agent or instrument");

  command("status")
    .description("show how a desk stands that runs as a process")
    .addOption(desk)
    .addOption(json)
    .action(async (options: StatusCommandOptions) => {
      const { statusCommand } = await import("../operate/status-command.ts");
      exitWith(await statusCommand(options));
    });

  command("kill")
    .description("stop a desk, or a part of it, until an operator resumes it")
    .addOption(
      new Option("--grade <grade>", "only let positions shrink; cancel everything; or also close positions")
        .choices(KILL_GRADES)
        .default("halt"),
    )
    .addOption(scope)
    .addOption(of)
    .addOption(desk)
    .option(
      "--scenario <file>",
      "halt the account without the desk's folder; a served market needs --venue and TRADESWARM_KEY",
    )
    .option("--venue <host:port>", "where the venues are", address)
    .option("--all-orders", "at an exchange, also cancel stops and other people's orders; a running desk ends")
    .addOption(json)
    .action(async (options: KillCommandOptions) => {
      const { killCommand } = await import("../operate/kill-command.ts");
      exitWith(await killCommand(options));
    });

  command("resume")
    .description("let a desk trade again, or a part of it, that was stopped")
    .addOption(scope)
    .addOption(of)
    .addOption(desk)
    .addOption(json)
    .action(async (options: ResumeCommandOptions) => {
      const { resumeCommand } = await import("../operate/resume-command.ts");
      exitWith(await resumeCommand(options));
    });

  command("reset-peak")
    .description("measure a running desk's drawdown from its present equity")
    .addOption(desk)
    .addOption(json)
    .action(async (options: StatusCommandOptions) => {
      const { resetPeakCommand } = await import("../operate/reset-peak-command.ts");
      exitWith(await resetPeakCommand(options));
    });

  command("switch")
    .description("let a strategy of a running desk trade, decide in shadow, or do nothing")
    .argument("<strategy>", "which one")
    .argument("<state>", STRATEGY_STATES.join(", "))
    .addOption(desk)
    .addOption(json)
    .action(async (strategy: string, state: string, options: StatusCommandOptions) => {
      const { switchCommand } = await import("../operate/switch-command.ts");
      exitWith(await switchCommand(strategy, state, options));
    });

  command("reconcile")
    .description("have a desk compare its orders, positions and balances with the venues' now")
    .option("--accept", "book what a real exchange shows and nothing explains, without counting it as profit or loss")
    .addOption(desk)
    .addOption(json)
    .action(async (options: StatusCommandOptions) => {
      const { reconcileCommand } = await import("../operate/reconcile-command.ts");
      exitWith(await reconcileCommand(options));
    });

  command("give-up")
    .description("take coins that it cannot sell, such as delisted ones, out of a running desk's books")
    .argument("<symbol>", "its market, such as SOLUSDT")
    .option("--price <price>", "what one coin counts for; 0 books a total loss (required)")
    .addOption(desk)
    .addOption(json)
    .action(async (symbol: string, options: GiveUpCommandOptions) => {
      const { giveUpCommand } = await import("../operate/give-up-command.ts");
      exitWith(await giveUpCommand(symbol, options));
    });

  command("retry")
    .description("have a refused message of market data looked at once more; status --json lists them")
    .argument("<message>", "number of the message", wholeNumber)
    .addOption(desk)
    .action(async (message: number, options: { readonly desk?: string }) => {
      const { retryCommand } = await import("../operate/retry-command.ts");
      exitWith(await retryCommand(message, options));
    });

  command("claim")
    .description("book a fill that fits no order for the agent whose it is; status --json has their numbers")
    .argument("<fill>", "number of the fill", wholeNumber)
    .option("--agent <name>", "whose it is; nobody's if left out", "house")
    .addOption(desk)
    .action(async (fill: number, options: ClaimCommandOptions) => {
      const { claimCommand } = await import("../operate/claim-command.ts");
      exitWith(await claimCommand(fill, options));
    });

  command("watch")
    .description("watch a desk's heartbeat from another process, and halt the desk at its venues when it stops")
    .addOption(desk)
    .option("--hangs-after <duration>", "how long a process may be silent; 4s if left out", milliseconds)
    .option(
      "--gone-after <duration>",
      "how long a process may be gone before its orders go too; 10s if left out",
      milliseconds,
    )
    .option("--ends-process", "end a hung process once its orders are canceled, so that a supervisor can restart it")
    .addOption(new Option("-q, --quiet", "no messages"))
    .action(async (options: WatchCommandOptions) => {
      const { watchCommand } = await import("../operate/watch-command.ts");
      exitWith(await watchCommand(options));
    });
}

const LOOPBACK: Address = { host: "127.0.0.1", port: 4700 };
