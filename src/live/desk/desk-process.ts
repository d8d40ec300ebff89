import { dirname } from "node:path";
import { wakeUpCall } from "../../agents/guard/isolation.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { ActorFailure } from "../../kernel/actor-failure.ts";
import type { RunEnd } from "../../kernel/driver.ts";
import type { Services } from "../../kernel/outside.ts";
import { Outside } from "../../kernel/outside.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { WallDriver } from "../../kernel/wall-driver.ts";
import { journalChange } from "../../model/desk-control.ts";
import { isLasting } from "../../desk/signal/pool/kept-signals.ts";
import { RecordKind } from "../../model/record.ts";
import { structuredRecords } from "../../model/structured.ts";
import type { BusInput } from "../../desk-host/bus-input.ts";
import { watchRedundancy } from "../standby/pair/redundancy-watch.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import { exchangesOf } from "../../world/scenario/exchange-venues.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { DeskJournalFile } from "../standby/desk-journal-file.ts";
import { canKeepTail } from "../../store/desk-journal/journal-tail.ts";
import type { Timing } from "./timed-actor.ts";
import { TimedActor } from "./timed-actor.ts";
import { DESK_ISOLATION } from "../../loading/watchdog/watchdog.ts";
import type { SessionRecorderOptions } from "../../runs/tapes/session-recorder.ts";
import { SessionRecorder } from "../../runs/tapes/session-recorder.ts";
import type { OpenBusLink } from "../bus/bus-link.ts";
import { DeskBus } from "../bus/desk-bus.ts";
import { connectPeers } from "../peers/connect-peers.ts";
import type { DeskLead, DeskLine, DeskVenues } from "./desk-venues.ts";
import type { Succession, SuccessionEvents } from "../standby/succession.ts";
import { sharedFolder } from "../standby/succession.ts";
import { Relisted, StartOver } from "../standby/start-over.ts";
import { carriedOver } from "../../world/desk/earlier-desk.ts";
import { whyCodeIsOff, withGroupsOff } from "../../world/scenario/off-groups.ts";
import { DeskFolder } from "./desk-folder.ts";
import { migrateFolder } from "./migrate-folder.ts";
import { hasLostFolder, ownFolder, refuseIfDisowned } from "./folder-owner.ts";
import { endError, FINER_GRID, HANDED_OVER, LAPSED, LOSSES, OVERSLEPT, REPLACED } from "./desk-ends.ts";
import { withDesk } from "../../desk/model/block-kinds.ts";

export interface DeskProcessOptions {
  readonly scenario: Scenario;
  /** Name of the desk in the scenario. */
  readonly name: string;
  readonly venues: DeskVenues;
  readonly isPaper?: boolean | undefined;
  readonly factories: ReadonlyMap<string, AgentFactory>;
  /** Whether the desk starts without this group of agents if they cannot be made. */
  readonly mayStartWithout?: ((group: string) => boolean) | undefined;
  /** What answers the questions of the desk's agents. */
  readonly services?: Services | undefined;
  /** The file that holds what the desk must not forget. */
  readonly journal: string;
  readonly latch?: { readonly haltsEverything: boolean };
  /** Whether it trades at once, or follows the process that does until that is gone. */
  readonly role: DeskLead["role"];
  /** Whether its caller makes a new desk after a `Relisted`, and passes that error's `heldTerm` on. */
  readonly startsOver?: boolean | undefined;
  readonly heldTerm?: number | undefined;
  /** Among processes that share the journal's file, if left out. */
  readonly succession?: Succession | undefined;
  readonly onVacant?: SuccessionEvents["onVacant"];
  /** Connects it to desks on other hosts. */
  readonly bus?: OpenBusLink | undefined;
  /** Where to record the session for `tradeswarm parity`. */
  readonly tape?: Pick<SessionRecorderOptions, "folder" | "files" | "code" | "keepsAll"> | undefined;
  /** Called before the desk's first event. The clock counts the events that it handles, as its tape does. */
  readonly onDesk?: (desk: Desk, clock: { readonly events: number; readonly nowNs: Nanos }) => void;
  /** Called at the first start of a desk that an earlier release has run. */
  readonly onMigrated?: () => void;
  readonly log: (text: string) => void;
}

interface Opening {
  readonly desk: Desk;
  readonly folder: DeskFolder;
  readonly journal: DeskJournalFile;
  readonly succession: Succession;
  readonly epoch: number;
}

