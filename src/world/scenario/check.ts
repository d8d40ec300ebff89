import { PATH_SECONDS_MAX } from "../../agents/fundamental.ts";
import { formatDuration } from "../../core/duration.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { checkDeskMonitors } from "./check-desk-monitor.ts";
import { checkAiTraders } from "./check-ai-traders.ts";
import { checkDesks } from "./check-desks.ts";
import { checkExchange } from "./check-exchange.ts";
import { checkFees } from "./check-fees.ts";
import { checkLedger } from "./check-ledger.ts";
import { checkListings } from "./check-listings.ts";
import { checkNetwork } from "./check-network.ts";
import { checkRules } from "./check-rules.ts";
import { checkColocation } from "./check-colocation.ts";
import type { Finding, Path } from "./finding.ts";
import { groupsOf } from "./groups.ts";
import type { Scenario } from "./schema.ts";
import { hint, isAgentOf, repeated } from "./name-checks.ts";
import { checkAnonymised, checkOwnDataClock } from "./history-of.ts";
import { checkContest } from "./entrants.ts";
import { checkExchanges, checkLeftOut, exchangesOf, lacksListings } from "./exchange-venues.ts";
import { checkPeers } from "./check-peers.ts";
import { checkTracking } from "./check-tracking.ts";
import { checkTwin } from "./check-twin.ts";
import { checkLocalChains } from "./check-local-chain.ts";
import { NEVER_NS } from "../../core/instants.ts";
import { DURATION } from "./fields.ts";
import { UserError } from "../../core/errors.ts";
import { checkDescribed } from "./check-described.ts";
import { drivenSectionsOf } from "./driven-sections.ts";

/** The longest run: as long as a fundamental's path can be. */
export const DURATION_NS_MAX = PATH_SECONDS_MAX * NS_PER_SECOND;

/** Agents of all groups together. */
export const AGENTS_MAX = 1_000_000;

/** Characters of a scenario with all its defaults, as JSON: with room to spare, an entry of the journal. */
const RESOLVED_CHARS_MAX = 5_000_000;

/** The actor that looks at the books for the report. */
export const OBSERVER_NAME = "observer";

/** Stands beside the folders of the runs and points to the newest one. */
const LATEST = "latest";

/** Checks beyond the schema: names that must exist or differ, amounts that cannot be counted, limits on the whole. */
export function checkScenario(scenario: Scenario): Finding[] {
  // This limit comes first because it bounds the work of the other checks.
  const chars = JSON.stringify(scenario).length;
  if (chars > RESOLVED_CHARS_MAX)
    return [
      { path: [], message: `has ${chars} characters with all its defaults: expected at most ${RESOLVED_CHARS_MAX}` },
    ];
  // The other checks need every instrument's assets and grid, so they wait until the exchange has told them.
  if (lacksListings(scenario))
    return [checkWhole, checkLeftOut, checkDescribed, checkExchanges, checkNames, checkReferences].flatMap((check) =>
      check(scenario),
    );
  const findings = [
    ...checkWhole(scenario),
    ...checkFees(scenario),
    ...checkDescribed(scenario),
    ...checkExchanges(scenario),
    ...checkLocalChains(scenario),
    ...checkListings(scenario),
    ...checkTracking(scenario),
    ...checkTwin(scenario),
    ...checkRules(scenario),
    ...checkColocation(scenario),
    ...checkNames(scenario),
    ...checkReferences(scenario),
    ...checkLeaks(scenario),
    ...checkPeers(scenario),
    ...checkDesks(scenario),
    ...checkAiTraders(scenario),
    ...checkAnonymised(scenario),
    ...checkOwnDataClock(scenario),
    ...checkDeskMonitors(scenario),
    ...checkNetwork(scenario),
    ...checkExchange(scenario),
    ...checkLedger(scenario),
    ...scenario.agents.flatMap(({ parameters }, i) => checkPlain(parameters, ["agents", i, "parameters"])),
  ];
  // A mistake in the whole would be found again for each entrant.
  return [...findings, ...checkContest(scenario, findings.length > 0 ? () => [] : checkScenario)];
}

/** @throws {UserError} for a duration that only a desk at an exchange can have */
export function simulatedEndOf({ name, duration }: Scenario): number {
  if (duration <= DURATION_NS_MAX) return duration;
  throw new UserError(`${name}: a simulated market needs a duration of at most ${formatDuration(DURATION_NS_MAX)}`);
}

function checkWhole(scenario: Scenario): Finding[] {
  const findings: Finding[] = [];
  const { recorded, live } = scenario;
  const report = (key: string, message: string): unknown => findings.push({ path: [key], message });
  if (scenario.duration > DURATION_NS_MAX && exchangesOf(scenario).length === 0)
    report(
      "duration",
      scenario.duration === NEVER_NS
        ? `missing; ${DURATION}`
        : `expected at most ${formatDuration(DURATION_NS_MAX)}, found ${formatDuration(scenario.duration)}`,
    );
  if (scenario.name === LATEST) report("name", `expected another name: runs/${LATEST} always points to the newest run`);
  if (live !== undefined && live.symbol === recorded?.symbol)
    report("live", `expected one market to drive ${live.symbol}: leave recorded or live out`);
  const agents = groupsOf(scenario).reduce((sum, { spec }) => sum + spec.count, 0);
  if (agents > AGENTS_MAX) report("population", `expected at most ${AGENTS_MAX} agents in all, found ${agents}`);
  return findings;
}

