import type { Command } from "commander";
import { Option } from "commander";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { STRATEGY_STATES } from "../../desk/model/strategy-state.ts";
import type { Address } from "../../live/session/open-session.ts";
import type { ClaimCommandOptions } from "../operate/claim-command.ts";
import type { GiveUpCommandOptions } from "../operate/give-up-command.ts";
import type { KillCommandOptions } from "../operate/kill-command.ts";
import { address, milliseconds, timeOfDay, wholeNumber } from "../shell/option-values.ts";
import type { TradeOptions } from "./trade-plan.ts";
import type { ParityCommandOptions } from "./parity-command.ts";
import { usedAs, runArgument } from "../shell/path-use.ts";
import type { ResumeCommandOptions } from "../operate/resume-command.ts";
import type { ServeCommandOptions } from "../simulate/serve-command.ts";
import type { StatusCommandOptions } from "../operate/status-command.ts";
import type { WatchCommandOptions } from "../operate/watch-command.ts";
import { addStrategyFlags, MORE_MEMBERS, SCENARIO_OR_STRATEGY } from "./strategy-options.ts";
import { withExchangeFlags } from "./exchange-options.ts";
import { sharedOption } from "../shell/shared-options.ts";
import type { AdoptOptions } from "../operate/adopt-command.ts";

