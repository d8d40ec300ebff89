import type { Nanos } from "../../core/units.ts";
import { parseBandwidth, parseSpacedDuration } from "../amount-text.ts";
import { distanceKm } from "../geography/distance.ts";
import { mediumDelayNs } from "../geography/medium.ts";
import type { Access, Edge, Graph, Place } from "../graph.ts";
import type { LinkSpec } from "../link-spec.ts";
import { plainLink } from "../link-spec.ts";
import { LINKS_MAX, PLACES_MAX } from "../network-limits.ts";
import type { GmlEntry, GmlProblem, GmlValue } from "./gml-text.ts";
import { parseGml } from "./gml-text.ts";

/** Valid names of places in a scenario. */
const NAME = /^[A-Za-z][A-Za-z0-9_.-]{0,63}$/;

const PROBLEMS_LISTED_MAX = 100;
const NS_PER_MS = 1_000_000;

export interface GmlGraph {
  readonly graph: Graph;
  readonly problems: readonly GmlProblem[];
  /** What was assumed where the text does not follow Shadow's format, a sentence each. */
  readonly assumptions: readonly string[];
}

/**
 * Reads a graph in Shadow's format: nodes with `id`, `label`, `host_bandwidth_up` and `host_bandwidth_down`; edges
 * with `source`, `target`, `latency` and `packet_loss`; undirected unless `directed 1` is set. The bandwidths are
 * those of each actor's access. An edge from a node to itself is the link between two actors there. A node's name is
 * its label, or `n` and its id if the label is missing or invalid.
 * Graphs of NetworkX, yEd and the Topology Zoo are read too, under assumptions that the result names.
 */
export function readGmlGraph(text: string): GmlGraph {
  const nothing: Graph = { places: [], edges: [] };
  const parsed = parseGml(text);
  if ("message" in parsed) return { graph: nothing, problems: [parsed], assumptions: [] };
  const graphs = parsed.filter(({ key }) => key === "graph");
  const list = graphs[0]?.value;
  if (graphs.length !== 1 || !isList(list)) {
    return {
      graph: nothing,
      problems: [{ line: 1, message: `expected one graph [ … ], found ${graphs.length}` }],
      assumptions: [],
    };
  }
  for (const [what, most] of [
    ["node", PLACES_MAX],
    ["edge", LINKS_MAX],
  ] as const) {
    const entries = list.filter(({ key }) => key === what);
    const message = `expected at most ${most} ${what}s, found ${entries.length}`;
    if (entries.length > most)
      return { graph: nothing, problems: [{ line: entries[most].line, message }], assumptions: [] };
  }
  const isDrawing = parsed.some(({ key, value }) => key === "Creator" && value === "yFiles");
  return new GmlGraphReader(list).read({ isDrawing });
}

class GmlGraphReader {
  readonly #problems: GmlProblem[] = [];
  readonly #assumptions = new Set<string>();
  readonly #coordinates = new Map<number | undefined, { latitude: number; longitude: number }>();
  readonly #entries: readonly GmlEntry[];
  readonly #numbers = new Map<number, number>();

  constructor(entries: readonly GmlEntry[]) {
    this.#entries = entries;
  }

