import { PeerDirectory } from "../agents/peers/peer-directory.ts";
import { formatDuration } from "../core/duration.ts";
import { type Nanos, NS_PER_MICROSECOND } from "../core/units.ts";
import { Kernel } from "../kernel/kernel.ts";
import { Network } from "../network/network.ts";
import { createLink, placeNames } from "./network.ts";
import { groupsOf, groupNameOf } from "./scenario/groups.ts";
import type { Scenario } from "./scenario/schema.ts";

/** A time within which a built-in kind of agent must hear from its partners. */
interface Deadline {
  readonly kind: string;
  /** The parameter that names the partners. */
  readonly partners: string;
  /** The parameter that sets the time, and how many times its value that time is. */
  readonly parameter: string;
  readonly factor: number;
  readonly way: "round trip" | "delay";
  readonly effect: string;
}

const DEADLINES: readonly Deadline[] = [
  {
    kind: "coalitionMember",
    partners: "coalition",
    parameter: "expiry",
    factor: 1,
    way: "round trip",
    effect: "agreements come too late, and a member may trade alone",
  },
  {
    kind: "coalitionMember",
    partners: "coalition",
    parameter: "interval",
    factor: 2,
    way: "delay",
    effect: "offers expire on their way",
  },
  {
    kind: "signalBuyer",
    partners: "brokers",
    parameter: "interval",
    factor: 1,
    way: "round trip",
    effect: "forecasts come after their round",
  },
  {
    kind: "peerFollower",
    partners: "informants",
    parameter: "interval",
    factor: 0.5,
    way: "delay",
    effect: "estimates come after the follower has decided",
  },
];

/** The slowest of some ways between two agents. */
interface Way {
  readonly own: string;
  readonly partner: string;
  readonly delayNs: Nanos;
}

/** Deadlines of the swarm's agents that their messages miss even on an idle network. They are legal: an experiment may want them. */
export function deadlineWarnings(scenario: Scenario): string[] {
  const { population } = scenario;
  if (!population.some((group) => DEADLINES.some(({ kind }) => kind === group.kind))) return [];
  const distances = new Distances(scenario);
  return DEADLINES.flatMap((deadline) => {
    const { parameter, factor, way, effect } = deadline;
    const missed = population
      .filter(({ kind }) => kind === deadline.kind)
      .flatMap(({ name, parameters }) => {
        const slowest = distances.slowest(name, String(parameters[deadline.partners]), way);
        const valueNs = Number(parameters[parameter]);
        return slowest !== undefined && factor * valueNs < slowest.delayNs ? [{ name, valueNs, ...slowest }] : [];
      });
    if (missed.length === 0) return [];
    const { valueNs, own, partner, delayNs } = missed.reduce((worst, each) =>
      each.delayNs > worst.delayNs ? each : worst,
    );
    const names = missed.map(({ name }) => name).join(", ");
    const cause = `the ${way} of ${timeText(delayNs)} between ${own} and ${partner}`;
    return [
      `${names}: the ${parameter} of ${formatDuration(valueNs)} is too short for ${cause}, so ${effect}: raise it above ${timeText(delayNs / factor)}`,
    ];
  });
}

function timeText(ns: Nanos): string {
  return formatDuration(Math.ceil(ns / NS_PER_MICROSECOND) * NS_PER_MICROSECOND);
}

/** The mean delays between a scenario's agents, on a network of its own that carries nothing. */
class Distances {
  readonly #scenario: Scenario;
  readonly #directory: PeerDirectory;
  readonly #link: ReturnType<typeof createLink>;
  readonly #kernel: Kernel;
  readonly #placeOf: ReturnType<typeof placeNames>;
  readonly #actors = new Map<string, number>();

  constructor(scenario: Scenario) {
    const groups = groupsOf(scenario).map(({ spec }) => spec);
    this.#scenario = scenario;
    this.#directory = new PeerDirectory(groups, scenario.peers?.groups);
    this.#link = createLink(scenario);
    this.#kernel = new Kernel({ seed: scenario.seed, link: this.#link });
    this.#placeOf = placeNames(scenario, this.#link instanceof Network ? this.#link : undefined);
  }

  /** A `delay` is that from the partner. Undefined if the group has no partner but itself. */
  slowest(group: string, partners: string, way: Deadline["way"]): Way | undefined {
    const others = this.#samplesOf(partners);
    let slowest: Way | undefined;
    for (const own of this.#samplesOf(group)) {
      for (const partner of others) {
        const delayNs = this.#delayNs(partner, own) + (way === "round trip" ? this.#delayNs(own, partner) : 0);
        if (delayNs > (slowest?.delayNs ?? 0)) slowest = { own, partner, delayNs };
      }
    }
    return slowest;
  }

  /** Two agents of each group at each place stand for all there, so that large groups cost no more than small ones. */
  #samplesOf(name: string): string[] {
    const members = this.#directory.members(name);
    if (this.#scenario.network.kind === "line") return members;
    const keyOf = (agent: string): string => `${groupNameOf(agent)} ${this.#placeOf?.(this.#hostOf(agent))}`;
    return [...Map.groupBy(members, keyOf).values()].flatMap((alike) => alike.slice(0, 2));
  }

  #delayNs(from: string, to: string): Nanos {
    const { network } = this.#scenario;
    const sender = this.#actorOf(from);
    const receiver = this.#actorOf(to);
    if (sender === receiver) return 0;
    if (this.#link instanceof Network) return this.#link.route(sender, receiver)?.expectedDelayNs ?? 0;
    return network.kind === "uniform" ? (network.low + network.high) / 2 : this.#link.delayNs(sender, receiver, 0);
  }

  #hostOf(agent: string): string {
    return this.#directory.hostOf(agent) ?? agent;
  }

  #actorOf(agent: string): number {
    const host = this.#hostOf(agent);
    const actor = this.#actors.get(host) ?? this.#kernel.add(host, { onMessage: () => undefined });
    this.#actors.set(host, actor);
    return actor;
  }
}