/** Commands around a desk that is a process of its own. */
export function addDeskCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  const json = sharedOption("json");
  const quiet = sharedOption("quiet");
  const start = new Option("--start <time>", "time of day when the market begins (default: the scenario's)").argParser(
    timeOfDay,
  );
  const terms = new Option("--terms <json>", "internal: set by paper and live").hideHelp();
  const keepAll = new Option("--keep-all", "keep all recorded sessions and every row of the equity curve");
  const bus = new Option(
    "--bus <url>",
    "share signals, notes and messages over NATS, Redis or Kafka (default: TRADESWARM_BUS)",
  );

  addStrategyFlags(command("paper"))
    .description("trade a strategy or a scenario on paper, in real time")
    .argument("<scenario>", SCENARIO_OR_STRATEGY)
    .argument("[members...]", MORE_MEMBERS)
    .addOption(sharedOption("desk", "the folder of a single desk"))
    .option("--desks <folder>", "parent folder for the desks' state (default: desks)")
    .addOption(sharedOption("fresh", "archive the current paper account and start a new one"))
    .option("--simulated", "mirror the exchange's order books in a simulated market; accounts reset at each start")
    .addOption(keepAll)
    .addOption(bus)
    .addOption(sharedOption("recording"))
    .addOption(sharedOption("dashboardPort"))
    .addOption(
      sharedOption("metrics", "serve Prometheus metrics on a port per desk, starting at this port or host:port"),
    )
    .addOption(usedAs("outputFolder", sharedOption("runs")).default("runs"))
    .addOption(quiet)
    .action(async (file: string, more: string[], options: TradeOptions) => {
      const { tradeCommand } = await import("./trade-command.ts");
      // The desks' processes inherit it.
      if (options.bus !== undefined) process.env["TRADESWARM_BUS"] = options.bus;
      exitWith(await tradeCommand("paper", [file, ...more], withExchangeFlags(options)));
    });

  addStrategyFlags(command("rehearse"))
    .description("rehearse a live desk against local mock exchanges, with a standby and no API keys")
    .argument("<scenario>", `${SCENARIO_OR_STRATEGY} with one desk`)
    .argument("[members...]", MORE_MEMBERS)
    .addOption(sharedOption("desk", "state folder for the desk and the mock exchanges (default: desks/NAME-rehearsal)"))
    .addOption(sharedOption("dashboardPort"))
    .addOption(
      sharedOption(
        "metrics",
        "serve the metrics of whichever process trades, for Prometheus, at this port or host:port",
      ),
    )
    .addOption(quiet)
    .action(async (file: string, more: string[], options: TradeOptions) => {
      const { rehearseCommand } = await import("./rehearse-command.ts");
      exitWith(await rehearseCommand([file, ...more], withExchangeFlags(options)));
    });

  command("report")
    .description("show the results and report of any run, including a desk that is still trading")
    .argument("<run>", "folder of a run, such as runs/latest, or of a desk's results")
    .addOption(json)
    .action(async (run: string, options: { readonly json?: boolean }) => {
      const { reportCommand } = await import("../operate/report-command.ts");
      exitWith(await reportCommand(run, options));
    });

  command("parity")
    .description("backtest on a paper or live session's data, and explain any decisions that differ")
    .addArgument(runArgument("folder of a paper run, or of a desk's results"))
    .addOption(sharedOption("agents", "folder with the agent files, if they have moved or to try other versions"))
    .addOption(json)
    .action(async (run: string, options: ParityCommandOptions) => {
      const { parityCommand } = await import("./parity-command.ts");
      exitWith(await parityCommand(run, options));
    });

  command("serve")
    .description("run a scenario's market in real time, for desks in other processes to trade in")
    .argument("<scenario>", "scenario file (YAML)")
    .addOption(sharedOption("listen", "address to listen on for desks; port 0 picks a free one").default(LOOPBACK))
    .addOption(sharedOption("supervise"))
    .addOption(sharedOption("noSupervise"))
    .addOption(sharedOption("seed"))
    .addOption(terms)
    .addOption(new Option("--code-of <folder>", "internal: set by paper").hideHelp())
    .addOption(start)
    .addOption(sharedOption("recording"))
    .addOption(usedAs("outputFolder", sharedOption("runs")).default("runs"))
    .addOption(json)
    .addOption(quiet)
    .action(async (file: string, options: ServeCommandOptions) => {
      const { serveCommand } = await import("../simulate/serve-command.ts");
      exitWith(await serveCommand(file, options));
    });

  addStrategyFlags(command("live"))
    .description("trade a strategy or a scenario live, at an exchange or in a market started with serve")
    .argument("<scenario>", SCENARIO_OR_STRATEGY)
    .argument("[members...]", MORE_MEMBERS)
    .addOption(
      new Option("--whole-account", "let a scenario's desk use all of the account, not only its cash").conflicts(
        "cash",
      ),
    )
    .option(
      "--kept-code",
      "for a service: trade the scenario and code that the desk has kept, and take edits only after tradeswarm adopt",
    )
    .option("--watched", "start no watcher, because one is already running")
    .addOption(terms)
    .addOption(new Option("--stand-ins <json>", "internal: set by rehearse").hideHelp())
    .addOption(
      sharedOption("servedMarket", "address of a market started with serve (default: the scenario's exchanges)"),
    )
    .option(
      "--confirm <account>",
      "required to start: the file's name without its extension, swarm for a list of files, or the desk's name in the scenario",
    )
    .option("--accept-differences", "trade a Freqtrade file although its orders or exits differ from Freqtrade's")
    .addOption(sharedOption("desk", "folder for the desk's journal and state (default: desks/ACCOUNT)"))
    .addOption(sharedOption("dashboardPort"))
    .option("--no-dashboard", "do not start the dashboard, which saves a process")
    .addOption(sharedOption("metrics"))
    .addOption(start)
    .addOption(sharedOption("recording", "the recording that the market is playing; AI traders take the date from it"))
    .option("--paper", "trade on a paper account; with --venue, this only labels the report as paper")
    .addOption(keepAll)
    .option(
      "--results <folder>",
      "folder for the summary, equity curve, fills and report, which continue after a restart (default: results in the desk's folder)",
    )
    .addOption(
      new Option(
        "--take-over",
        "start even if the journal is lost: cancel the account's orders, adopt its positions, and start halted",
      ).conflicts(["standby", "peer"]),
    )
    .addOption(sharedOption("supervise"))
    .addOption(sharedOption("noSupervise"))
    .option("--standby", "run as a standby for the desk in the same folder, and take over if it dies")
    .addOption(bus)
    .option("--traces <url>", "send a trace of each order to an OpenTelemetry collector, such as http://collector:4318")
    .option("--peer <host:port>", "the desk's other host: one of the two trades, the other copies its journal", address)
    .addOption(sharedOption("listen", "with --peer: address to listen on for the other host"))
    .option("--lease <url>", "with --peer: the Redis server that keeps the lease (default: TRADESWARM_LEASE)")
    .option(
      "--lease-time <duration>",
      "with --peer: how long the leader may be silent before the standby takes over (default: 2s)",
      milliseconds,
    )
    .addOption(
      new Option(
        "--without-standby <action>",
        "with --peer: what the leader does while it has no standby (default: trade)",
      ).choices(["trade", "halt"]),
    )
    .addOption(json)
    .addOption(quiet)
    .action(async (file: string, more: string[], options: TradeOptions) => {
      if (options.terms !== undefined) {
        const { deskCommand } = await import("./live-command.ts");
        return exitWith(await deskCommand(file, options));
      }
      const { tradeCommand } = await import("./trade-command.ts");
      exitWith(await tradeCommand("live", [file, ...more], withExchangeFlags(options)));
    });

  addControlCommands(command, exitWith);
}

