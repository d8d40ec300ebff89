import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { DeskProcess } from "../../live/desk/desk-process.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import type { Address } from "../../live/session/open-session.ts";
import type { World } from "../../world/world.ts";
import { SpawnedDesk } from "./spawned-desk.ts";
import { worldFaults } from "./world-faults.ts";
import { ServedVenues } from "../../live/desk/served-venues.ts";
import { askDesk, BUSY_DESK, DESK, ObservedMarket, until } from "./observed-market.ts";

/**
 * How an epoch of a desk ends. One that is stopped in the middle of a commit keeps its journal locked, and its
 * successor ends it. One that is stopped at any other moment stays so, or is woken up when another one has its place.
 */
export type DeskEnd = "killed" | "stoppedInCommit" | "stopped" | "woken";

/** Only a leader prints this. "trades" alone would match the program's name in a standby's output. */
const LEADS = "trades, epoch";

/** The successor: a standby, or a new process that starts from disk. */
export type Successor = "standby" | "restart";

/**
 * A market by the clock in this process, and a desk in others, which are killed and stopped in the middle of their
 * work.
 */
export class DeskUnderFire implements AsyncDisposable {
  readonly world: World;
  /** Orders of the desk that reached the venue, by the number that it gives them: how often each came. */
  readonly submitted: ReadonlyMap<number, number>;
  /** The market's address for the next epoch; a test may change it. */
  address: Address;
  readonly #folder = mkdtempSync(join(tmpdir(), "desk-under-fire-"));
  readonly #market: ObservedMarket;
  /** The one that trades, and those that follow it. */
  #processes: readonly SpawnedDesk[] = [];
  /** Processes that were stopped, and never woken up. */
  readonly #asleep: SpawnedDesk[] = [];
  /** When the first order of the present leader's was at the venue. */
  #firstOrderMs: number | undefined;

  private constructor(market: ObservedMarket) {
    this.#market = market;
    this.world = market.world;
    this.submitted = market.submitted;
    this.address = market.server.address;
    writeFileSync(join(this.#folder, "market.yaml"), BUSY_DESK);
    market.onOrder = () => {
      // The predecessor's orders may still be in flight.
      if (this.#processes.some(({ output }) => output.includes(LEADS))) this.#firstOrderMs ??= performance.now();
    };
  }

  static async open(): Promise<DeskUnderFire> {
    return new DeskUnderFire(await ObservedMarket.open({ text: BUSY_DESK }));
  }

  /**
   * Lets a desk trade for a while and ends that epoch.
   * @returns how long it took until the successor's first order was at the venue
   */
  async endAfter(delayMs: number, end: DeskEnd, successor: Successor): Promise<number> {
    const leader = await this.#traded(successor);
    await sleep(delayMs);
    if (end !== "killed") await leader.stop(end === "stoppedInCommit" ? "commit" : "idle");
    this.#processes = this.#processes.filter((spawned) => spawned !== leader);
    if (successor === "restart") for (const standby of this.#processes) standby.kill();
    this.#firstOrderMs = undefined;
    const endedMs = performance.now();
    if (end === "killed") leader.kill();
    if (successor === "restart") this.#processes = [this.#spawn("leader")];
    await until(() => this.#firstOrderMs !== undefined);
    const tookMs = (this.#firstOrderMs ?? 0) - endedMs;
    if (end === "stopped") this.#asleep.push(leader);
    else await checkEnd(leader, end);
    return tookMs;
  }

  /** Waits until the venue has so many more orders of a desk that trades. */
  async trade(orders: number): Promise<void> {
    await this.#traded("restart");
    await this.#market.receive(orders);
  }

  /** The leader's status. */
  status(): Promise<DeskStatus> {
    return askDesk(new DeskFolder(this.#folder));
  }

  /**
   * Has the desk that trades cancel everything and compare its account once more.
   * @returns what it says of itself then that is not as the venue has it
   */
  settle(): Promise<readonly string[]> {
    return this.#market.settle(new DeskFolder(this.#folder));
  }

  /**
   * The desk's last epoch, in this process: it cancels everything, compares its account once more, and is inspected.
   * @returns what is wrong, by the venue's own records
   */
  async finish(): Promise<readonly string[]> {
    this.#killAll();
    const stop = new AbortController();
    const process = await DeskProcess.start(
      {
        scenario: this.#market.scenario,
        name: DESK,
        factories: new Map(),
        venues: new ServedVenues(this.#market.scenario, {
          desk: DESK,
          address: this.address,
          key: this.#market.server.keyOf(DESK),
          log: () => undefined,
        }),
        journal: join(this.#folder, "journal.db"),
        role: "leader",
        log: () => undefined,
      },
      stop.signal,
    );
    if (process === undefined) throw new Error("it was not stopped");
    const ended = process.run(stop.signal);
    const { desk, actor } = process.standalone;
    await until(() => desk.record.reconciliations > 0);
    const scope = desk.path.risk.desk.scopes.find("portfolio", "portfolio")?.number ?? -1;
    process.hand(actor, deskOperation(DeskAction.engageKill, { scope, grade: KILL_GRADES.indexOf("halt") }));
    await until(() => desk.kill.engaged.length > 0 && desk.path.execution.orders.working.length === 0);
    // Fills that raced the last cancels arrive by the next reconciliation.
    const { reconciliations } = desk.record;
    process.hand(actor, deskOperation(DeskAction.reconcile));
    await until(() => desk.record.reconciliations > reconciliations);
    const faults = worldFaults(this.world, desk, this.submitted);
    stop.abort();
    await ended;
    return faults;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#killAll();
    await this.#market.close();
    rmSync(this.#folder, { recursive: true });
  }

  /** @returns the process that leads, as soon as an order of it was at the venue and its successors are there */
  async #traded(successor: Successor): Promise<SpawnedDesk> {
    if (this.#processes.length === 0) this.#processes = [this.#spawn("leader")];
    await until(() => this.#processes.some((spawned) => spawned.hasPrinted(LEADS)));
    // Two start in the time of one on two cores, and are each other's rivals.
    if (successor === "standby" && this.#processes.length === 1)
      this.#processes = [...this.#processes, this.#spawn("standby"), this.#spawn("standby")];
    await until(() => this.#processes.every((spawned) => spawned.hasPrinted(LEADS) || spawned.hasPrinted("follows")));
    await until(() => this.#firstOrderMs !== undefined);
    const [leader] = this.#processes.filter(({ output }) => output.includes(LEADS));
    return leader;
  }

  #spawn(role: "leader" | "standby"): SpawnedDesk {
    const [folder, key] = [this.#folder, this.#market.server.keyOf(DESK)];
    return new SpawnedDesk({ folder, desk: DESK, key, address: this.address, role });
  }

  #killAll(): void {
    for (const spawned of [...this.#processes, ...this.#asleep]) spawned.kill();
  }
}

/** @throws {Error} where a process that has a successor did not end as it should */
async function checkEnd(spawned: SpawnedDesk, by: Exclude<DeskEnd, "stopped">): Promise<void> {
  if (by === "woken") spawned.wake();
  const end = await spawned.end();
  const isRight = by === "woken" ? end === 1 && spawned.output.includes("another process has") : end === "SIGKILL";
  if (!isRight) throw new Error(`a desk that was ${by} ended with ${end}: ${spawned.output}`);
}
