import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { CommandWord } from "../../model/command.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";
import { RecordKind } from "../../model/record.ts";
import type { ControlRequest } from "../../server/control/control-requests.ts";
import { requestDesk } from "../../server/control/control-socket.ts";
import { DeskFolder } from "../../server/desk/desk-folder.ts";
import { DeskProcess } from "../../server/desk/desk-process.ts";
import type { DeskStatus } from "../../server/desk/desk-status.ts";
import { MarketServer } from "../../server/market/market-server.ts";
import type { Address } from "../../server/session/open-session.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { World } from "../../world/world.ts";
import { scenarioText } from "../scenario-text.ts";
import { SpawnedDesk } from "./spawned-desk.ts";
import { statusFaults, worldFaults } from "./world-faults.ts";
import { ServedVenues } from "../../server/desk/served-venues.ts";

const DESK = "alpha";
/** However busy the machine is, by then something has happened or never will. */
const PATIENCE_MS = 60_000;
const LOOK_MS = 2;

const hasty = (name: string, desk: string): string =>
  `{ kind: value, name: ${name}, count: 4, ${desk} parameters: { meanInterval: 40ms, aggression: 0.4, typicalLots: 10 } }`;

/**
 * How an epoch of a desk ends. One that is stopped in the middle of a commit keeps its journal locked, and its
 * successor ends it. One that is stopped at any other moment stays so, or is woken up when another one has its place.
 */
export type DeskEnd = "killed" | "stoppedInCommit" | "stopped" | "woken";

/** The successor: a standby, or a new process that starts from disk. */
export type Successor = "standby" | "restart";

/**
 * A market by the clock in this process, and a desk in others, which are killed and stopped in the middle of their
 * work.
 */
export class DeskUnderFire implements AsyncDisposable {
  readonly world: World;
  /** Orders of the desk that reached the venue, by the number that it gives them: how often each came. */
  readonly submitted = new Map<number, number>();
  /** The market's address for the next epoch; a test may change it. */
  address: Address;
  readonly #scenario: Scenario;
  readonly #folder = mkdtempSync(join(tmpdir(), "desk-under-fire-"));
  readonly #server: MarketServer;
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;
  /** The one that trades, and those that follow it. */
  #processes: readonly SpawnedDesk[] = [];
  /** Processes that were stopped, and never woken up. */
  readonly #asleep: SpawnedDesk[] = [];
  /** When the first order of the present leader's was at the venue. */
  #firstOrderMs: number | undefined;

  private constructor(server: MarketServer) {
    this.#server = server;
    this.address = server.address;
    const text = scenarioText({
      duration: "1d",
      network: "{ kind: uniform, low: 10us, high: 1ms }",
      population: [hasty("other", ""), hasty("own", `desk: ${DESK},`)],
      desks: [`{ name: ${DESK}, cash: { USD: 100000000 }, credit: { USD: 100000000, ACME: 1000000 } }`],
    });
    writeFileSync(join(this.#folder, "market.yaml"), text);
    this.#scenario = parseScenario(text, "market.yaml");
    const desks = this.#scenario.desks.map((desk) => ({ ...desk, remote: true }));
    const journal = {
      ...discardingJournal,
      command: (_: number, words: Int32Array, at: number) => this.#see(words, at),
    };
    this.world = new World({ ...this.#scenario, desks }, { journal, factories: new Map() });
    this.#ended = server.drive(this.world).run({ signal: this.#stop.signal });
  }

  static async open(): Promise<DeskUnderFire> {
    return new DeskUnderFire(await MarketServer.listen({ host: "127.0.0.1", port: 0, secret: "a secret" }));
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
    const wanted = this.submitted.size + orders;
    await until(() => this.submitted.size >= wanted);
  }

  /** The leader's status. */
  status(): Promise<DeskStatus> {
    return this.#ask({ ask: "status" });
  }

  /**
   * Has the desk that trades cancel everything and compare its account once more.
   * @returns what it says of itself then that is not as the venue has it
   */
  async settle(): Promise<readonly string[]> {
    const whole = { scope: "portfolio", name: "portfolio" } as const;
    await this.#ask({ ask: "kill", ...whole, grade: "halt", by: "the test" });
    await this.#statusWhere(({ kills, orders }) => kills.length > 0 && orders.working === 0);
    const { reconciliations } = await this.#ask({ ask: "reconcile" });
    const status = await this.#statusWhere((now) => now.reconciliations > reconciliations);
    return statusFaults(this.world, status);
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
        scenario: this.#scenario,
        name: DESK,
        factories: new Map(),
        venues: new ServedVenues(this.#scenario, {
          desk: DESK,
          address: this.address,
          key: this.#server.keyOf(DESK),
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
    this.#stop.abort();
    await this.#ended;
    this.#server.close();
    rmSync(this.#folder, { recursive: true });
  }

  /** @returns the process that leads, as soon as an order of it was at the venue and its successors are there */
  async #traded(successor: Successor): Promise<SpawnedDesk> {
    if (this.#processes.length === 0) this.#processes = [this.#spawn("leader")];
    await until(() => this.#processes.some((spawned) => spawned.hasPrinted("trades")));
    // Two start in the time of one on two cores, and are each other's rivals.
    if (successor === "standby" && this.#processes.length === 1)
      this.#processes = [...this.#processes, this.#spawn("standby"), this.#spawn("standby")];
    await until(() =>
      this.#processes.every((spawned) => spawned.hasPrinted("trades") || spawned.hasPrinted("follows")),
    );
    await until(() => this.#firstOrderMs !== undefined);
    const [leader] = this.#processes.filter(({ output }) => output.includes("trades"));
    return leader;
  }

  #see(words: Int32Array, at: number): void {
    if (words[at] !== RecordKind.submitOrder || words[at + CommandWord.owner] !== this.world.sessions[0].account)
      return;
    const orderId = words[at + CommandWord.orderId];
    this.submitted.set(orderId, (this.submitted.get(orderId) ?? 0) + 1);
    // The predecessor's orders may still be in flight.
    if (this.#firstOrderMs === undefined && this.#processes.some(({ output }) => output.includes("trades")))
      this.#firstOrderMs = performance.now();
  }

  async #ask(request: ControlRequest): Promise<DeskStatus> {
    const answer = await requestDesk(new DeskFolder(this.#folder), request, { patienceMs: PATIENCE_MS });
    if (typeof answer === "string" || "problem" in answer) throw new Error(`no answer: ${JSON.stringify(answer)}`);
    return answer.status;
  }

  async #statusWhere(isRight: (status: DeskStatus) => boolean): Promise<DeskStatus> {
    for (;;) {
      const status = await this.status();
      if (isRight(status)) return status;
      await sleep(LOOK_MS);
    }
  }

  #spawn(role: "leader" | "standby"): SpawnedDesk {
    const [folder, key] = [this.#folder, this.#server.keyOf(DESK)];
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

async function until(isTrue: () => boolean): Promise<void> {
  const endMs = performance.now() + PATIENCE_MS;
  while (!isTrue()) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${String(isTrue)}`);
    await sleep(LOOK_MS);
  }
}