/** Commands to a desk that runs, or that should. */
function addControlCommands(command: (name: string) => Command, exitWith: (code: number) => void): void {
  const json = sharedOption("json");
  const desk = sharedOption("desk");
  const scope = new Option("--scope <kind>", "which part of the desk this applies to")
    .choices(SCOPE_KINDS)
    .default("portfolio");
  const of = new Option("--of <name>", "name of the venue, strategy, agent or instrument for --scope");

  command("status")
    .description("show a running desk's positions, orders and P&L")
    .addOption(desk)
    .addOption(json)
    .action(async (options: StatusCommandOptions) => {
      const { statusCommand } = await import("../operate/status-command.ts");
      exitWith(await statusCommand(options));
    });

  command("kill")
    .description("halt trading on a desk, or on part of it, until you resume it")
    .addOption(
      new Option(
        "--grade <grade>",
        "how far to go: allow only reducing orders, cancel all orders but exits and hedges, or also close positions",
      )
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
    .addOption(sharedOption("servedMarket"))
    .option(
      "--all-orders",
      "at an exchange, also cancel stops and other people's orders; no stop or hedge works until you resume",
    )
    .addOption(json)
    .action(async (options: KillCommandOptions) => {
      const { killCommand } = await import("../operate/kill-command.ts");
      exitWith(await killCommand(options));
    });

  command("resume")
    .description("end one kill of a desk, or of a part of it, and say what still holds")
    .addOption(
      new Option("--grade <grade>", "the kill to end (default: the halt, else the flatten, else reduceOnly)").choices(
        KILL_GRADES,
      ),
    )
    .addOption(scope)
    .addOption(of)
    .addOption(desk)
    .addOption(json)
    .action(async (options: ResumeCommandOptions) => {
      const { resumeCommand } = await import("../operate/resume-command.ts");
      exitWith(await resumeCommand(options));
    });

  command("adopt")
    .description("confirm edited code for the next start of a desk that runs with --kept-code, or of its standby")
    .argument("[files...]", "the desk's scenario or swarm, or some of its strategies' files, from any folder")
    .option("--previous", "go back to the code that the desk traded before its last change")
    .addOption(desk)
    .action(async (files: string[], options: AdoptOptions) => {
      const { adoptCommand } = await import("../operate/adopt-command.ts");
      exitWith(await adoptCommand(files, options));
    });

  command("reset-peak")
    .description("reset a running desk's drawdown peak to its current equity")
    .addOption(desk)
    .addOption(json)
    .action(async (options: StatusCommandOptions) => {
      const { resetPeakCommand } = await import("../operate/reset-peak-command.ts");
      exitWith(await resetPeakCommand(options));
    });

  command("switch")
    .description("enable or disable a strategy on a running desk, or put it in shadow mode")
    .argument("<strategy>", "the strategy's name")
    .argument("<state>", STRATEGY_STATES.join(", "))
    .addOption(desk)
    .addOption(json)
    .action(async (strategy: string, state: string, options: StatusCommandOptions) => {
      const { switchCommand } = await import("../operate/switch-command.ts");
      exitWith(await switchCommand(strategy, state, options));
    });

  command("reconcile")
    .description("check a desk's orders, positions and balances against its venues now")
    .option(
      "--accept",
      "accept unknown orders and differences at a real exchange, without counting them as profit or loss",
    )
    .addOption(desk)
    .addOption(json)
    .action(async (options: StatusCommandOptions) => {
      const { reconcileCommand } = await import("../operate/reconcile-command.ts");
      exitWith(await reconcileCommand(options));
    });

  command("give-up")
    .description(
      "write off coins that a running desk cannot sell, such as delisted ones, or that you have sold by hand",
    )
    .argument("<symbol>", "its market, such as SOLUSDT")
    .option("--price <price>", "value per coin; 0 books a total loss (required)")
    .option("--of <name>", "take the whole position of this strategy or agent off the desk, without selling it")
    .addOption(desk)
    .addOption(json)
    .action(async (symbol: string, options: GiveUpCommandOptions) => {
      const { giveUpCommand } = await import("../operate/give-up-command.ts");
      exitWith(await giveUpCommand(symbol, options));
    });

  command("retry")
    .description("reprocess a rejected market data message; status --json lists them")
    .argument("<message>", "number of the message", wholeNumber)
    .addOption(desk)
    .action(async (message: number, options: { readonly desk?: string }) => {
      const { retryCommand } = await import("../operate/retry-command.ts");
      exitWith(await retryCommand(message, options));
    });

  command("claim")
    .description("assign an unmatched fill to an agent; status --json lists them")
    .argument("<fill>", "number of the fill", wholeNumber)
    .option("--agent <name>", "agent that gets the fill; house means no agent", "house")
    .addOption(desk)
    .action(async (fill: number, options: ClaimCommandOptions) => {
      const { claimCommand } = await import("../operate/claim-command.ts");
      exitWith(await claimCommand(fill, options));
    });

  command("watch")
    .description("monitor a desk from another process, and halt it at its venues if its heartbeat stops")
    .addOption(desk)
    .option(
      "--hangs-after <duration>",
      "treat the desk as hung after this long without a heartbeat (default: 4s)",
      milliseconds,
    )
    .option(
      "--gone-after <duration>",
      "cancel the desk's orders once its process has been dead this long (default: 10s)",
      milliseconds,
    )
    .option("--ends-process", "end a hung process once its orders are canceled, so that a supervisor can restart it")
    .addOption(sharedOption("quiet"))
    .action(async (options: WatchCommandOptions) => {
      const { watchCommand } = await import("../operate/watch-command.ts");
      exitWith(await watchCommand(options));
    });
}

const LOOPBACK: Address = { host: "127.0.0.1", port: 4700 };
