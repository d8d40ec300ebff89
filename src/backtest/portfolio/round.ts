// Copies of a strategy in another process get a close in a round: each takes its bar and waits, and then each decides in
// its turn. So one request can tell the process of all. What a copy sees does not depend on the decisions of the earlier
// ones, since their orders trade only later. Whatever else could come between two turns ends the round early.
import type { BarHost } from "../host/bar-host.ts";
import type { Holding } from "./holding.ts";

/** After some calls the rest of a round is sent anew, and a wide one does not fit the processor's cache. */
const TURNS_MAX = 64;

export class Round {
  readonly #isDelayed: boolean;
  readonly #waiting: Holding[] = [];
  #isPlaying = false;

  constructor(isDelayed: boolean) {
    this.#isDelayed = isDelayed;
  }

  /** Hands the copies their bars that have ended by this time. They decide in the order of the holdings. */
  close(holdings: readonly Holding[], endMs: number): void {
    for (const each of holdings) {
      const { host } = each.sleeve;
      const isDue = each.closeMs === Infinity && each.loop.barEndMs <= endMs;
      if (isDue && canWait(host)) {
        this.#join(each, endMs);
      } else if (isDue || each.completesBars) {
        this.play();
        if (isDue) each.loop.closeIfDue(endMs);
        if (each.completesBars) host.closeTogether();
      }
    }
    this.play();
  }

  /** Lets those that wait decide. */
  play(): void {
    if (this.#isPlaying) return;
    this.#isPlaying = true;
    for (const each of this.#waiting) {
      each.beforeTurn = undefined;
      each.sleeve.host.takeTurn();
    }
    this.#waiting.length = 0;
    this.#isPlaying = false;
  }

  #join(holding: Holding, endMs: number): void {
    const { loop, lane } = holding;
    const { host, desk } = holding.sleeve;
    const { agent } = host;
    if (lane.lots !== 0)
      holding.beforeTurn = agent.holding(desk.market, this.#isDelayed ? undefined : loop.barDueBy(endMs));
    if (agent.strategy !== undefined) agent.strategy.waitsForTurn = true;
    loop.closeIfDue(endMs);
    this.#waiting.push(holding);
    if (this.#waiting.length === TURNS_MAX || mayHearMore(host)) this.play();
  }
}

function canWait(host: BarHost): boolean {
  const { strategy, onSight } = host.agent;
  return strategy?.announce !== undefined && onSight === undefined && host.port.lanes.length === 1 && !host.hasReports;
}

/** Whether a timer, a quote or the end of an order may follow its turn. */
function mayHearMore({ agent, isIdle }: BarHost): boolean {
  const { strategy } = agent;
  return !isIdle || (strategy?.orders.isPending === true && strategy.hasHandler("onOrder"));
}