  read({ isDrawing }: { isDrawing: boolean }): GmlGraph {
    const nodes = this.#entries.filter(({ key }) => key === "node");
    const places = nodes.map((node, number) => this.#place(node, number));
    const isDirected = this.#entries.some(({ key, value }) => key === "directed" && value === 1);
    const edges: Edge[] = [];
    const local = new Map<number, LinkSpec>();
    for (const entry of this.#entries.filter(({ key }) => key === "edge")) {
      const edge = this.#edge(entry);
      if (edge === undefined) continue;
      if (edge.from === edge.to) local.set(edge.from, edge.spec);
      else edges.push(edge, ...(isDirected ? [] : [{ from: edge.to, to: edge.from, spec: edge.spec }]));
    }
    if (isDrawing && this.#assumptions.size > 0) this.#addReturnEdges(edges);
    if (nodes.length === 0) this.#problems.push({ line: 1, message: "expected at least one node" });
    const names = new Set<string>();
    for (const [number, { name }] of places.entries()) {
      if (names.has(name)) this.#say(nodes[number], `duplicate node name ${name}`);
      names.add(name);
    }
    return {
      graph: { places: places.map((place, i) => ({ ...place, local: local.get(i) })), edges },
      problems: this.#problems,
      assumptions: [...this.#assumptions],
    };
  }

  /** yEd marks every drawing as directed. Only a graph in Shadow's own format is taken at its word. */
  #addReturnEdges(edges: Edge[]): void {
    const pairs = new Set(edges.map(({ from, to }) => `${from} ${to}`));
    for (const { from, to, spec } of edges.filter((edge) => !pairs.has(`${edge.to} ${edge.from}`))) {
      edges.push({ from: to, to: from, spec });
      this.#assumptions.add("the arrows of the yEd graph are taken as links in both directions");
    }
  }

  #place(node: GmlEntry, number: number): Place {
    const id = numberOf(node, "id");
    if (id === undefined) this.#say(node, "a node needs a numeric id");
    else if (this.#numbers.has(id)) this.#say(node, `duplicate node id ${id}`);
    else this.#numbers.set(id, number);
    const latitude = numberOf(node, "Latitude") ?? numberOf(node, "latitude") ?? numberOf(node, "lat") ?? NaN;
    const longitude = numberOf(node, "Longitude") ?? numberOf(node, "longitude") ?? numberOf(node, "lon") ?? NaN;
    if (Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180) this.#coordinates.set(id, { latitude, longitude });
    const label = valueOf(node, "label");
    const name = typeof label === "string" && NAME.test(label) ? label : `n${id ?? number}`;
    const up = this.#bandwidth(node, "host_bandwidth_up");
    const down = this.#bandwidth(node, "host_bandwidth_down");
    if (up === undefined && down === undefined) return { name };
    const access: Access = { up: { ...plainLink(0), bandwidthBps: up }, down: { ...plainLink(0), bandwidthBps: down } };
    return { name, access };
  }

  #edge(edge: GmlEntry): Edge | undefined {
    const [from, to] = [this.#end(edge, "source"), this.#end(edge, "target")];
    const delayNs = this.#latency(edge);
    const loss = valueOf(edge, "packet_loss") ?? 0;
    if (typeof loss !== "number" || loss < 0 || loss > 1) {
      this.#say(edge, `packet_loss: expected a number from 0 to 1, found ${shown(loss)}`);
      return undefined;
    }
    if (from === undefined || to === undefined || delayNs === undefined) return undefined;
    const spec = plainLink(delayNs);
    return { from, to, spec: loss === 0 ? spec : { ...spec, loss: { kind: "bernoulli", probability: loss } } };
  }

  #end(edge: GmlEntry, key: "source" | "target"): number | undefined {
    const id = numberOf(edge, key);
    const place = id === undefined ? undefined : this.#numbers.get(id);
    if (place === undefined) this.#say(edge, `${key}: expected the id of a node, found ${shown(valueOf(edge, key))}`);
    return place;
  }

  #latency(edge: GmlEntry): Nanos | undefined {
    const text = valueOf(edge, "latency") ?? valueOf(edge, "delay");
    const delayNs = text === undefined ? this.#impliedLatency(edge) : this.#duration(text);
    if (delayNs === undefined) this.#say(edge, `latency: expected a duration such as "10 ms", found ${shown(text)}`);
    return delayNs;
  }

  #duration(value: GmlValue): Nanos | undefined {
    if (isList(value)) return undefined;
    if (typeof value === "string") {
      if (!/^\d+$/.test(value)) return parseSpacedDuration(value);
      this.#assumptions.add("quoted latencies without a unit in the graph are taken as seconds, as in Shadow");
      return parseSpacedDuration(`${value} s`);
    }
    this.#assumptions.add("latencies without a unit in the graph are taken as milliseconds");
    return parseSpacedDuration(`${Math.round(value * NS_PER_MS)} ns`);
  }

  #impliedLatency(edge: GmlEntry): Nanos | undefined {
    const label = valueOf(edge, "label");
    // A label such as "100 m" is more likely a length than minutes.
    const labelNs = typeof label === "string" && label.endsWith("s") ? parseSpacedDuration(label) : undefined;
    if (labelNs !== undefined) {
      this.#assumptions.add("edges without a latency in the graph take it from their label");
      return labelNs;
    }
    const [from, to] = ["source", "target"].map((end) => this.#coordinates.get(numberOf(edge, end)));
    if (from === undefined || to === undefined) return undefined;
    this.#assumptions.add("edges without a latency in the graph are taken as fibre between their nodes' coordinates");
    return mediumDelayNs("fibre", distanceKm(from, to));
  }

  #bandwidth(node: GmlEntry, key: string): number | undefined {
    const text = valueOf(node, key);
    if (text === undefined) return undefined;
    // Shadow lets the unit be left out: "100 M" is 100 Mbit.
    const bps = typeof text === "string" ? (parseBandwidth(text) ?? parseBandwidth(`${text}bit`)) : undefined;
    if (bps === undefined) this.#say(node, `${key}: expected a bandwidth such as "100 Mbit", found ${shown(text)}`);
    return bps;
  }

  #say({ line }: GmlEntry, message: string): void {
    if (this.#problems.length < PROBLEMS_LISTED_MAX) this.#problems.push({ line, message });
  }
}

function isList(value: GmlValue | undefined): value is readonly GmlEntry[] {
  return Array.isArray(value);
}

function valueOf({ value }: GmlEntry, key: string): GmlValue | undefined {
  return isList(value) ? value.find((entry) => entry.key === key)?.value : undefined;
}

function numberOf(entry: GmlEntry, key: string): number | undefined {
  const value = valueOf(entry, key);
  return typeof value === "number" ? value : undefined;
}

function shown(value: GmlValue | undefined): string {
  if (value === undefined) return "nothing";
  return isList(value) ? "a list" : JSON.stringify(value).slice(0, 80);
}
