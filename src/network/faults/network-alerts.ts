import { Listeners } from "../../core/listeners.ts";
import { namesText } from "../../core/names-text.ts";
import type { Nanos } from "../../core/units.ts";
import { placeText } from "../geography/place-text.ts";
import { type Graph, partsOf } from "../graph.ts";
import { cutsLinks, type NetworkFault } from "./fault.ts";

/** Later alerts are raised and counted, but not kept once they have ended. */
export const ALERTS_KEPT_MAX = 1_000;

/** Something that is wrong with a network for a while. */
export interface NetworkAlert {
  readonly alert: "linkCut" | "linkFlapping" | "linkClogged" | "cutOff";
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

/**
 * Raises an alert while a link is cut, and while places or actors are cut off, whether by one fault or by several
 * together. It only watches, so no event of a run depends on it.
 */
export class NetworkAlerts {
  /** The first `ALERTS_KEPT_MAX` of `total`, in the order in which they began. */
  readonly kept: NetworkAlert[] = [];
  total = 0;
  /** Called when an alert begins, and again when it ends. */
  readonly listeners = new Listeners<(alert: NetworkAlert) => void>();
  readonly #graph: Graph;
  readonly #linksOf: (fault: NetworkFault) => readonly number[];
  /** The faults in force, each with the numbers of its links. A flapping link counts between its cuts too. */
  readonly #faults = new Map<NetworkFault, readonly number[]>();
  readonly #active = new Map<string, NetworkAlert>();
  #hasChanged = false;

  constructor(graph: Graph, linksOf: (fault: NetworkFault) => readonly number[]) {
    this.#linksOf = linksOf;
    this.#graph = graph;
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

  endAll(): void {
    for (const fault of this.#faults.keys()) this.end(fault);
  }

  /** Call it after all changes of one moment, so that a fault which takes over from another raises nothing new. */
  settle(timeNs: Nanos): void {
    if (!this.#hasChanged) return;
    this.#hasChanged = false;
    const conditions = new Map(this.#conditions().map((condition) => [keyOf(condition), condition]));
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

  #conditions(): Condition[] {
    const faults = [...this.#faults];
    const cuts = faults.filter(([fault]) => cutsLinks(fault));
    const lasting = cuts.filter(([fault]) => fault.kind !== "flap");
    const alwaysApart = this.#placesApart(lasting);
    const known = new Set(alwaysApart.flat());
    const atTimesApart = lasting.length === cuts.length ? [] : this.#placesApart(cuts);
    return [
      ...faults.flatMap(([fault, links]) => conditionsOf(fault, links)),
      ...alwaysApart.map((places) => cutOff(places, "No route to the rest.")),
      ...atTimesApart
        .filter((places) => !known.has(places[0]))
        .map((places) => cutOff(places, "No route to the rest while a flapping link is down.")),
    ];
  }

  /** The names of the places in each part of the network but the largest. */
  #placesApart(cuts: readonly (readonly [NetworkFault, readonly number[]])[]): string[][] {
    if (cuts.length === 0) return [];
    const { places, edges } = this.#graph;
    const down = new Set(cuts.flatMap(([, links]) => links));
    const parts = partsOf({ places, edges: edges.filter((_, number) => !down.has(number)) });
    const largest = parts.reduce((a, b) => (b.length > a.length ? b : a));
    return parts.filter((part) => part !== largest).map((part) => part.map((place) => places[place].name));
  }
}

export function raisesAlert(fault: NetworkFault): boolean {
  return cutsLinks(fault) || fault.kind === "clog";
}

const LINK_ALERTS = {
  cut: { alert: "linkCut", detail: "Its packets are lost." },
  flap: { alert: "linkFlapping", detail: "It is cut again and again." },
  clog: { alert: "linkClogged", detail: "It holds its packets back." },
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
      if (fault.actors.length === 0) return [];
      return [{ ...cutOff([], "No message gets in or out."), subject: namesText(fault.actors) }];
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
