import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { RecordKind } from "../../model/record.ts";
import { agentNameOf, groupsOf } from "../../world/scenario/groups.ts";
import { hint, isAgentOf } from "../../world/scenario/name-checks.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { DECISION_KINDS } from "../../results/events/desk-decisions.ts";
import type { RunEventKind } from "../../results/events/run-event.ts";
import type { LogQuery, LogSource } from "../../model/log-query.ts";
import { drivenSectionsOf } from "../../world/scenario/driven-sections.ts";

/** What a person asks for, as text. */
export interface LogRequest {
  readonly fromNs?: Nanos | undefined;
  readonly toNs?: Nanos | undefined;
  /** Names of agents, or of groups, which stand for their agents. */
  readonly agent: readonly string[];
  readonly instrument: readonly string[];
  readonly venue: readonly string[];
  readonly kind: readonly string[];
  readonly source?: string | undefined;
}

const SOURCES: readonly string[] = ["venue", "delivery", "desk"] satisfies LogSource[];

/** @param otherKinds those that only this sort of log has @throws {UserError} with every name that the run does not know */
export function parseQuery(
  request: LogRequest,
  scenario: Scenario,
  otherKinds: readonly RunEventKind[] = [],
): LogQuery {
  const problems: Problem[] = [];
  const check = (option: string, found: readonly string[], known: readonly string[]): void => {
    for (const name of found.filter((one) => !known.includes(one))) {
      problems.push({ path: `--${option}`, message: `there is no ${name} in this run${hint(name, known)}` });
    }
  };
  const { fromNs, toNs, source } = request;
  if (fromNs !== undefined && toNs !== undefined && toNs <= fromNs) {
    problems.push({ path: "--to", message: "expected a time after --from" });
  }
  const agents = agentsOf(scenario, request.agent, (name, known) => {
    const desk = known.includes(name) ? undefined : deskOf(scenario, name);
    if (desk === undefined) return check("agent", [name], known);
    const message = `${name} trades under the name of its desk, so the log cannot tell its orders apart: use --agent ${desk}, or read the fills by member in the run's fills.csv`;
    problems.push({ path: "--agent", message });
  });
  check("instrument", request.instrument, symbolsOf(scenario));
  const venues = scenario.venues.map(({ name }) => name);
  check("venue", request.venue, venues);
  check("kind", request.kind, [...Object.keys(RecordKind), ...DECISION_KINDS, ...otherKinds]);
  if (source !== undefined) check("source", [source], SOURCES);
  if (problems.length > 0) throw new UserError("nothing can be exported", { problems });
  return {
    fromNs,
    toNs,
    agents,
    instruments: request.instrument,
    venues: request.venue,
    kinds: request.kind,
    source: source as LogSource | undefined,
  };
}

/** An agent on a desk trades under the desk's name. */
function agentsOf(
  scenario: Scenario,
  found: readonly string[],
  check: (name: string, known: readonly string[]) => void,
): string[] {
  const { desks, venues } = scenario;
  const sessions = desks.filter(({ remote }) => remote).map(({ name }) => ({ name, count: venues.length }));
  const alone = groupsOf(scenario).flatMap(({ spec }) => (spec.desk === undefined ? [spec] : []));
  const groups = [...alone, ...sessions];
  const others = desks.filter(({ remote }) => !remote).map(({ name }) => name);
  for (const { owners } of drivenSectionsOf(scenario)) others.push(owners.maker, owners.taker);
  return found.flatMap((name) => {
    const group = groups.find((one) => one.name === name);
    if (group !== undefined) return Array.from({ length: group.count }, (_, index) => agentNameOf(name, index + 1));
    if (!groups.some((one) => isAgentOf(one, name))) check(name, [...groups.map((one) => one.name), ...others]);
    return [name];
  });
}

/** The desk inside the simulation that hosts this strategy, group or agent, if there is one. */
function deskOf(scenario: Scenario, name: string): string | undefined {
  const hosted = groupsOf(scenario).find(
    ({ spec }) => spec.desk !== undefined && (spec.strategy === name || spec.name === name || isAgentOf(spec, name)),
  );
  return scenario.desks.find((desk) => desk.name === hosted?.spec.desk && !desk.remote)?.name;
}

function symbolsOf({ venues }: Scenario): readonly string[] {
  return [...new Set(venues.flatMap(({ instruments }) => instruments.map(({ symbol }) => symbol)))];
}