function checkNames(scenario: Scenario): Finding[] {
  const groups = groupsOf(scenario);
  const findings = [
    ...repeated([
      ...scenario.venues.map(({ name }, i): [Path, string] => [["venues", i, "name"], name]),
      ...scenario.desks.map(({ name }, i): [Path, string] => [["desks", i, "name"], name]),
      ...groups.map(({ path, spec }): [Path, string] => [[...path, "name"], spec.name]),
    ]),
    ...repeated(scenario.fundamentals.map(({ symbol }, i) => [["fundamentals", i, "symbol"], symbol])),
  ];
  const byName = new Map(groups.map(({ spec }) => [spec.name, spec]));
  const isAgent = (name: string): boolean => {
    const group = byName.get(name.slice(0, name.lastIndexOf("-")));
    return group !== undefined && isAgentOf(group, name);
  };
  for (const { path, spec } of groups) {
    const { owner } = spec.account;
    if (owner !== undefined && (byName.has(owner) || isAgent(owner)))
      findings.push({
        path: [...path, "account", "owner"],
        message: `expected another name: an agent or group is called ${owner}`,
      });
  }
  for (const [v, { name, instruments }] of scenario.venues.entries()) {
    const path = ["venues", v, "name"];
    if (name === OBSERVER_NAME)
      findings.push({ path, message: `expected another name: ${name} is an actor of every run` });
    if (isAgent(name)) findings.push({ path, message: `expected another name: an agent is called ${name}` });
    findings.push(...repeated(instruments.map(({ symbol }, i) => [["venues", v, "instruments", i, "symbol"], symbol])));
  }
  return findings;
}

/** Symbols and venues that are named must be there. */
function checkReferences(scenario: Scenario): Finding[] {
  const { venues, fundamentals, live } = scenario;
  const named: { readonly path: Path; readonly symbol?: string | undefined; readonly venue?: string | undefined }[] = [
    ...groupsOf(scenario).map(({ path, spec }) => ({ path, symbol: spec.symbol, venue: spec.venue })),
    ...fundamentals.map(({ symbol }, i) => ({ path: ["fundamentals", i], symbol })),
    ...drivenSectionsOf(scenario).map(({ source, symbol, venue }) => ({ path: [source], symbol, venue })),
    ...(live === undefined ? [] : [{ path: ["live"], symbol: live.symbol, venue: live.venue }]),
  ];
  const everywhere = [...new Set(venues.flatMap(({ instruments }) => instruments.map((spec) => spec.symbol)))];
  const byVenue = new Map(venues.map((place) => [place, place.instruments.map((spec) => spec.symbol)]));
  const findings = named.flatMap(({ path, symbol, venue }) => {
    const place = venues.find(({ name }) => name === venue);
    if (venue !== undefined && place === undefined) {
      const names = venues.map(({ name }) => name);
      return [{ path: [...path, "venue"], message: `there is no venue ${venue}${hint(venue, names)}` }];
    }
    const listed = (place && byVenue.get(place)) ?? everywhere;
    if (symbol === undefined || listed.includes(symbol)) return [];
    return [
      {
        path: [...path, "symbol"],
        message: `${venue ?? "no venue"} ${venue === undefined ? "lists" : "does not list"} ${symbol}${hint(symbol, listed)}`,
      },
    ];
  });
  return [...findings, ...checkAgentVenues(scenario)];
}

/** An agent's `venues` must be there, and have its market. */
function checkAgentVenues({ agents, venues: all }: Scenario): Finding[] {
  const names = all.map(({ name }) => name);
  return agents.flatMap(({ venues, venue, markets, symbol = markets?.[0] }, index) => {
    if (venues === undefined) return [];
    const path = ["agents", index, "venues"];
    const unknown = venues.find((name) => !names.includes(name));
    if (unknown !== undefined) return [{ path, message: `there is no venue ${unknown}${hint(unknown, names)}` }];
    if (venue !== undefined && !venues.includes(venue))
      return [{ path, message: `expected the group's venue ${venue} among them, found ${venues.join(", ")}` }];
    const listed = all.flatMap(({ name, instruments }) => (venues.includes(name) ? instruments : []));
    if (symbol !== undefined && listed.every((each) => each.symbol !== symbol))
      return [{ path, message: `expected a venue that lists ${symbol}, found ${venues.join(", ")}` }];
    return repeated(venues.map((name, at) => [[...path, at], name]));
  });
}

/** A group can leak only to another group. */
function checkLeaks(scenario: Scenario): Finding[] {
  const groups = groupsOf(scenario);
  const names = groups.map(({ spec }) => spec.name);
  return groups.flatMap(({ path, spec: { name, leaksTo } }) => {
    if (leaksTo === undefined) return [];
    const place = [...path, "leaksTo"];
    if (leaksTo === name) return [{ path: place, message: "expected another group: agents know their own orders" }];
    if (names.includes(leaksTo)) return [];
    return [{ path: place, message: `there is no group ${leaksTo}${hint(leaksTo, names)}` }];
  });
}

/** An agent's own parameters go into the journal, which holds JSON values only. */
function checkPlain(value: unknown, path: Path): Finding[] {
  if (typeof value === "number" && !Number.isFinite(value))
    return [{ path, message: `expected a finite number, found ${value}` }];
  if (!(value instanceof Object)) return [];
  if (Array.isArray(value)) return value.flatMap((item, index) => checkPlain(item, [...path, index]));
  if (Object.getPrototypeOf(value) !== Object.prototype)
    return [{ path, message: "expected a plain value, found one with a tag" }];
  return Object.entries(value).flatMap(([key, item]) => checkPlain(item, [...path, key]));
}
