// An AI trader as a member of a swarm: its settings and limits come from its scenario, its money and market from the swarm.
import { UserError } from "../../core/errors.ts";
import { sourceOf } from "../../loading/code/kept-code.ts";
import { readScenarioFile, readScenarioText } from "../../loading/inputs/read-scenario.ts";
import type { LimitTexts, Member } from "../../loading/inputs/swarm-file.ts";
import { stricter } from "../../loading/inputs/swarm-limits.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import { venueNameOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { YamlSource } from "../../world/scenario/yaml-source.ts";
import { symbolAt } from "./named-exchange.ts";
import type { OpenedMember } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import { checkFullNames, symbolsAt } from "./exchange-listings.ts";

type Tree = Readonly<Record<string, unknown>>;
type Group = Scenario["population"][number];

/** @throws {UserError} */
export function openTraderMember(member: Member, flags: StrategyFlags): OpenedMember {
  const { name, file } = member;
  if (member.intervalMs !== undefined)
    throw new UserError("interval: an AI trader has none; set its parameters timeframes and wake");
  const { exchanges = [] } = flags;
  if (exchanges.length > 1)
    throw new UserError(
      `an AI trader trades at one exchange: give it one in the swarm's file, as in exchange: ${exchanges[0]}`,
    );
  const read = (path: string): string => readScenarioText(path === "" ? sourceOf(file) : file, path);
  const scenario = readScenarioFile(file, undefined, { read, isOpenEnded: true });
  const traders = scenario.population.filter((each) => traderSettingsOf(each) !== undefined);
  const settings = traders.length === 1 ? traderSettingsOf(traders[0]) : undefined;
  if (settings === undefined) throw new UserError(`${file}: expected one AI trader, found ${traders.length}`);
  const [group] = traders;

  const venue = scenario.venues.find((each) => each.name === venueNameOf(scenario, group)) ?? scenario.venues[0];
  const own = settings.symbols.length > 0 ? settings.symbols : [group.symbol ?? venue.instruments[0].symbol];
  const typed = flags.symbol?.flatMap((each) => each.split(",")) ?? own;
  checkFullNames("symbol", typed, exchanges);
  const symbols = [
    ...new Set(symbolsAt(typed, exchanges[0]).map((symbol) => symbolAt(flags.exchange ?? "local", symbol))),
  ];

  const { population } = new YamlSource(read(""), file).value as { population: { name?: string; parameters?: Tree }[] };
  let parameters = population.find((each) => each.name === group.name)?.parameters ?? {};
  if (settings.lessons?.given !== undefined)
    parameters = {
      ...parameters,
      lessons: { ...(parameters["lessons"] as Tree), file: undefined, given: settings.lessons.given },
    };
  for (const [path, value] of Object.entries(member.parameters))
    parameters = withValue(parameters, path.split("."), value);

  const { limits, leftOut } = limitsOfTrader(scenario, group);
  const warnings = leftOut.map(
    (limit) => `${name}: the limit ${limit} of ${file} is left out, since it is not the trader's own from the start`,
  );
  if ((flags.leverage ?? 1) > 1) warnings.push(`${name}: an AI trader has no leverage`);
  return {
    path: file,
    name,
    symbols,
    watched: [],
    listings: flags.exchanges?.map((exchange) => ({ exchange, symbols, watched: [] })),
    layers: undefined,
    parameters: member.parameters,
    isPortfolio: true,
    intervalMs: undefined,
    lacksInterval: false,
    warnings,
    columns: (parameters["columns"] as string[] | undefined) ?? [],
    trader: { parameters: { ...parameters, symbols }, limits },
  };
}

/** Those of its whole desk become its own. Where several scopes set one, the strictest holds. */
function limitsOfTrader({ desks }: Scenario, group: Group): { limits: LimitTexts; leftOut: string[] } {
  const { name, strategy = name } = group;
  const limits: Record<string, LimitTexts[string]> = {};
  const leftOut: string[] = [];
  for (const { scope, of, limit, value, at } of desks.find((desk) => desk.name === group.desk)?.limits ?? []) {
    const isOwn =
      scope === "portfolio" || (scope === "strategy" && of === strategy) || (scope === "agent" && of === `${name}-1`);
    if (!isOwn || at !== undefined) leftOut.push(limit);
    else if (value !== "none") limits[limit] = stricter(limit, value, limits[limit]);
  }
  return { limits, leftOut };
}

function withValue(tree: Tree, [key, ...rest]: readonly string[], value: unknown): Tree {
  return { ...tree, [key]: rest.length === 0 ? value : withValue((tree[key] ?? {}) as Tree, rest, value) };
}
