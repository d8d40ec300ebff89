import { decimalGrid } from "../../core/decimal.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import { expectedValue, limitValue } from "../desk/limit-value.ts";
import { checkBudgets, checkMoneyOfAgents } from "./check-budgets.ts";
import { checkBus, checkFeatures, checkStrategies } from "./check-desk-signal.ts";
import type { DeskSpec, LimitSpec } from "./desk-schema.ts";
import type { Finding, Path } from "./finding.ts";
import { agentNameOf, groupsOf } from "./groups.ts";
import { hint } from "./name-checks.ts";
import type { GroupSpec, Scenario } from "./schema.ts";
import { checkEnsemble } from "./check-ensemble.ts";
import { checkSwarm } from "./check-swarm.ts";
import { checkDivision } from "./division.ts";

/** Desks that are named must be there, and what their limits name too. */
export function checkDesks(scenario: Scenario): Finding[] {
  const desks = scenario.desks.map(({ name }) => name);
  const assets = assetsOf(scenario);
  const findings = groupsOf(scenario).flatMap(({ path, spec }) => {
    const found: Finding[] = [];
    if (spec.desk === undefined) {
      if (spec.strategy !== undefined)
        found.push({ path: [...path, "strategy"], message: "expected a desk beside it: strategies are a desk's" });
    } else if (!desks.includes(spec.desk)) {
      found.push({ path: [...path, "desk"], message: `there is no desk ${spec.desk}${hint(spec.desk, desks)}` });
    } else found.push(...checkValue(scenario, path, spec));
    return found;
  });
  findings.push(...checkMoneyOfAgents(scenario));
  const symbols = scenario.venues.flatMap(({ instruments }) => instruments.map(({ symbol }) => symbol));
  for (const [at, { markets = symbols, symbol }] of scenario.agents.entries()) {
    const path = ["agents", at, "markets"];
    for (const unknown of markets.filter((each) => !symbols.includes(each)))
      findings.push({ path, message: `no venue lists ${unknown}${hint(unknown, symbols)}` });
    if (markets !== symbols && symbol !== undefined && !markets.includes(symbol))
      findings.push({ path, message: `expected the group's symbol ${symbol} among them` });
  }
  for (const [d, desk] of scenario.desks.entries()) {
    const path = ["desks", d];
    if (!groupsOf(scenario).some(({ spec }) => spec.desk === desk.name))
      findings.push({
        path,
        message: `no group of agents is on the desk ${desk.name}: give one \`desk: ${desk.name}\``,
      });
    if (desk.reports !== undefined && !assets.includes(desk.reports))
      findings.push({
        path: [...path, "reports"],
        message: `no instrument has ${desk.reports}${hint(desk.reports, assets)}`,
      });
    for (const field of ["cash", "credit"] as const) {
      for (const asset of Object.keys(desk[field])) {
        if (!assets.includes(asset))
          findings.push({ path: [...path, field, asset], message: `no instrument has ${asset}${hint(asset, assets)}` });
      }
    }
    const unstoppable = scenario.venues.find(({ rules }) => rules.killSwitch?.enabled !== true);
    if (desk.watcher !== undefined && unstoppable !== undefined)
      findings.push({
        path: [...path, "watcher"],
        message: `expected the rule killSwitch at ${unstoppable.name}: by it the watcher halts the desk there`,
      });
    const venues = scenario.venues.map((venue) => venue.name);
    for (const field of ["rateLimits", "feeds"] as const) {
      for (const [place, { venue }] of desk[field].entries()) {
        if (venue !== undefined && !venues.includes(venue))
          findings.push({
            path: [...path, field, place, "venue"],
            message: `there is no venue ${venue}${hint(venue, venues)}`,
          });
      }
    }
    for (const [k, kill] of desk.kill.entries()) {
      const there = [...path, "kill", k];
      for (const message of checkScope(scenario, desk, kill)) findings.push({ path: [...there, "of"], message });
      if (kill.at > scenario.duration)
        findings.push({ path: [...there, "at"], message: "expected a time within the run's duration" });
    }
    const ofSignals = [
      ...checkEnsemble(scenario, desk, decimalsOf(scenario, reportsOf(scenario, desk))),
      ...checkBudgets(desk, namesOf(scenario, desk, "strategy")),
      ...checkSwarm(desk, namesOf(scenario, desk, "strategy")),
      ...checkDivision(scenario, desk),
      ...checkFeatures(desk.features),
      ...checkBus(desk, scenario.desks),
      ...checkStrategies(desk.strategies, namesOf(scenario, desk, "strategy"), scenario.duration),
    ];
    findings.push(...ofSignals.map((found) => ({ ...found, path: [...path, ...found.path] })));
    const earlier = new Set<string>();
    for (const [l, limit] of desk.limits.entries()) {
      findings.push(
        ...checkLimit(scenario, desk, limit, earlier).map(([key, message]) => ({
          path: [...path, "limits", l, key],
          message,
        })),
      );
    }
  }
  return findings;
}

