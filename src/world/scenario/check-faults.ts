import { formatDuration } from "../../core/duration.ts";
import { FAULTS_MAX } from "../../network/network-limits.ts";
import type { Graph } from "../../network/graph.ts";
import type { FaultSection } from "./fault-schema.ts";
import type { Finding, Path } from "./finding.ts";
import { groupsOf, numberedGroupsOf } from "./groups.ts";
import { hint, isAgentOf } from "./name-checks.ts";
import type { RoutedSection } from "./network-schema.ts";
import type { Scenario } from "./schema.ts";

/** Faults must hit what there is, and must not be too many. */
export function checkFaults(scenario: Scenario, network: RoutedSection, graph: Graph): Finding[] {
  const names = new FaultNames(scenario, graph);
  const findings = [
    ...network.faults.flatMap((fault, i) => checkFault(fault, ["network", "faults", i], names)),
    ...network.faults.flatMap(({ at }, i) => checkBeginning(scenario, at, ["network", "faults", i, "at"])),
    ...network.randomFaults.flatMap((fault, i) =>
      "who" in fault ? names.checkActors(fault, ["network", "randomFaults", i]) : [],
    ),
  ];
  const flaps = network.faults.reduce(
    (sum, fault) => sum + (fault.kind === "flap" ? fault.for / (fault.down + fault.up) : 1),
    0,
  );
  const drawn = network.randomFaults.reduce((sum, fault) => {
    const each = fault.kind === "flap" ? Math.max(1, fault.lasts / (fault.down + fault.up)) : 1;
    return sum + (each * scenario.duration) / fault.every;
  }, 0);
  // Twice the mean leaves room for chance, and a hundred more where the mean is small.
  if (flaps + 2 * drawn + 100 > FAULTS_MAX) {
    const path = ["network", drawn > flaps ? "randomFaults" : "faults"];
    findings.push({
      path,
      message: `expected at most ${FAULTS_MAX / 2} faults in a run, found about ${Math.round(flaps + drawn)}`,
    });
  }
  return findings;
}

/** A fault that begins at the run's end or later would never happen. */
export function checkBeginning({ duration }: Scenario, atNs: number, path: Path): Finding[] {
  if (atNs < duration) return [];
  return [
    {
      path,
      message: `is not within the run: expected less than ${formatDuration(duration)}, found ${formatDuration(atNs)}`,
    },
  ];
}

/** A fault that stands alone, such as one that is asked for during a run. */
export function checkOneFault(scenario: Scenario, graph: Graph, fault: FaultSection): Finding[] {
  return checkFault(fault, [], new FaultNames(scenario, graph));
}

function checkFault(fault: FaultSection, path: Path, names: FaultNames): Finding[] {
  switch (fault.kind) {
    case "cut":
    case "flap":
    case "clog":
    case "collapse":
    case "replay":
      return fault.links.flatMap((pair, i) => names.checkLink(pair, [...path, "links", i]));
    case "split":
      return fault.sides.flatMap((side, s) => names.checkPlaces(side, [...path, "sides", s]));
    case "oneWay":
      return [...names.checkPlaces(fault.from, [...path, "from"]), ...names.checkPlaces(fault.to, [...path, "to"])];
    case "isolate":
      return fault.who.flatMap((who, i) => names.checkAnyone(who, [...path, "who", i]));
    case "skew":
      return [
        ...names.checkActors(fault, path),
        ...(fault.ahead > 0 && fault.behind > 0
          ? [{ path: [...path, "behind"], message: "expected a clock that is ahead or behind, found both" }]
          : []),
      ];
    case "crash":
      return names.checkActors(fault, path);
    case "pause":
    case "slowDown":
      return names.checkActors(fault, path, "and desks");
    case "diskFull":
      return [
        ...names.checkDesks(fault, path),
        ...(fault.unnoticed > (fault.for ?? Infinity)
          ? [{ path: [...path, "unnoticed"], message: "expected at most as long as the fault lasts" }]
          : []),
      ];
  }
}

/** The names that faults may refer to. */
class FaultNames {
  readonly #places: readonly string[];
  readonly #venues: readonly string[];
  readonly #desks: readonly string[];
  readonly #scenario: Scenario;
  readonly #pairs: ReadonlySet<string>;

  constructor(scenario: Scenario, { places, edges }: Graph) {
    this.#scenario = scenario;
    this.#places = places.map(({ name }) => name);
    this.#venues = scenario.venues.map(({ name }) => name);
    this.#desks = scenario.desks.filter(({ remote }) => !remote).map(({ name }) => name);
    this.#pairs = new Set(edges.map(({ from, to }) => `${places[from].name} ${places[to].name}`));
  }

  checkLink([a, b]: readonly [string, string], path: Path): Finding[] {
    const unknown = this.checkPlaces([a, b], path);
    if (unknown.length > 0 || this.#pairs.has(`${a} ${b}`) || this.#pairs.has(`${b} ${a}`)) return unknown;
    return [{ path, message: `there is no link between ${a} and ${b}` }];
  }

  checkPlaces(names: readonly string[], path: Path): Finding[] {
    return names.flatMap((name, i) =>
      this.#places.includes(name)
        ? []
        : [{ path: [...path, i], message: `there is no place ${name}${hint(name, this.#places)}` }],
    );
  }

  /** A desk may be slow or hang; one that crashes in the midst of a run would have to come back from its journal. */
  checkActors({ who }: { readonly who: readonly string[] }, path: Path, also?: "and desks"): Finding[] {
    const desks = also === undefined ? [] : this.#desks;
    return who.flatMap((name, i) => {
      if (this.#venues.includes(name) || desks.includes(name)) return [];
      if (this.#isAgent(name)) return this.#checkOwnActor(name, [...path, "who", i]);
      const known = [...this.#venues, ...desks, ...this.#actors()];
      const what = also === undefined ? "venue, group or agent" : "venue, desk, group or agent";
      return [{ path: [...path, "who", i], message: `there is no ${what} of that name${hint(name, known)}` }];
    });
  }

  /** Only desks write to a disk, and one in a process of its own writes to a real one. */
  checkDesks({ who }: { readonly who: readonly string[] }, path: Path): Finding[] {
    return who.flatMap((name, i) => {
      if (this.#desks.includes(name)) return [];
      const others = this.#desks.length === 0 ? "" : hint(name, this.#desks);
      return [{ path: [...path, "who", i], message: `there is no desk ${name} in the run${others}` }];
    });
  }

  checkAnyone(who: string, path: Path): Finding[] {
    const named = [...this.#places, ...this.#venues, ...this.#desks];
    if (named.includes(who)) return [];
    if (this.#isAgent(who)) return this.#checkOwnActor(who, path);
    const known = [...named, ...this.#actors()];
    return [{ path, message: `there is no place, venue, group or agent of that name${hint(who, known)}` }];
  }

  /** The agents of a desk are no actors of their own. */
  #checkOwnActor(name: string, path: Path): Finding[] {
    const group = groupsOf(this.#scenario).find(({ spec }) => spec.name === name || isAgentOf(spec, name));
    const desk = group?.spec.desk;
    if (desk === undefined) return [];
    return [{ path, message: `${name} runs on the desk ${desk}: isolate, pause or slow down ${desk} instead` }];
  }

  #isAgent(who: string): boolean {
    return numberedGroupsOf(this.#scenario).some((group) => group.name === who || isAgentOf(group, who));
  }

  #actors(): string[] {
    return numberedGroupsOf(this.#scenario).map(({ name }) => name);
  }
}
