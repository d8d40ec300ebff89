import type { MadeAgent } from "../../agents/made-agent.ts";
import { type BarFeed, graceMsOf } from "../../agents/strategy/bar-feed.ts";
import type { BarListener, BarRequest } from "../../agents/strategy/strategy-port.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { PlotRow } from "../../desk/model/entries/swarm-entry.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import type { DeskCapital } from "./desk-capital.ts";
import type { DeskColumns } from "./desk-columns.ts";
import type { MemberCloses } from "./member-closes.ts";

/** A publisher in another process can become free without ending a handler. */
const LOOK_MS = 50;

interface SeatParts {
  readonly desk: DeskAgentsDependencies;
  readonly swarm: {
    readonly capital: DeskCapital;
    readonly columns: DeskColumns;
    readonly closes: MemberCloses;
    onProgress(): void;
  };
  readonly nowMs: () => number;
}

interface HeldClose {
  readonly closeMs: number;
  readonly untilMs: number;
  readonly give: () => void;
}

/** One agent's place in a swarm. It holds a close back until the agent's publishers have handled it, and publishes its plots. */
export class MemberSeat {
  /** What the agent's present life follows. */
  request: BarRequest | undefined;
  readonly #agent: number;
  readonly #made: MadeAgent;
  readonly #parts: SeatParts;
  /** By name: what the running handler has plotted, with the agent's latest close. */
  readonly #plotted = new Map<string, { readonly closeMs: number; readonly value: number }>();
  #held: HeldClose | undefined;

  constructor(agent: number, made: MadeAgent, parts: SeatParts) {
    this.#agent = agent;
    this.#made = made;
    this.#parts = parts;
  }

  /** A new life begins. What a handler of the last one plotted before it failed does not count. */
  onLife(feed: BarFeed): void {
    this.#plotted.clear();
    this.#held = undefined;
    this.#parts.swarm.closes.note(this.#agent, { feed });
  }

  plot(name: string, closeMs: number, value: number): void {
    this.#plotted.set(name, { closeMs, value });
  }

  /** A handler has ended well. */
  onCommit(isAtClose: boolean): void {
    const { swarm, nowMs } = this.#parts;
    const rows = Array.from(this.#plotted, ([name, { closeMs, value }]): PlotRow => [
      name,
      isAtClose ? closeMs : nowMs() + 1,
      value,
    ]);
    this.#plotted.clear();
    if (rows.length > 0) swarm.columns.publish(this.#agent, rows);
    if (isAtClose) swarm.onProgress();
  }

  /** @param inLife runs code unless the life that follows has ended */
  follow(request: BarRequest, listener: BarListener, inLife: (run: () => void) => void): BarListener {
    const { swarm } = this.#parts;
    if (!swarm.closes.has(this.#agent)) return listener;
    this.request = request;
    const giving = (closeMs: number, give: () => void) => (): void => {
      inLife(() => swarm.closes.note(this.#agent, { givenMs: closeMs }));
      give();
      swarm.onProgress();
    };
    return {
      onPast: (past) => {
        const give = giving(past.closeMs, () => listener.onPast(past));
        const isFresh = past.isMadeUp !== true && past.closeMs > (request.sinceMs ?? Infinity);
        swarm.capital.beforeClose(past.closeMs);
        if (isFresh) this.#hold(past.closeMs, request, give);
        else give();
      },
      onBars: (bars, closeMs) => {
        this.#release();
        swarm.capital.beforeClose(closeMs);
        this.#hold(
          closeMs,
          request,
          giving(closeMs, () => listener.onBars(bars, closeMs)),
        );
      },
    };
  }

  /** Gives the held close to the agent, if its publishers have handled it or their time is up. */
  look(): void {
    const held = this.#held;
    if (held === undefined) return;
    if (this.#latePublishers(held).length === 0 || this.#parts.nowMs() >= held.untilMs) this.#release();
  }

  #hold(closeMs: number, { intervalMs }: BarRequest, give: () => void): void {
    const { desk, swarm, nowMs } = this.#parts;
    // Longer bars are asked for later.
    const duesMs = swarm.columns.publishersOf(this.#agent).map((each) => closeMs + swarm.closes.settlingMs(each));
    const held = { closeMs, untilMs: Math.max(nowMs(), ...duesMs) + graceMsOf(intervalMs), give };
    const look = (): void => {
      this.look();
      if (this.#held === held) desk.timers.after(LOOK_MS * NS_PER_MILLISECOND, look);
    };
    this.#held = held;
    look();
  }

  #release(): void {
    const { desk, swarm } = this.#parts;
    const held = this.#held;
    if (held === undefined) return;
    this.#held = undefined;
    for (const publisher of this.#latePublishers(held))
      desk.record.notice(
        `${desk.options.roster.namesOf(this.#made.name).title}: ${desk.options.roster.names[publisher].title} has failed, or had not finished that bar in time, so the values that it plotted earlier were used`,
      );
    swarm.columns.tellOfMissing(this.#agent);
    held.give();
  }

  #latePublishers({ closeMs }: HeldClose): number[] {
    const { columns, closes } = this.#parts.swarm;
    return columns.publishersOf(this.#agent).filter((publisher) => closes.awaits(publisher, closeMs));
  }
}
