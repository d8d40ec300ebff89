import type { TraderSettings } from "../../agents/ai/settings.ts";
import { UserError } from "../../core/errors.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import { readScenarioFile } from "../../loading/inputs/read-scenario.ts";
import { withStandIns } from "../../loading/inputs/stand-ins.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { inlineLessons } from "../../world/scenario/inline-lessons.ts";
import { aiTraderParameters, traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import { isSpotExchange } from "../../world/scenario/exchange-venues.ts";
import { venueNameOf } from "../../world/scenario/groups.ts";
import { evidentAsset } from "../../world/scenario/stated-cash.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { UNSUPPORTED } from "../orders/bar-risk.ts";
import type { BacktestSettings } from "../settings.ts";

const TO_SWARM =
  "To test a scenario's agents together, name their files, or list them under members in a swarm's file, as tradeswarm new swarm does";

type Tree = Record<string, unknown>;
type Group = Scenario["population"][number];
type Limit = Scenario["desks"][number]["limits"][number];

/** What a scenario says about one AI trader that holds on other instruments too. */
export interface ScenarioTrader extends Pick<BacktestSettings, "limits"> {
  readonly name: string;
  /** With the stand-in in place of a model whose key is missing. */
  readonly settings: TraderSettings;
  readonly cash: number | undefined;
  /** The symbols that it could not sell short on its desk. */
  readonly longOnly: readonly string[];
  /** What does not hold, with the reason. */
  readonly leftOut: readonly string[];
}

/** @param changes settings by their paths, such as `model.name` @throws {UserError} */
export function readTrader(
  file: string,
  { name, changes }: { name: string | undefined; changes: Readonly<Tree> },
): ScenarioTrader {
  const scenario = readScenarioFile(file);
  const traders = scenario.population.filter((each) => traderSettingsOf(each) !== undefined);
  if (traders.length === 0)
    throw new UserError(
      `expected an agent's .ts, .js or .py file, or a scenario with an aiTrader, found ${file}${scenario.agents.length > 1 ? `. ${TO_SWARM}` : ""}`,
    );
  const group = traders.find((each) => (name === undefined ? traders.length === 1 : each.name === name));
  if (group === undefined)
    throw new UserError(
      `${file}: expected one of its AI traders ${traders.map((each) => each.name).join(", ")}${name === undefined ? ": name it with --trader" : `, found ${name}`}`,
    );
  const population = [{ ...group, parameters: changed(group.parameters, changes) }];
  const taught = inlineLessons({ ...scenario, venues: [], population }, (path) =>
    boundedFile(path, BytesMax.note).toString(),
  );
  if (taught.findings.length > 0) throw new UserError(`lessons: ${taught.findings[0].message}`);
  const settings = withStandIns(taught.scenario).population[0].parameters as unknown as TraderSettings;
  const desk = scenario.desks.find((each) => each.name === group.desk) ?? scenario.desks[0];
  const limits: Record<string, Limit["value"]> = {};
  const leftOut: string[] = [];
  for (const each of desk.limits) {
    const { limit, value } = each;
    const reason = reasonAgainst(each, group);
    if (reason !== undefined) leftOut.push(`${limit} ${value} (${reason})`);
    else if (looseness(value) < looseness(limits[limit] ?? "none")) limits[limit] = value;
  }
  if (scenario.agents.length + traders.length > 1)
    leftOut.push(`its other strategies (to test them together, list them under members in a swarm's file)`);
  leftOut.push("the scenario's venues, fees, credit, other agents and other desk settings");
  return {
    name: group.name,
    settings,
    limits,
    leftOut,
    cash: cashOf(scenario, desk, group),
    longOnly: longOnlyOf(scenario, desk, group),
  };
}

/** What the trader has on paper and live: its desk's cash, or a budget that is smaller. */
function cashOf(scenario: Scenario, desk: DeskSpec, { name, strategy = name }: Group): number | undefined {
  const own = desk.strategies.find((each) => each.name === strategy)?.budget;
  const amounts = [Number(desk.cash[evidentAsset(scenario, desk) ?? ""]), desk.budget ?? 0, own ?? 0].filter(
    (each) => each > 0,
  );
  return amounts.length === 0 ? undefined : Math.min(...amounts);
}

function longOnlyOf(scenario: Scenario, { credit, sellsHoldings }: DeskSpec, group: Group): string[] {
  const venue = scenario.venues.find(({ name }) => name === venueNameOf(scenario, group));
  if (venue?.exchange === undefined || !isSpotExchange(venue.exchange) || sellsHoldings === true) return [];
  const lent = Object.keys(credit).filter((asset) => Number(credit[asset]) > 0);
  return venue.instruments
    .map(({ symbol }) => symbol)
    .filter((symbol) => !lent.some((asset) => symbol.startsWith(asset)));
}

function reasonAgainst({ limit, scope, of, at }: Limit, { name, strategy = name }: Group): string | undefined {
  const isOwn = scope === "strategy" ? of === strategy : scope === "agent" && (of === name || of === `${name}-1`);
  if (scope !== "portfolio" && !isOwn) return `set for the ${scope} ${of}`;
  if (at !== undefined) return "set for a time of the scenario";
  if (LIMITS.find((each) => each.name === limit)?.unit === "lots") return "in lots of another instrument";
  if (limit === "moveMax") return "it would refuse orders after gaps between bars";
  return UNSUPPORTED.has(limit) ? "candles cannot check it" : undefined;
}

/** Where several scopes set a limit, the strictest holds. */
function looseness(value: Limit["value"]): number {
  if (typeof value === "boolean") return Number(!value);
  return value === "none" ? Infinity : Number.parseFloat(String(value));
}

/** The parameters are parsed already, so the changes are parsed by themselves and then copied over. */
function changed(parameters: Readonly<Tree>, changes: Readonly<Tree>): Tree {
  const result: Tree = structuredClone(parameters);
  const given: Tree = { model: { ...structuredClone(parameters["model"] as Tree), latency: undefined } };
  for (const [path, value] of Object.entries(changes)) put(given, path.split("."), value);
  const parsed = aiTraderParameters.safeParse(given);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(({ path, message }) => ({
      path: path.join(".") || "parameters",
      message,
    }));
    throw new UserError("--set and --against take the parameters of an aiTrader", { problems });
  }
  // The scenario's own file has been read into `given`.
  if (parsed.data.lessons.file !== undefined) put(result, ["lessons", "given"], undefined);
  for (const path of Object.keys(changes)) {
    const keys = path.split(".");
    put(
      result,
      keys,
      keys.reduce<unknown>((tree, key) => (tree as Tree)[key], parsed.data),
    );
  }
  return result;
}

function put(tree: Tree, [key, ...rest]: readonly string[], value: unknown): void {
  tree[key] = rest.length === 0 ? value : { ...(tree[key] as Tree | undefined) };
  if (rest.length > 0) put(tree[key] as Tree, rest, value);
}
