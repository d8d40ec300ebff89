import type { AgentFactory } from "../../agents/port.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { RECORD_WORDS } from "../../model/record.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { World } from "../../world/world.ts";
import { SimulatedJournal } from "./simulated-journal.ts";

/** How long a message waits until the other side looks. */
const TURN_NS = NS_PER_MILLISECOND;

interface Mail {
  readonly to: number;
  readonly records: Int32Array;
}

/**
 * A market and a desk of the same scenario as two runs, which take turns; what one sends the other receives a turn
 * later.
 */
export class TwoProcesses {
  readonly market: World;
  /** The desk's current epoch. */
  standalone: StandaloneDesk;
  /** Whether messages get through. */
  isCut = false;
  #scenario: Scenario;
  readonly #factories: ReadonlyMap<string, AgentFactory>;
  /** Whether the desk's disk takes anything: then each entry is there at once. */
  isDiskFull = false;
  readonly #journal = new SimulatedJournal((done) => this.isDiskFull || done(), []);
  #lives = 0;
  readonly #toMarket: Mail[] = [];
  readonly #toDesk: Mail[] = [];
  #nowNs: Nanos = 0;

  constructor(scenario: Scenario, factories: ReadonlyMap<string, AgentFactory> = new Map()) {
    this.#scenario = scenario;
    this.#factories = factories;
    const desks = scenario.desks.map((desk) => ({ ...desk, remote: true }));
    this.market = new World({ ...scenario, desks }, { factories, journal: discardingJournal });
    this.standalone = this.#start();
  }

  /** The desk's process dies, and another one takes its place, of another scenario if a person has changed it. */
  restart(scenario = this.#scenario): void {
    this.#scenario = scenario;
    for (const { relay } of this.standalone.venues) relay.outside = undefined;
    this.#toDesk.length = 0;
    this.standalone = this.#start();
  }

  run(untilNs: Nanos): void {
    for (; this.#nowNs < untilNs; this.#nowNs += TURN_NS) {
      for (const { to, records } of this.#toMarket.splice(0)) this.market.kernel.inject(to, records, this.#nowNs);
      this.market.kernel.run(this.#nowNs + TURN_NS - 1);
      for (const { to, records } of this.#toDesk.splice(0)) this.standalone.kernel.inject(to, records, this.#nowNs);
      this.standalone.kernel.run(this.#nowNs + TURN_NS - 1);
    }
  }

  #start(): StandaloneDesk {
    const [{ name }] = this.#scenario.desks;
    const desk = prepareDesk(this.#scenario, { name, factories: this.#factories, journal: this.#journal.open() });
    const standalone = new StandaloneDesk(this.#scenario, { desk, startNs: this.#nowNs, life: ++this.#lives });
    for (const [venue, { relay, actor }] of standalone.venues.entries()) {
      const session = this.market.sessions[venue];
      relay.outside = (words, records) => this.#post(this.#toMarket, session.actor, words, records);
      session.relay.outside = (words, records) => this.#post(this.#toDesk, actor, words, records);
    }
    return standalone;
  }

  #post(mail: Mail[], to: number, words: Int32Array, records: number): void {
    if (!this.isCut) mail.push({ to, records: words.slice(0, records * RECORD_WORDS) });
  }
}