/** A desk in a process of its own, with sessions to the venues of a market elsewhere. */
export class DeskProcess {
  readonly standalone: StandaloneDesk;
  /** The desk's epoch, which increases with each start. */
  readonly life: number;
  readonly recorder: SessionRecorder | undefined;
  readonly succession: Succession;
  readonly bus: DeskBus | undefined;
  readonly #driver: WallDriver;
  readonly #lines: readonly DeskLine[];
  readonly #venues: DeskVenues;
  readonly #journal: DeskJournalFile;
  readonly #folder: DeskFolder;
  readonly #ended = new AbortController();
  readonly #outside: Outside;
  readonly #redundancyWatch: NodeJS.Timeout | undefined;
  readonly #startsOver: boolean;
  #refusal: string | undefined;

  private constructor(options: DeskProcessOptions, { desk, folder, journal, succession, epoch }: Opening) {
    const { venues, services = {}, tape, log } = options;
    const { originMs } = venues;
    let { scenario } = options;
    const source = desk.options.bars?.source;
    const isAtCopyOfPool = source === "candles" && exchangesOf(scenario).length === 0;
    if ((source === "trades" || isAtCopyOfPool) && scenario.recorded === undefined) {
      // A served market follows a real one, so its bars go by the real time.
      desk.agents.onBars.bars.originMs = Math.round(Date.now() - (systemClock.nowMs() - originMs));
      scenario = { ...scenario, date: new Date(desk.agents.onBars.bars.originMs).toISOString() };
    }
    this.#venues = venues;
    this.#startsOver = options.startsOver === true;
    this.succession = succession;
    this.life = epoch;
    this.#journal = journal;
    this.#folder = folder;
    const startNs = Math.max(0, Math.floor((systemClock.nowMs() - originMs) * 1e6));
    this.recorder =
      tape && new SessionRecorder(desk, { ...tape, scenario, isPaper: options.isPaper, epoch, startNs, log });
    const clock = { events: 0, nowNs: 0 };
    options.onDesk?.(desk, clock);
    desk.trailNs = () => this.#driver.clockNs - kernel.nowNs;
    const timing: Timing = {
      trailNs: desk.trailNs,
      onBegin: () => {
        clock.events++;
        clock.nowNs = kernel.nowNs;
      },
      onHandled: (spentNs) => this.recorder?.onHandled(kernel.nowNs, spentNs),
    };
    this.standalone = new StandaloneDesk(scenario, {
      desk,
      timed: (actor) => new TimedActor(actor, timing),
      journal: this.recorder?.journal,
      startNs,
      life: epoch,
    });
    const { kernel } = this.standalone;
    this.#outside = new Outside({ ...services, ...venues.services });
    desk.record.noticeListeners.add((text) => log(text));
    this.#driver = new WallDriver(kernel, { clock: systemClock, originMs, outside: this.#outside });
    this.#lines = venues.openLines({
      standalone: this.standalone,
      driver: this.#driver,
      hand: (actor, records) => this.hand(actor, records),
      // A full disk cannot renew the lease, and must not hold an exit back.
      // The lease is checked after an order was written, so any successor reads the journal later.
      mayTrade: (order) =>
        order === "exit"
          ? this.isLeader || (succession.isLeader && journal.hasTerm(epoch))
          : journal.holdsOrders && this.isLeader,
      maySend: () => !this.endIfReplaced(),
      // A venue may be the first to tell a suspended process that it has a successor.
      onRefused: (reason) => this.#endFor(succession.isLeader && !hasLostFolder(folder) ? reason : REPLACED),
      onFinerGrid: () => this.#endFor(FINER_GRID),
    });
    const host = { scenario, standalone: this.standalone, market: journal.market, driver: this.#driver, log };
    this.bus = options.bus && new DeskBus(options.bus, { ...host, maySend: () => this.isLeader });
    // A session with a served market also reaches the agents in that market.
    const carrier = this.#lines[0].peers ?? this.bus?.member;
    connectPeers(this.standalone, { carrier, driver: this.#driver, log });
    // Restore the desk from its journal first, so that it can be inspected before new events arrive.
    try {
      kernel.run(kernel.nowNs);
    } catch (error) {
      this.bus?.close();
      for (const line of this.#lines) line.end();
      throw refusalIn(error);
    }
    this.#keepSignals();
    // A standby on another host cannot read the journal's tail.
    const { aheadVenues = [] } = venues;
    if (aheadVenues.length > 0 && succession.status === undefined && canKeepTail()) this.#sendAheadAt(aheadVenues);
    this.#redundancyWatch = succession.status && watchRedundancy(succession, (input) => this.#enter(input));
  }

  /**
   * Takes the lead as soon as it is vacant, opens a session with each venue, and then the desk, in the venues' time.
   * @returns undefined where the signal came first
   * @throws {UserError} when another process trades, or a venue does not answer, or refuses
   */
  static async start(options: DeskProcessOptions, signal: AbortSignal): Promise<DeskProcess | undefined> {
    const { scenario, name, venues, role, succession = sharedFolder(role), log } = options;
    const folder = new DeskFolder(dirname(options.journal));
    let process: DeskProcess | undefined;
    const lost = new AbortController();
    const lose = (reason: string): void => {
      lost.abort(reason);
      if (process !== undefined) process.#endFor(reason);
    };
    const notify = (record: Int32Array): void => {
      if (process !== undefined) process.#notify(record);
    };
    const journal = await DeskJournalFile.open({
      path: options.journal,
      desk: name,
      heldTerm: options.heldTerm,
      onDurable: (entry) => succession.onDurable(entry),
      onTrouble: (message) => {
        log(message === undefined ? "the journal can be written again" : `the journal cannot be written: ${message}`);
        if (message === undefined) return;
        // A standby on another host has a disk of its own.
        if (succession.status?.standby === null) lose(HANDED_OVER);
        else notify(journalChange("failing"));
      },
      onFenced: () => lose(REPLACED),
      onTailFailed: (message) => {
        log(`${message}; from now on every order waits for the disk`);
        if (process !== undefined) process.#sendAheadAt([]);
      },
    });
    const isolation = {
      ...DESK_ISOLATION,
      clock: systemClock,
      onFailedIdle: (agent: string) => notify(wakeUpCall(agent)),
    };
    try {
      venues.checkJournal?.(options.journal, journal.market);
      const unmade: Record<string, string> = {};
      const onUnmade = (group: string, error: UserError): string | undefined => {
        if (options.mayStartWithout?.(group) !== true) return undefined;
        unmade[group] = whyCodeIsOff(error);
        return unmade[group];
      };
      const parts = { ...options, journal, folder: folder.path, isolation, onUnmade, openVenue: venues.openVenue };
      let desk = prepareDesk(scenario, parts);
      const { opened } = journal;
      const relisting = opened && venues.relistingFor?.(desk, opened);
      const { memory } = relisting?.from ?? desk;
      refuseIfDisowned(folder);
      if (role === "standby" && options.heldTerm === undefined) log(`${name} follows`);
      const epoch = await succession.awaitLead(journal, memory, {
        signal,
        onVacant: options.onVacant,
        onSafe: (entry) => notify(journalChange(entry)),
        onLost: (loss) => lose(LOSSES[loss]),
        onAlone: () => notify(journalChange("failing")),
      });
      if (epoch === undefined) return undefined;
      if (journal.hasTerm(epoch)) ownFolder(folder);
      const market = await venues.connect(
        { epoch, market: journal.market, role },
        AbortSignal.any([signal, lost.signal]),
      );
      if (lost.signal.aborted) throw endError(String(lost.signal.reason));
      if (market === undefined) return undefined;
      if (migrateFolder(folder, log)) options.onMigrated?.();
      if (journal.bind(market)) {
        if (desk.memory.lastNs > -Infinity)
          throw new StartOver(
            "the market has begun anew, and what the standby knows is of the old one: start it again",
          );
        // Agents that left the desk in the old market never existed in this one.
        desk = prepareDesk(scenario, parts);
      }
      if (relisting !== undefined) {
        for (const entry of journal.earlier) memory.follow(entry);
        journal.restate(carriedOver({ ...relisting, to: desk, log }), memory.lastNs);
      }
      // The tape's scenario says which groups were off.
      process = new DeskProcess(
        { ...options, scenario: withGroupsOff(scenario, unmade) },
        { desk, folder, journal, succession, epoch },
      );
      // Scripts wait for the first line.
      log(`${name} trades, epoch ${epoch}`);
      if (options.latch?.haltsEverything === true)
        log(`but ${name} is halted: no entry leaves until ${withDesk("tradeswarm resume", folder.path)}`);
      return process;
    } finally {
      if (process === undefined) {
        venues.disconnect?.();
        await journal.close();
        await succession.resign?.();
      }
    }
  }

  /** Time in the venues' run. */
  get nowNs(): Nanos {
    return this.#driver.clockNs;
  }

  /** Identifies the run of the market. */
  get market(): string {
    return this.#journal.market;
  }

  /** Whether no other process can have taken over. */
  get isLeader(): boolean {
    return this.#journal.isLeader && this.succession.isLeader;
  }

  get sessions(): readonly { readonly venue: string; readonly isUp: boolean }[] {
    return this.#lines.map((line, venue) => ({ venue: this.standalone.venues[venue].name, isUp: line.isUp }));
  }

  /** Ends the desk if another process has its folder or its journal. @returns whether one has */
  endIfReplaced(): boolean {
    const isReplaced =
      this.#refusal === REPLACED || hasLostFolder(this.#folder) || this.#journal.hasTermAfter(this.life);
    if (isReplaced) this.#endFor(REPLACED);
    return isReplaced;
  }

  /** Hands a message to an actor of the desk's run, from outside. */
  hand(actor: number, records: Int32Array): void {
    if (this.#driver.hand(actor, records) === undefined)
      throw new UserError("the desk cannot keep up with what it is told", { exitCode: ExitCode.failed });
  }

  /**
   * Trades until the scenario's end, the signal, or until a venue will not have the desk any more.
   * @throws {UserError} in that case
   */
  async run(signal: AbortSignal): Promise<RunEnd> {
    try {
      const end = await this.#driver.run({
        signal: AbortSignal.any([signal, this.#ended.signal]),
        untilNs: this.#venues.endNs,
      });
      if (this.#refusal !== undefined) throw endError(this.#refusal);
      return end;
    } catch (error) {
      if (error instanceof Relisted && this.#holdsLead) error.heldTerm = this.life;
      throw refusalIn(error);
    } finally {
      await this.#cancelLast();
      await this.close();
    }
  }

  /** Gives up sessions and lead. A desk that is started and never run must be closed, or it would block its standby. */
  async close(): Promise<void> {
    clearInterval(this.#redundancyWatch);
    this.#outside.close();
    this.bus?.close();
    this.recorder?.close();
    for (const line of this.#lines) line.end();
    // A journal on a disk that hangs may never close.
    if (this.#refusal === HANDED_OVER) await this.succession.resign?.();
    await this.#journal.close({ holdsLead: this.#holdsLead });
    await this.succession.resign?.();
  }

  /**
   * Whether the process is about to make its desk anew. A standby in its folder that took over meanwhile would have the old
   * grid too, and would end the leader's command by taking the folder.
   */
  get #holdsLead(): boolean {
    return this.#refusal === FINER_GRID && this.#startsOver;
  }

  /** A successor looks after the orders; otherwise nobody would. */
  async #cancelLast(): Promise<void> {
    if ([REPLACED, OVERSLEPT, HANDED_OVER].includes(this.#refusal ?? "")) return;
    if (this.standalone.desk.path.execution.orders.working.length === 0) return;
    if (this.#refusal === LAPSED) for (const line of this.#lines) line.cancelAll?.();
    await this.#venues.cancelLast?.();
  }

  /** A desk without a bus journals nothing about signals until it has one that lasts. */
  #keepSignals(): void {
    const { pool } = this.standalone.desk.signals;
    const start = (): void => void this.#enter({ kind: "keepSignals", epoch: this.life });
    if (this.bus !== undefined || [...pool.latest()].some(isLasting)) start();
    else
      pool.onKept = (signal) => {
        if (!isLasting(signal)) return;
        pool.onKept = undefined;
        // An input enters between two events.
        queueMicrotask(start);
      };
  }

  #sendAheadAt(venues: readonly number[]): void {
    this.#enter({ kind: "sendAhead", epoch: this.life, venues });
  }

  #enter(input: BusInput): boolean {
    return this.#driver.hand(this.standalone.actor, structuredRecords(RecordKind.busInput, input)) !== undefined;
  }

  #notify(record: Int32Array): void {
    if (!this.#ended.signal.aborted) this.hand(this.standalone.actor, record);
  }

  #endFor(reason: string): void {
    this.#refusal ??= reason;
    this.#ended.abort();
  }
}

/** That a desk may not go on from its journal is for a person to mend, and no failure of the desk. */
function refusalIn(error: unknown): unknown {
  return error instanceof ActorFailure && error.cause instanceof UserError ? error.cause : error;
}
