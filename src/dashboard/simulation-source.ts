import { assert } from "../core/assert.ts";
import { UserError } from "../core/errors.ts";
import type { Driver } from "../kernel/driver.ts";
import type { VirtualDriver } from "../kernel/virtual-driver.ts";
import { DashboardFeed } from "../runs/dashboard/feed.ts";
import type { RunResult, Update } from "../runs/dashboard/protocol.ts";
import type { RunStatus } from "../runs/dashboard/state.ts";
import { type FaultCommand, FaultCommands } from "../world/fault-commands.ts";
import type { OperatorJournal } from "../runs/journal-recorder.ts";
import type { World } from "../world/world.ts";
import { planDeskCommand } from "./desk-commands.ts";
import { RunArchive } from "./run-archive.ts";
import { storedResult } from "./run-result.ts";
import type { Action, ControlCommand, DashboardSource } from "./source.ts";
import { SteeredDriver } from "./steered-driver.ts";

/** A simulation that is being recorded. Kills and faults enter it as inputs, so its journal replays them. */
export class SimulationSource implements DashboardSource {
  archive: RunArchive | undefined;
  readonly #world: World;
  readonly #journal: OperatorJournal;
  readonly #feed: DashboardFeed;
  #faults: FaultCommands | undefined;
  #driver: SteeredDriver | undefined;
  readonly #hasTour: boolean;
  #folder = "";
  #result: RunResult | undefined;

  constructor(world: World, journal: OperatorJournal, { hasTour = false }: { readonly hasTour?: boolean } = {}) {
    this.#hasTour = hasTour;
    this.#world = world;
    this.#journal = journal;
    this.#feed = new DashboardFeed(world);
  }

  /** @returns the driver with which the run must be flown */
  drive(
    driver: VirtualDriver,
    run: { folder: string; runs: string; pace: number | undefined; headStartNs?: number },
  ): Driver {
    const steered = new SteeredDriver(driver, run.pace ?? Infinity, run.headStartNs);
    this.#driver = steered;
    this.#folder = run.folder;
    this.archive = new RunArchive(run, (purpose) => {
      if (steered.phase !== "ended") {
        // A fork goes no further than the journal's last entry, so the present gets one.
        if (purpose === "fork") this.#noteSteering(steered);
        this.#journal.flush();
      }
      return { event: this.events, timeNs: this.#world.kernel.nowNs };
    });
    return steered;
  }

  get events(): number {
    return this.#world.kernel.events;
  }

  get checkpoints(): DashboardSource["checkpoints"] {
    return this.#feed.checkpoints;
  }

  get trades(): DashboardSource["trades"] {
    return this.#feed.trades;
  }

  get charts(): DashboardSource["charts"] {
    return this.#feed.charts;
  }

  get status(): DashboardSource["status"] {
    const { phase, pace } = this.#driver ?? ({ phase: "loading", pace: Infinity } as const);
    const { desks, network, failures } = this.#world;
    const can: RunStatus["can"][number][] = ["seek", "fork", phase === "ended" ? "report" : "pace"];
    // The run writes its results a moment after it has ended.
    if (phase === "ended") this.#result ??= storedResult(this.#folder);
    if (this.#result !== undefined) can.push("summary");
    if (phase !== "ended" && desks.length > 0) can.push("kill", "limit");
    if (phase !== "ended" && network !== undefined) can.push("fault");
    return {
      phase,
      folder: this.#folder,
      pace: pace === Infinity ? null : pace,
      can: phase === "loading" ? [] : can,
      ...(this.#hasTour && phase !== "ended" && { hasTour: true }),
      problems: failures.setAside.slice(0, 3).map(({ failure }) => failure.message),
    };
  }

  result(): Promise<RunResult | undefined> {
    return Promise.resolve(this.#result);
  }

  update(status: RunStatus, after?: number): Update {
    return this.#feed.update(status, after);
  }

  prepare(command: ControlCommand): Action {
    const steered = this.#driver;
    assert(steered !== undefined, "a run offers no command before it has a driver");
    const { scenario, kernel, desks } = this.#world;
    const steer = (change: Parameters<SteeredDriver["steer"]>[0]): Action => ({
      perform: () => {
        steered.steer(change);
        this.#noteSteering(steered);
      },
    });
    switch (command.kind) {
      case "pause":
        return steer({ phase: "paused" });
      case "play":
        return steer({ phase: "running" });
      case "pace":
        return steer({ pace: command.pace ?? Infinity });
      case "fault": {
        const { atNs, begin } = readFault((this.#faults ??= new FaultCommands(scenario)), command.fault);
        if (atNs !== undefined) throw new UserError("fault: expected no time, since it begins at once");
        return { perform: () => steered.enter((driver) => driver.direct(driver.entryNs, begin(driver.entryNs))) };
      }
      default: {
        const { operation, isDone } = planDeskCommand(desks, command);
        return {
          perform: () => steered.enter((driver) => void driver.hand(kernel.find(command.desk), operation)),
          isDone,
        };
      }
    }
  }

  #noteSteering({ phase }: SteeredDriver): void {
    this.#journal.steer(this.#world.kernel.nowNs, { steer: { isPaused: phase === "paused", pace: this.status.pace } });
  }
}

/** The page says itself that the fault has failed. A path such as `who[0]` names nothing that was typed, and is left out. */
function readFault(faults: FaultCommands, text: string): FaultCommand {
  try {
    return faults.read(text);
  } catch (error) {
    if (!(error instanceof UserError) || error.problems.length === 0) throw error;
    const reasons = error.problems.map(({ path, message }) => (/^\w+$/.test(path) ? `${path}: ${message}` : message));
    throw new UserError(reasons.join("; "));
  }
}
