// The one table of `status`, with a row for each strategy or member.
import { sum } from "../../core/statistics/descriptive.ts";
import type { DeskAgentSummary, DeskSummary } from "../../results/summary/desk-summary.ts";
import { grouped } from "../../core/grouped.ts";
import { shownName } from "../../results/summary/shown-names.ts";
import { memberStateText, weightText } from "../../results/summary/swarm-summary.ts";
import { table } from "../shell/terminal.ts";

/** A hundredth of these would hide most amounts. */
const DEAR_COINS = /^(?:W?BTC|XBT|W?ETH|BNB|SOL)$/;
const COLUMNS = [
  "state",
  "weight",
  "equity",
  "P&L",
  "unrealized",
  "fees",
  "funding",
  "transferred",
  "due",
  "fills",
  "denied",
] as const;

type Row = { readonly name: string } & Partial<Record<(typeof COLUMNS)[number], string | undefined>>;

/** Columns in which no row has anything are left out. */
export function statusTable(desk: DeskSummary): string {
  const names = new Set([
    ...(desk.members ?? desk.strategies).map(({ name }) => name),
    ...desk.agents.map(({ strategy }) => strategy),
  ]);
  // The house has books of its own, for what no strategy holds.
  for (const { name, realized, unrealized, fees, funding } of desk.books)
    if ([realized, unrealized, fees, funding].some((amount) => Number(amount) !== 0)) names.add(name);
  const rows = [...names].flatMap((name) => strategyRows(desk, name));
  const columns = COLUMNS.filter((column) => rows.some((row) => row[column] !== undefined));
  const head = [desk.members === undefined ? "strategy" : "member", ...columns];
  return table([head, ...rows.map((row) => [row.name, ...columns.map((column) => row[column] ?? "")])], {
    indent: "  ",
  });
}

/** An amount of the desk's asset, in cents. */
export function amountText(amount: string | number, desk: Pick<DeskSummary, "asset">): string {
  if (Number.isNaN(Number(amount))) return String(amount);
  const text = Number(amount).toFixed(amountDecimals(desk));
  return grouped(Number(text) === 0 ? text.replace("-", "") : text);
}

export function amountDecimals({ asset }: Pick<DeskSummary, "asset">): number {
  return DEAR_COINS.test(asset) ? 6 : 2;
}

/** A strategy's row, and below it those of the agents that have names of their own. */
function strategyRows(desk: DeskSummary, name: string): Row[] {
  const member = desk.members?.find((each) => each.name === name);
  const books = desk.books.find((each) => each.name === name);
  const agents = desk.agents.filter(({ strategy }) => strategy === name);
  const money = (amount: string | undefined): string | undefined => amount && amountText(amount, desk);
  const unlessZero = (amount: string | undefined): string | undefined =>
    Number(amount) === 0 ? undefined : money(amount);
  const row: Row = {
    name,
    state: stateText(desk, name),
    ...totalsOf(agents, desk),
    ...(member && { weight: weightText(member.weight), equity: money(member.equity), "P&L": money(member.profit) }),
    unrealized: money(books?.unrealized),
    fees: money(books?.fees),
    funding: unlessZero(books?.funding),
    transferred: unlessZero(member?.transferred),
    due: unlessZero(member?.due),
  };
  if (books !== undefined && member === undefined && agents.length === 0)
    row["P&L"] = amountText(
      Number(books.realized) + Number(books.unrealized) - Number(books.fees) + Number(books.funding),
      desk,
    );
  const named = agents.filter((agent) => shownName(desk, agent.name) !== name);
  return [row, ...named.map((agent) => ({ name: `  ${agent.name}`, ...totalsOf([agent], desk) }))];
}

function stateText({ members, strategies }: DeskSummary, name: string): string | undefined {
  const member = members?.find((each) => each.name === name);
  const strategy = strategies.find((each) => each.name === name);
  const shown = member ?? (strategy?.state === "enabled" ? strategy : undefined);
  const state = shown === undefined ? strategy?.state : memberStateText(shown);
  // The reason is that of its last switch, and explains only why it is not enabled.
  if (strategy?.state === "enabled") return state;
  return strategy?.reason === undefined ? state : `${state}: ${strategy.reason}`;
}

function totalsOf(agents: readonly DeskAgentSummary[], desk: DeskSummary): Omit<Row, "name"> {
  const denied = sum(agents.flatMap((agent) => Object.values(agent.denied)));
  return {
    "P&L": amountText(sum(agents.map(({ profit }) => Number(profit))), desk),
    fills: grouped(String(sum(agents.map(({ fills }) => fills)))),
    denied: grouped(String(denied)),
  };
}
