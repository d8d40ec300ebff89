import type { EntrantSpec } from "./contest-schema.ts";
import { RANDOM_TRADER } from "./contest-schema.ts";
import type { Finding } from "./finding.ts";
import { groupsOf } from "./groups.ts";
import { hint, repeated } from "./name-checks.ts";
import type { GroupSpec, Scenario } from "./schema.ts";

export function groupNamesOf({ name, groups = [name] }: EntrantSpec): readonly string[] {
  return groups;
}

/** An entrant's own scenario: its groups, and those that belong to no entrant. */
export function entrantScenario({ contest, ...scenario }: Scenario, entrant: EntrantSpec): Scenario {
  const absent = new Set(contest?.entrants.flatMap(groupNamesOf));
  for (const name of groupNamesOf(entrant)) absent.delete(name);
  const stays = ({ name }: GroupSpec): boolean => !absent.has(name);
  return { ...scenario, population: scenario.population.filter(stays), agents: scenario.agents.filter(stays) };
}

/** Entrants share one desk, and each one's scenario must pass `check` without the others' groups. */
export function checkContest(scenario: Scenario, check: (scenario: Scenario) => Finding[]): Finding[] {
  const entrants = scenario.contest?.entrants ?? [];
  const findings = [
    // Names become folders, and some file systems ignore case.
    ...repeated(entrants.map(({ name }, index) => [["contest", "entrants", index, "name"], name.toLowerCase()])),
    ...entrants.flatMap((_, index) => findingsAt(index, [...entrantProblems(scenario, entrants, index)])),
  ];
  if (findings.length > 0) return findings;
  return entrants.flatMap((entrant, index) =>
    findingsAt(
      index,
      check(entrantScenario(scenario, entrant)).map(({ message }) => `without the other entrants' groups: ${message}`),
    ),
  );
}

function findingsAt(index: number, messages: readonly string[]): Finding[] {
  return messages.map((message) => ({ path: ["contest", "entrants", index], message }));
}

function* entrantProblems(scenario: Scenario, entrants: readonly EntrantSpec[], index: number): Generator<string> {
  const deskOf = new Map(groupsOf(scenario).map(({ spec }) => [spec.name, spec.desk]));
  const desk = deskOf.get(groupNamesOf(entrants[0])[0]);
  const groups = groupNamesOf(entrants[index]);
  for (const group of groups) {
    const found = deskOf.get(group);
    if (!deskOf.has(group)) yield `there is no group ${group}${hint(group, [...deskOf.keys()])}`;
    else if (found === undefined || found !== (desk ?? found))
      yield `expected all entrants on one desk, found ${group} on ${found ?? "none"}`;
  }
  const { against, turnoverOf } = entrants[index];
  const others = entrants.map(({ name }) => name).toSpliced(index, 1);
  if (against !== undefined && !others.includes(against))
    yield `against: there is no other entrant ${against}${hint(against, others)}`;
  if (turnoverOf === undefined) return;
  if (!others.slice(0, index).includes(turnoverOf))
    yield `turnoverOf: expected an earlier entrant, found ${turnoverOf}`;
  const random = scenario.population.filter(({ kind, name }) => kind === RANDOM_TRADER && groups.includes(name));
  if (groups.length !== 1 || random[0]?.count !== 1)
    yield `turnoverOf: expected a single agent of the kind ${RANDOM_TRADER}, found ${groups.join(", ")}`;
}
