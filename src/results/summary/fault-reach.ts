import type { Nanos } from "../../core/units.ts";
import type { LoggedFault } from "../../network/faults/fault-log.ts";
import { cutsLinks } from "../../network/faults/fault.ts";
import type { RouteChange } from "../../network/faults/route-changes.ts";
import { RouteChanges } from "../../network/faults/route-changes.ts";
import type { Network } from "../../network/network.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import { CLEARING_NAME } from "../../world/scenario/ledger-schema.ts";
import type { World } from "../../world/world.ts";

/** Finds whom a fault hit: the actors that it names, and those whose route to a venue or a replica it touched. */
export class FaultReach {
  readonly #network: Network;
  readonly #venues: readonly string[];
  readonly #there: RouteChanges;
  readonly #back: RouteChanges;
  /** By venue or replica, then by place: the actors that talk to it. */
  readonly #clients = new Map<string, Map<number, string[]>>();

  constructor({ scenario, groups, desks, sessions, kernel, replicated }: World, network: Network) {
    this.#network = network;
    this.#venues = scenario.venues.map(({ name }) => name);
    this.#there = new RouteChanges(network, "there");
    this.#back = new RouteChanges(network, "back");
    const serve = (server: string, clients: readonly string[]): unknown =>
      this.#clients.set(
        server,
        Map.groupBy(clients, (name) => network.options.locate(name).place),
      );
    const deskActors = [...desks.map(({ name }) => name), ...sessions.map(({ actor }) => kernel.nameOf(actor))];
    for (const venue of this.#venues) {
      const agents = groups
        .filter(({ market }) => market.venue === venue)
        .flatMap(({ name, accounts }) => accounts.map((_, index) => agentNameOf(name, index + 1)));
      serve(venue, [...agents, ...deskActors]);
    }
    const replicas = replicated?.cluster.members.map(({ name }) => name) ?? [];
    for (const replica of replicas) serve(replica, [...replicas, CLEARING_NAME]);
  }

  /** @returns the actors, and a line for each route that changed */
  of(logged: LoggedFault): { readonly actors: readonly string[]; readonly routes: readonly string[] } {
    const { graph, locate } = this.#network.options;
    const named = "actors" in logged.fault ? logged.fault.actors : [];
    const actors = [named];
    const routes = new Map<string, string>();
    this.#there.select(logged);
    this.#back.select(logged);
    for (const [server, places] of this.#clients) {
      const goal = locate(server).place;
      const isVenueHit = named.includes(server) && this.#venues.includes(server);
      for (const [place, clients] of places) {
        const [there, back] = [this.#there.between(place, goal), this.#back.between(place, goal)];
        const change = back?.duringNs === null ? back : (there ?? back);
        if (change !== undefined || isVenueHit) actors.push(clients);
        const pair = `${Math.min(place, goal)} ${Math.max(place, goal)}`;
        if (change === undefined || !cutsLinks(logged.fault) || routes.has(pair)) continue;
        const [client, host] = [graph.places[place].name, graph.places[goal].name];
        const ends = there && back ? `${client}–${host}` : there ? `${client} to ${host}` : `${host} to ${client}`;
        routes.set(pair, `${ends}: ${changeText(change)}`);
      }
    }
    return { actors: actors.flat(), routes: [...routes.values()] };
  }
}

function changeText({ beforeNs, duringNs }: RouteChange): string {
  const delay = (ns: Nanos): string => `${Number((ns / 1e6).toPrecision(3))} ms`;
  return duringNs === null ? "cut off" : `detour of ${delay(duringNs)} instead of ${delay(beforeNs)}`;
}
