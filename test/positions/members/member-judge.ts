// What each member would hold alone, and which of its stops the account's net position has room for.
import { demand } from "../judge/evidence.ts";
import { lotsOf } from "../orders/order-steps.ts";
import { sumOf } from "../orders/review.ts";
import type { AtExchange, MemberStage } from "./member-stage.ts";
import { FIRST_PRICE } from "./member-stage.ts";
import type { Entry, Member, MemberCall, MemberStep } from "./member-steps.ts";
import { MEMBERS } from "./member-steps.ts";

/** The desk takes at most so many of a member's stop prices without merging them. */
const ENTRIES_MAX = 3;

export class MemberJudge {
  /** The entries that have not left yet. */
  entries: readonly Entry[] = [];
  price = FIRST_PRICE;
  /** How often a stop that rested for a part of its lots has filled while the desk was away. */
  partsFilledAway = 0;
  /** By member: all lots that it should have bought or sold. */
  readonly #tradedLots = new Map<Member, number>();

  get netLots(): number {
    return sumOf(this.entries, ({ lots }) => lots);
  }

  get hasBothSides(): boolean {
    return this.entries.some(({ lots }) => lots > 0) && this.entries.some(({ lots }) => lots < 0);
  }

  heldLots(member: Member): number {
    return sumOf(this.#entriesOf(member), ({ lots }) => lots);
  }

  /** Whether a call has one right outcome. A shrunk case may have others. */
  allows(call: MemberCall): boolean {
    const heldLots = this.heldLots(call.member);
    if ("close" in call) return heldLots !== 0;
    if ("newStop" in call) return heldLots * (this.price - call.newStop) > 0;
    const own = this.#entriesOf(call.member);
    // An addition without exits would take along those that the position has.
    const hasOwnExits = call.stopPrice !== undefined || own.length === 0;
    return heldLots * call.lots >= 0 && own.length < ENTRIES_MAX && hasOwnExits && !leavesAt(call, this.price);
  }

  /** Goes on to what must be true once the step has settled. */
  follow(step: MemberStep, stage: MemberStage): void {
    if ("calls" in step) {
      for (const call of step.calls) this.#onCall(call);
      return;
    }
    if ("away" in step) this.#onReturn(stage);
    this.price = "away" in step ? step.away[step.away.length - 1] : step.moveTo;
    this.#close((entry) => leavesAt(entry, this.price));
  }

  /** @throws {Violation} */
  check(stage: MemberStage): void {
    const { fills, resting } = stage;
    const booked = MEMBERS.map((member) => lotsOf(Number(stage.statusOf(member)?.qty ?? 0)));
    const facts = { booked, accountLots: stage.accountLots, entries: this.entries, resting };
    demand(sumOf(booked, (lots) => lots) === stage.accountLots, "members' positions add up to the exchange's", facts);
    for (const [place, member] of MEMBERS.entries()) {
      const ownFills = fills.filter((fill) => fill.member === member);
      const tradedLots = sumOf(ownFills, ({ lots }) => Math.abs(lots));
      demand(booked[place] === this.heldLots(member), "each lot leaves at its own stop", facts);
      demand(tradedLots === (this.#tradedLots.get(member) ?? 0), "each lot leaves once", { ownFills, ...facts });
      demand(stage.seenLots(member) === booked[place], "a member sees its own position", facts);
    }
    const stops = resting.filter(({ isStop }) => isStop);
    const due = this.#dueStops();
    demand(textOf(stops) === textOf(due), "the nearest stops rest for the net position", { due, ...facts });
    demand(!this.hasBothSides || stops.length === resting.length, "only stops rest for opposite members", facts);
    for (const member of MEMBERS) this.#checkStatus(member, stage, due);
    stage.ledger?.check(MEMBERS.map((_, place) => place + 1));
  }

  #checkStatus(member: Member, stage: MemberStage, due: readonly AtExchange[]): void {
    const status = stage.statusOf(member);
    const stoppedLots = sumOf(this.#entriesOf(member), (entry) => (entry.stopPrice ? Math.abs(entry.lots) : 0));
    const restingLots = sumOf(due, (stop) => (stop.member === member ? Math.abs(stop.lots) : 0));
    const waitingLots = stoppedLots - restingLots;
    const isTrue =
      lotsOf(Number(status?.restingQty ?? 0)) === restingLots &&
      lotsOf(Number(status?.waitingQty ?? 0)) === waitingLots &&
      (status?.problem ?? "").includes("on the other side") === waitingLots > 0;
    demand(isTrue, "status says whose stop rests and whose waits", { status, restingLots, waitingLots });
  }

  #dueStops(): AtExchange[] {
    const sign = Math.sign(this.netLots);
    const nearestFirst = this.entries
      .flatMap(({ member, lots, stopPrice }) =>
        stopPrice && lots * sign > 0 ? { member, lots, price: stopPrice } : [],
      )
      .toSorted((a, b) => sign * (b.price - a.price) || a.member.localeCompare(b.member));
    const due: AtExchange[] = [];
    let leftLots = Math.abs(this.netLots);
    for (const { member, lots, price } of nearestFirst) {
      const restingLots = Math.min(leftLots, Math.abs(lots));
      if (restingLots > 0) due.push({ member, lots: -sign * restingLots, price, isStop: true });
      leftLots -= restingLots;
    }
    return due;
  }

  #onCall(call: MemberCall): void {
    const { member } = call;
    if ("close" in call) this.#close((entry) => entry.member === member);
    else if ("newStop" in call)
      this.entries = this.entries.map((entry) =>
        entry.member === member ? { ...entry, stopPrice: call.newStop } : entry,
      );
    else {
      this.entries = [...this.entries, call];
      this.#count(call);
    }
  }

  /** An exit that has filled at the exchange closes all lots that it stood for, wherever the price is now. */
  #onReturn({ lotsWhileAway, fillsWhileAway }: MemberStage): void {
    for (const [place, lots] of lotsWhileAway.slice(1).entries()) {
      const before = lotsWhileAway[place];
      const isTowardsZero = lots * before >= 0 && Math.abs(lots) <= Math.abs(before);
      demand(isTowardsZero, "while the desk is away, the account only moves towards zero", { lotsWhileAway });
    }
    for (const fill of fillsWhileAway) {
      const isMeant = ({ member, stopPrice, profitPrice }: Entry): boolean =>
        member === fill.member && fill.price === (fill.isStop ? stopPrice : profitPrice);
      const meantLots = sumOf(this.entries.filter(isMeant), ({ lots }) => Math.abs(lots));
      if (fill.isStop && Math.abs(fill.lots) < meantLots) this.partsFilledAway++;
      this.#close(isMeant);
    }
  }

  #close(leaves: (entry: Entry) => boolean): void {
    for (const entry of this.entries.filter(leaves)) this.#count(entry);
    this.entries = this.entries.filter((entry) => !leaves(entry));
  }

  #count({ member, lots }: Entry): void {
    this.#tradedLots.set(member, (this.#tradedLots.get(member) ?? 0) + Math.abs(lots));
  }

  #entriesOf(member: Member): Entry[] {
    return this.entries.filter((entry) => entry.member === member);
  }
}

function leavesAt({ lots, stopPrice = NaN, profitPrice = NaN }: Entry, price: number): boolean {
  return lots * (price - stopPrice) <= 0 || lots * (price - profitPrice) >= 0;
}

/** The lots of each member at each price, however many orders they are. */
function textOf(stops: readonly AtExchange[]): string {
  const groups = Map.groupBy(stops, ({ member, price }) => `${member} at ${price}`);
  return Array.from(groups, ([key, alike]) => `${key}: ${sumOf(alike, ({ lots }) => lots)}`)
    .toSorted()
    .join();
}
