import { Listeners } from "../../core/listeners.ts";
import { namesText } from "../../core/names-text.ts";
import type { Nanos } from "../../core/units.ts";
import { placeText } from "../geography/place-text.ts";
import { type Graph, partsOf } from "../graph.ts";
import { cutsLinks, type NetworkFault } from "./fault.ts";
import { OutageMap } from "./outage-map.ts";

/** Later alerts are raised and counted, but not kept once they have ended. */
export const ALERTS_KEPT_MAX = 1_000;

/** Something that is wrong with a network for a while. */
export interface NetworkAlert {
  readonly alert: "linkCut" | "linkFlapping" | "linkClogged" | "cutOff" | "crashed" | "paused" | "noQuorum";
  readonly severity: "warning" | "critical";
  readonly subject: string;
  readonly detail: string;
  /** The places that it is about, by their names in the scenario. */
  readonly places: readonly string[];
  readonly sinceNs: Nanos;
  /** Null while it lasts. */
  endedNs: Nanos | null;
}

type Condition = Omit<NetworkAlert, "sinceNs" | "endedNs">;

/** The replicas of a ledger, and how many of them must reach each other for a block to become final. */
export interface Quorum {
  readonly replicas: readonly string[];
  readonly needed: number;
}

/**
 * Raises an alert while a link is cut, while actors are down, and while places or actors are cut off, whether by one
 * fault or by several together. It only watches, so no event of a run depends on it.
 */
export class NetworkAlerts {
  /** The first `ALERTS_KEPT_MAX` of `total`, in the order in which they began. */
  readonly kept: NetworkAlert[] = [];
  total = 0;
  /** Called when an alert begins, and again when it ends. */
  readonly listeners = new Listeners<(alert: NetworkAlert) => void>();
  /** Set for a ledger whose replicas vote. */
  quorum: Quorum | undefined;
  readonly #graph: Graph;
  readonly #placeOf: (actor: string) => number;
  #outages: OutageMap;
  readonly #linksOf: (fault: NetworkFault) => readonly number[];
  /** The faults in force, each with the numbers of its links. A flapping link counts between its cuts too. */
  readonly #faults = new Map<NetworkFault, readonly number[]>();
  readonly #active = new Map<string, NetworkAlert>();
  #hasChanged = false;

  constructor(graph: Graph, linksOf: (fault: NetworkFault) => readonly number[], placeOf: (actor: string) => number) {
    this.#linksOf = linksOf;
    this.#graph = graph;
    this.#placeOf = placeOf;
    this.#outages = new OutageMap([], [], placeOf);
  }

  /** A flapping link counts as up here. */
  get outages(): OutageMap {
    return this.#outages;
  }