/** A scope that does not exist, of a limit or of the kill switch. */
export function checkScope(
  scenario: Scenario,
  desk: DeskSpec,
  { scope, of }: Pick<LimitSpec, "scope" | "of">,
): string[] {
  const names = namesOf(scenario, desk, scope);
  if (names.includes(of)) return [];
  const problem = of === "portfolio" ? `is missing: name the ${scope}` : `there is no ${scope} ${of}`;
  return [`${problem}${hint(of, names)}`];
}

function checkLimit(
  scenario: Scenario,
  desk: DeskSpec,
  spec: LimitSpec,
  earlier: Set<string>,
): (readonly [key: string, message: string])[] {
  const found: (readonly [string, string])[] = [];
  for (const message of checkScope(scenario, desk, spec)) found.push(["of", message]);
  const key = JSON.stringify([spec.scope, spec.of, spec.limit, spec.at]);
  if (earlier.has(key)) found.push(["limit", `${spec.limit} is set above already: leave one out`]);
  earlier.add(key);
  if ((spec.at ?? 0) > scenario.duration) found.push(["at", "expected a time within the run's duration"]);
  const entry = LIMITS.find(({ name }) => name === spec.limit);
  if (
    entry !== undefined &&
    spec.value !== "none" &&
    limitValue(entry.unit, spec.value, decimalsOf(scenario, reportsOf(scenario, desk))) === undefined
  )
    found.push(["value", `${expectedValue(entry.unit)}, found ${String(spec.value)}`]);
  return found;
}

function namesOf(scenario: Scenario, desk: DeskSpec, scope: LimitSpec["scope"]): readonly string[] {
  const groups = groupsOf(scenario).filter(({ spec }) => spec.desk === desk.name);
  switch (scope) {
    case "agent":
      return groups.flatMap(({ spec }) => Array.from({ length: spec.count }, (_, i) => agentNameOf(spec.name, i + 1)));
    case "strategy":
      return [...new Set(groups.map(({ spec }) => spec.strategy ?? spec.name))];
    case "venue":
      return scenario.venues.map(({ name }) => name);
    case "instrument":
      return [...new Set(scenario.venues.flatMap(({ instruments }) => instruments.map(({ symbol }) => symbol)))];
    case "swarm":
      return desk.swarm === undefined ? [] : ["swarm"];
    case "portfolio":
      return ["portfolio"];
  }
}

function assetsOf({ venues }: Scenario): readonly string[] {
  return [...new Set(venues.flatMap(({ instruments }) => instruments.flatMap(({ base, quote }) => [base, quote])))];
}

/** A desk must be able to value its agents' trades. */
function checkValue(scenario: Scenario, path: Path, group: GroupSpec): Finding[] {
  const desk = scenario.desks.find(({ name }) => name === group.desk);
  const quote = quoteOf(scenario, group);
  if (desk === undefined || quote === undefined) return [];
  const reports = reportsOf(scenario, desk);
  if (!assetsOf(scenario).includes(reports) || valuedIn(scenario, reports).has(quote)) return [];
  const message = `${desk.name} counts in ${reports}, and no instrument leads there from ${quote}: list one, or set what the desk \`reports\``;
  return [{ path: [...path, "desk"], message }];
}

/** What the instrument is paid in that a group trades. */
function quoteOf({ venues }: Scenario, { venue, symbol }: GroupSpec): string | undefined {
  return venues
    .filter(({ name }) => venue === undefined || name === venue)
    .flatMap(({ instruments }) => instruments)
    .find((instrument) => symbol === undefined || instrument.symbol === symbol)?.quote;
}

/** An asset, and all others that instruments lead from to it. */
function valuedIn({ venues }: Scenario, reports: string): ReadonlySet<string> {
  const valued = new Set([reports]);
  // Grows while it is walked.
  for (const asset of valued) {
    for (const { base, quote } of venues.flatMap(({ instruments }) => instruments)) {
      if (base === asset) valued.add(quote);
      if (quote === asset) valued.add(base);
    }
  }
  return valued;
}

/** The asset in which a desk counts. */
export function reportsOf({ venues }: Scenario, { reports }: DeskSpec): string {
  return reports ?? venues[0].instruments[0].quote;
}

/** Decimals of an asset's smallest unit: as fine as the finest instrument needs it. */
export function decimalsOf({ venues }: Scenario, asset: string): number {
  let decimals = 0;
  for (const { base, quote, tick, lot } of venues.flatMap(({ instruments }) => instruments)) {
    const lotScale = scaleOf(lot);
    if (base === asset) decimals = Math.max(decimals, lotScale);
    if (quote === asset) decimals = Math.max(decimals, scaleOf(tick) + lotScale);
  }
  return decimals;
}

/** Of a step; 0 where it is none, which is another finding. */
function scaleOf(step: string): number {
  try {
    return decimalGrid(step).scale;
  } catch {
    return 0;
  }
}
