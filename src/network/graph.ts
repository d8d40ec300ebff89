import type { LinkSpec } from "./link-spec.ts";

/** A location of actors, or a router that packets only pass. */
export interface Place {
  readonly name: string;
  /** The access link of each actor here that has none of its own. */
  readonly access?: Access | undefined;
  /** The link between two actors here; no delay if left out. */
  readonly local?: LinkSpec | undefined;
}

/** An actor's connection to its place: the link from the actor, and the one to it. */
export interface Access {
  readonly up: LinkSpec;
  readonly down: LinkSpec;
}

/** One direction of a link between two places, by their numbers. */
export interface Edge {
  readonly from: number;
  readonly to: number;
  readonly spec: LinkSpec;
}

/** Places and the links between them. */
export interface Graph {
  readonly places: readonly Place[];
  readonly edges: readonly Edge[];
}

/** Both directions of a link. */
export function bothWays(a: number, b: number, spec: LinkSpec): [Edge, Edge] {
  return [
    { from: a, to: b, spec },
    { from: b, to: a, spec },
  ];
}

/** Names of the places that cannot be reached from the first one, or cannot reach it. */
export function unreachablePlaces(graph: Graph): string[] {
  const first = new Set(partsOf(graph).at(0));
  return graph.places.filter((_, place) => !first.has(place)).map(({ name }) => name);
}

/** The numbers of the places, in groups whose members all reach each other. The first place is in the first group. */
export function partsOf({ places, edges }: Graph): number[][] {
  const size = places.length;
  const away: number[][] = Array.from({ length: size }, () => []);
  const back: number[][] = Array.from({ length: size }, () => []);
  for (const { from, to } of edges) {
    away[from].push(to);
    back[to].push(from);
  }
  const parts: number[][] = [];
  const left = new Set(places.keys());
  for (const first of left) {
    const reached = spread(away, first);
    const reaching = spread(back, first);
    const part = [...left].filter((place) => reached[place] === 1 && reaching[place] === 1);
    for (const place of part) left.delete(place);
    parts.push(part);
  }
  return parts;
}

/** Marks all places that can be reached from `first`. */
function spread(neighbours: readonly (readonly number[])[], first: number): Uint8Array {
  const reached = new Uint8Array(neighbours.length);
  reached[first] = 1;
  const pending = [first];
  for (let place = pending.pop(); place !== undefined; place = pending.pop()) {
    for (const next of neighbours[place]) {
      if (reached[next] === 1) continue;
      reached[next] = 1;
      pending.push(next);
    }
  }
  return reached;
}