  get active(): NetworkAlert[] {
    return [...this.#active.values()];
  }

  begin(fault: NetworkFault): void {
    if (!raisesAlert(fault) || this.#faults.has(fault)) return;
    this.#faults.set(fault, this.#linksOf(fault));
    this.#hasChanged = true;
  }

  end(fault: NetworkFault): void {
    if (this.#faults.delete(fault)) this.#hasChanged = true;
  }

  /** Healing does not shorten a pause. */
  heal(): void {
    for (const fault of this.#faults.keys()) if (fault.kind !== "pause") this.end(fault);
  }

  /** Call it after all changes of one moment, so that a fault which takes over from another raises nothing new. */
  settle(timeNs: Nanos): void {
    if (!this.#hasChanged) return;
    this.#hasChanged = false;
    const lasting = [...this.#faults].filter(([fault]) => cutsLinks(fault) && fault.kind !== "flap");
    const alwaysApart = this.#partsApart(lasting);
    this.#outages = new OutageMap([...this.#faults.keys()], alwaysApart, this.#placeOf);
    const conditions = new Map(this.#conditions(alwaysApart).map((condition) => [keyOf(condition), condition]));
    for (const [key, alert] of this.#active) {
      if (conditions.has(key)) continue;
      this.#active.delete(key);
      alert.endedNs = timeNs;
      this.#tell(alert);
    }
    for (const [key, condition] of conditions) {
      if (this.#active.has(key)) continue;
      const alert = { ...condition, sinceNs: timeNs, endedNs: null };
      this.#active.set(key, alert);
      if (++this.total <= ALERTS_KEPT_MAX) this.kept.push(alert);
      this.#tell(alert);
    }
  }

  #tell(alert: NetworkAlert): void {
    for (const listener of this.listeners.all) listener(alert);
  }

  #conditions(alwaysApart: readonly (readonly number[])[]): Condition[] {
    const faults = [...this.#faults];
    const cuts = faults.filter(([fault]) => cutsLinks(fault));
    const known = new Set(alwaysApart.flat());
    const atTimesApart = cuts.some(([fault]) => fault.kind === "flap") ? this.#partsApart(cuts) : [];
    const namesOf = (places: readonly number[]): string[] => places.map((place) => this.#graph.places[place].name);
    return [
      ...faults.flatMap(([fault, links]) => conditionsOf(fault, links)),
      ...alwaysApart.map((places) => cutOff(namesOf(places), "No route to the rest.")),
      ...atTimesApart
        .filter((places) => !known.has(places[0]))
        .map((places) => cutOff(namesOf(places), "No route to the rest while a flapping link is down.")),
      ...this.#lostQuorum(),
    ];
  }

  #lostQuorum(): Condition[] {
    if (this.quorum === undefined) return [];
    const { replicas, needed } = this.quorum;
    if (this.#outages.mostTogether(replicas) >= needed) return [];
    const detail = `Fewer than ${needed} of its ${replicas.length} replicas reach each other, so nobody leads and nothing becomes final.`;
    return [{ alert: "noQuorum", severity: "critical", subject: "ledger", detail, places: [] }];
  }

  /** The numbers of the places in each part of the network but the largest. */
  #partsApart(cuts: readonly (readonly [NetworkFault, readonly number[]])[]): number[][] {
    if (cuts.length === 0) return [];
    const { places, edges } = this.#graph;
    const down = new Set(cuts.flatMap(([, links]) => links));
    const parts = partsOf({ places, edges: edges.filter((_, number) => !down.has(number)) });
    const largest = parts.reduce((a, b) => (b.length > a.length ? b : a));
    return parts.filter((part) => part !== largest);
  }
}

export function raisesAlert(fault: NetworkFault): boolean {
  return cutsLinks(fault) || fault.kind === "clog" || fault.kind === "crash" || fault.kind === "pause";
}

const LINK_ALERTS = {
  cut: { alert: "linkCut", detail: "Its packets are lost." },
  flap: { alert: "linkFlapping", detail: "It is cut again and again." },
  clog: { alert: "linkClogged", detail: "It holds its packets back." },
} as const;

const ACTOR_ALERTS = {
  isolate: { alert: "cutOff", severity: "critical", detail: "No message gets in or out." },
  crash: { alert: "crashed", severity: "critical", detail: "Timers and waiting messages are lost." },
  pause: { alert: "paused", severity: "warning", detail: "Messages wait until the pause ends." },
} as const;

/** What a fault raises by itself. Places that are cut off follow from all faults together. */
function conditionsOf(fault: NetworkFault, links: readonly number[]): Condition[] {
  switch (fault.kind) {
    case "cut":
    case "flap":
    case "clog":
      return fault.links.map(([a, b]) => {
        const places = a < b ? [a, b] : [b, a];
        return { ...LINK_ALERTS[fault.kind], severity: "warning", subject: places.map(placeText).join("–"), places };
      });
    case "oneWay": {
      if (links.length === 0) return [];
      const subject = `${placesText(fault.from)} to ${placesText(fault.to)}`;
      const detail = "Packets in this direction are lost.";
      return [{ alert: "linkCut", severity: "warning", subject, detail, places: [...fault.from, ...fault.to] }];
    }
    case "isolate":
    case "crash":
    case "pause":
      if (fault.actors.length === 0) return [];
      return [{ ...ACTOR_ALERTS[fault.kind], subject: namesText(fault.actors), places: [] }];
    default:
      return [];
  }
}

function cutOff(places: readonly string[], detail: string): Condition {
  return { alert: "cutOff", severity: "critical", subject: placesText(places), detail, places };
}

function placesText(places: readonly string[]): string {
  return namesText(places.map(placeText));
}

function keyOf({ alert, subject, detail, places }: Condition): string {
  return `${alert} ${subject} ${detail} ${places.join()}`;
}
