// A desk whose orders leave ahead of the disk, in simulated time, on a machine that can fail after any write.
import type { DeskJournal } from "../../src/desk/journal/desk-journal.ts";
import { parseClientOrderId } from "../../src/desk/execution/client-order-id.ts";
import { RecordKind } from "../../src/model/record.ts";
import { Side } from "../../src/model/side.ts";
import { structuredRecords } from "../../src/model/structured.ts";
import { SimulatedJournal } from "../../src/testing/desk/simulated-journal.ts";
import type { UnattendedDesk } from "../../src/testing/desk/unattended-desk.ts";

/** A `kill` leaves the tail, and a `powerCut` takes it. `blind` is a planted fault: the tail is empty, and trusted. */
export type End = "kill" | "powerCut" | "blind";

const ARRIVAL_SECONDS = 15;

export class FailingMachine extends SimulatedJournal {
  end: End = "kill";
  /** The share of the unsynced entries that a power cut leaves. */
  luck = 0;
  /** The process ends when it is about to write one entry more than this. */
  writesMax = Infinity;
  isDead = false;
  /** The ids of the orders that have left before the disk had them, and how many moves and cancels have. */
  readonly sentAhead: string[] = [];
  changesAhead = 0;
  /** The ids of the orders that only the exchange knew at a start. */
  readonly found: string[] = [];
  #tail = 0;
  #rig!: UnattendedDesk;

  constructor() {
    super(() => undefined, []);
  }

  /** Call it before the rig's first start. */
  runs(rig: UnattendedDesk, venues = [0]): void {
    const { onPrepared, onStart } = rig;
    this.#rig = rig;
    rig.onPrepared = (desk) => {
      onPrepared?.(desk);
      for (const { port } of desk.venues) this.#watch(port);
    };
    rig.onStart = (epoch) => {
      onStart?.(epoch);
      rig.hand(structuredRecords(RecordKind.busInput, { kind: "sendAhead", epoch, venues }));
      // As the line does, it reads no account before it has asked for the lost orders.
      for (const [venue, faults] of rig.faultsAt.entries())
        faults.isAccountDown = faults.isStreamDown = this.#sought(venue).length > 0;
    };
  }

  override open(): DeskJournal {
    const journal = super.open();
    const write = journal.write.bind(journal);
    journal.write = (entry, atNs) => {
      if (this.writes >= this.writesMax) this.isDead = this.#rig.faults.isDiskFull = true;
      return this.isDead ? this.entries.length + 1 : write(entry, atNs);
    };
    journal.writeAhead = () => void (this.#tail = this.isDead ? this.#tail : this.entries.length);
    return journal;
  }

  override lose(): void {
    if (this.end === "kill") this.durable = Math.max(this.durable, this.#tail);
    super.lose(this.end === "powerCut" ? this.luck : 0);
    const last = this.entries.findLast(({ entry }) => entry.kind.startsWith("ahead"));
    // A tail counts only for the epoch that has written it, so a kill does not clear the doubt of a power cut.
    const hasTail = this.end !== "powerCut" && last?.entry.kind === "aheadGranted" && this.#isOfThisBoot(last);
    if (hasTail)
      this.durable = this.entries.push({ entry: { kind: "aheadEnded", isWhole: true }, atNs: this.#rig.nowNs });
    if (this.end === "powerCut") this.#bootEntry = this.entries.length;
    Object.assign(this, { isDead: false, writesMax: Infinity });
    this.#tail = 0;
  }

  #bootEntry = 0;

  #isOfThisBoot(entry: (typeof this.entries)[number]): boolean {
    return this.entries.lastIndexOf(entry) >= this.#bootEntry;
  }

  /** Starts the desk again, and does what its lines do after a power cut. */
  restart(): void {
    const rig = this.#rig;
    rig.start();
    for (const venue of rig.faultsAt.keys()) {
      const sought = this.#sought(venue);
      if (sought.length === 0) continue;
      rig.run(ARRIVAL_SECONDS);
      const orders = sought.flatMap(({ market, clientOrderId }) => {
        const order = rig.accounts[market].orders.get(clientOrderId);
        if (order === undefined) return [];
        const { side, limitTicks: priceTicks, qtyLots, filledLots } = order;
        return { market, clientOrderId, side, priceTicks, qtyLots, filledLots };
      });
      this.found.push(...orders.map(({ clientOrderId }) => clientOrderId));
      rig.hand(structuredRecords(RecordKind.structured, { kind: "lostOrdersFound", orders }), venue);
      rig.faultsAt[venue].isAccountDown = false;
      rig.stream("up", venue);
    }
    rig.run(5);
  }

  /** What is wrong by the exchanges' own records, and by who really sent each order. */
  flaws(): string[] {
    const { accounts, sent, desk } = this.#rig;
    const flaws: string[] = [];
    const placed = new Map(
      this.entries.flatMap(({ entry }) => (entry.kind === "orderPlaced" ? [[entry.plan.number, entry.plan]] : [])),
    );
    for (const [market, { orders, fills, repeated, rules }] of accounts.entries()) {
      flaws.push(...repeated.map((id) => `${id} was sent twice`));
      for (const { clientOrderId: id, isOpen } of orders.values()) {
        const plan = placed.get(parseClientOrderId(desk.name, id)?.order ?? 0);
        if (plan?.agent !== sent.get(id)?.agent || plan?.market !== market) flaws.push(`${id} is forgotten`);
        if (isOpen && this.found.includes(id)) flaws.push(`${id} was left resting`);
      }
      for (const [agent, { positions }] of desk.path.portfolio.subAccounts.entries()) {
        const own = fills.filter(({ clientOrderId }) => sent.get(clientOrderId)?.agent === agent);
        const lots = own.reduce((sum, { side, qtyLots }) => sum + (side === Side.buy ? qtyLots : 0 - qtyLots), 0);
        if (rules.kind === "contract" && positions[market].lots !== lots)
          flaws.push(`agent ${agent} has ${positions[market].lots} lots in market ${market}, and has traded ${lots}`);
      }
    }
    if (desk.path.risk.desk.health.some(({ isReconciled }) => !isReconciled)) flaws.push("entries are blocked");
    if (this.#rig.standbyHash() !== desk.memory.hash()) flaws.push("a standby has another state");
    return flaws;
  }

  #sought(venue: number) {
    return this.#rig.desk.path.accounts.lostOrders.soughtAt(venue);
  }

  /** A process that has ended sends nothing more. */
  #watch(port: UnattendedDesk["desk"]["venues"][number]["port"]): void {
    const isUnsynced = (kind: string): boolean =>
      this.entries.slice(this.durable).some(({ entry }) => entry.kind === kind);
    for (const name of ["submit", "cancel", "replace", "query", "cancelAll"] as const) {
      const send = port[name]?.bind(port) as (...parts: unknown[]) => void;
      port[name] = (...parts: unknown[]) => {
        if (this.isDead) return;
        if (name === "submit") this.#onSubmit((parts[0] as { clientOrderId: string }).clientOrderId);
        else if (isUnsynced(`${name}Wanted`)) this.changesAhead++;
        send(...parts);
      };
    }
  }

  #onSubmit(clientOrderId: string): void {
    const number = parseClientOrderId(this.#rig.desk.name, clientOrderId)?.order;
    const at = this.entries.findLastIndex(({ entry }) => entry.kind === "orderPlaced" && entry.plan.number === number);
    if (at >= this.durable) this.sentAhead.push(clientOrderId);
  }
}
