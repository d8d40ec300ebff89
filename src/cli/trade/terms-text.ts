import { budgetOf } from "../../world/desk/desk-accounts.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { chatsOfDesk, type SettledDesk } from "./settle-terms.ts";
import { venueSharesOf } from "../../world/scenario/division.ts";

/** A row of the terms that a start prints. */
export function termLine(label: string, text: string): string {
  return `  ${label.padEnd(8)} ${text}`;
}

export function budgetText(amount: number, asset: string | undefined): string {
  return `${amount}${asset === undefined ? "" : ` ${asset}`} and its own profit, for positions and working orders together`;
}

/** What a scenario's desk trades, with how much and within which limits. */
export function scenarioLines(scenario: Scenario, desk: SettledDesk): string[] {
  const { spec } = desk;
  const groups = groupsOf(scenario).filter((group) => group.spec.desk === spec.name);
  const symbols = new Set(scenario.venues.flatMap(({ instruments }) => instruments.map(({ symbol }) => symbol)));
  const limits = spec.limits.filter(({ at }) => at === undefined).map(limitText);
  const chats = chatsOfDesk(spec);
  return [
    `${spec.name} runs ${some(groups.map((group) => group.spec.name))} on ${some([...symbols])}`,
    ...moneyLines(scenario, desk),
    ...spec.strategies.flatMap(({ name, budget }) =>
      budget === undefined ? [] : termLine("", `of that, ${name} has ${Number(budget.toPrecision(12))}`),
    ),
    ...scenario.agents.flatMap(({ name, desk: host, leverage = 1 }) =>
      host === spec.name && leverage > 1 ? termLine("leverage", `${name} may hold ${leverage} times its equity`) : [],
    ),
    termLine("limits", some(limits) || "none (the desk's limits in the scenario set them)"),
    ...(chats.length === 0 ? [] : [termLine("notify", chats.join(", "))]),
  ];
}

function moneyLines(scenario: Scenario, { spec, account, kept, stated }: SettledDesk): string[] {
  const budget = budgetOf(spec, scenario);
  const cash = Object.entries(spec.cash).map(([asset, amount]) => `${amount} ${asset}`);
  if (budget === undefined && account !== "live") return [termLine("cash", cash.join(", ") || "none")];
  if (budget === undefined) return [termLine("budget", "none: it may use the whole account (--cash bounds it)")];
  const lines = [termLine("budget", budgetText(budget, stated?.asset))];
  const parts = venueSharesOf(scenario, spec)?.map(
    (share, at) => `${Number((share * budget).toPrecision(12))} at ${scenario.venues[at].name}`,
  );
  if (parts !== undefined) lines.push(termLine("", parts.join(", ")));
  if (kept?.given !== undefined) lines.push(termLine("", "from --cash, which holds until you give another"));
  else if (account === "live" && spec.budget === stated?.amount)
    lines.push(termLine("", "the scenario's cash; --cash gives another amount, and --whole-account all"));
  if (account === "live" && stated !== undefined && stated.uncounted.length > 0)
    lines.push(termLine("", `its cash in ${stated.uncounted.join(" and ")} adds nothing to that`));
  return lines;
}

function limitText({ scope, of, limit, value }: DeskSpec["limits"][number]): string {
  return `${limit}=${value}${scope === "portfolio" ? "" : ` (${of})`}`;
}

function some(names: readonly string[]): string {
  return names.length <= 12 ? names.join(", ") : `${names.slice(0, 10).join(", ")} and ${names.length - 10} more`;
}
