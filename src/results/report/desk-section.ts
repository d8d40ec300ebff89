import { scopeText } from "../../desk/monitor/scope-text.ts";
import type { DeskAlertSummary, DeskSummary } from "../summary/desk-summary.ts";
import { countText, grouped } from "../../core/grouped.ts";
import { legsText } from "../summary/locked-in.ts";
import { feedRows } from "./feed-rows.ts";
import { BOOK_HEAD, bookRows } from "./book-rows.ts";
import { STRATEGY_HEAD, strategyRows } from "./strategy-rows.ts";
import type { SummarySection } from "./summary-section.ts";
import { countsText, timeText } from "./summary-section.ts";
import { decisionRows } from "./decision-rows.ts";
import { ALLOCATED } from "../../desk/strategies/allocation.ts";
import { ensembleTables } from "./ensemble-tables.ts";
import type { TextTable } from "./table.ts";
import { advisersTable } from "../performance/findings/advisers.ts";
import { deskAdvisers } from "../performance/sources/desk-details.ts";
import { namesOfAgent } from "../../desk/model/agent-names.ts";

/** Where a desk ran: in a simulation, or by itself on paper or live. */
type Setting = "simulation" | "real";

/** What a desk came to: by agent, by strategy, by large order, and whatever a person should look at. */
export function deskSection(desk: DeskSummary, setting: Setting = "real"): SummarySection {
  const agents = desk.agents.map(({ name, strategy, profit, intents, fills, denied }) => [
    name,
    strategy,
    grouped(profit),
    countText(intents),
    countText(fills),
    countsText(denied),
  ]);
  const tables: readonly TextTable[] = [
    { head: ["", "strategy", "P&L", "intents", "fills", "denied"], rows: agents },
    { head: STRATEGY_HEAD, rows: strategyRows(desk) },
    { head: BOOK_HEAD, rows: bookRows(desk) },
    ...ensembleTables(desk),
  ];
  return {
    title: `Desk ${desk.name}: ${grouped(desk.profit)} ${desk.asset}`,
    subject: `desk ${desk.name}`,
    tables: [...tables.filter(({ rows }) => rows.length > 0), ...deskDetails(desk, setting)],
  };
}

/** The tables that do not divide its profit: models, large orders, checks and alerts. */
export function deskDetails(desk: DeskSummary, setting: Setting = "real"): TextTable[] {
  const executions = desk.executions.map((each) => [
    namesOfAgent(desk, each.agent).title,
    each.algorithm,
    countText(each.filledLots),
    countText(each.orderedLots),
    `${each.slippageBps.toFixed(2)} bp`,
    `${each.shortfallBps.toFixed(2)} bp`,
  ]);
  const traders = (desk.aiTraders ?? []).filter(({ adviser }) => adviser === undefined);
  const advisers = advisersTable(deskAdvisers([desk]));
  const tables: readonly TextTable[] = [
    {
      head: [],
      rows: traders.flatMap((each) => decisionRows({ ...each, agent: namesOfAgent(desk, each.agent).title })),
      align: "left",
    },
    { head: advisers.head.with(0, "adviser"), rows: advisers.rows },
    { head: ["", "algorithm", "filled", "of", "slippage", "shortfall"], rows: executions },
    { head: [], rows: factsOf(desk, setting), align: "left" },
    { head: ["alert", "from", "about", "what to do"], rows: desk.alerts.map(alertRow), align: "left" },
  ];
  return tables.filter(({ rows }) => rows.length > 0);
}

function factsOf(desk: DeskSummary, setting: Setting): readonly (readonly string[])[] {
  return [
    ...(desk.lockedIn ?? []).map((each) => [
      "locked-in gain",
      `${grouped(each.gain)} ${desk.asset} on ${legsText(each)}. ${each.assumes}`,
    ]),
    ...desk.agents.flatMap(({ name, cut }) =>
      cut === undefined ? [] : [["orders cut", `${namesOfAgent(desk, name).title}: ${countsText(cut)}`]],
    ),
    ...Object.entries(desk.notices ?? {}).map(([text, count]) => [
      "note",
      count > 1 ? `${text} (${count} times)` : text,
    ]),
    ["accounts compared", `${countText(desk.reconciliations)}, halted by it ${desk.halts}`],
    ["mismatches", countsText(desk.mismatches)],
    ...(Object.keys(desk.alarms).length === 0 ? [] : [["order alarms", countsText(desk.alarms)]]),
    ...feedRows(desk),
    ...desk.limitChanges
      .filter(({ by }) => by !== ALLOCATED)
      .map(({ atNs, by, scope, of, limit, before, value }) => [
        "limit changed",
        `${timeText(atNs)} by ${by}: ${limit} of ${scopeText({ kind: scope, name: namesOfAgent(desk, of).title })} from ${before} to ${value}`,
      ]),
    ["alert notifications", notificationsText(desk, setting)],
    ...auditRows(desk.audit),
  ];
}

function notificationsText({ notifications }: DeskSummary, setting: Setting): string {
  const counts = countsText(notifications);
  if (setting === "real" || Object.keys(notifications).length === 0) return counts;
  return `${counts} were due; a simulation sends none, unless run has --tell-alerts`;
}

function auditRows(audit: DeskSummary["audit"]): readonly (readonly string[])[] {
  if (audit === undefined) return [];
  const { orders, breaches, booksAreEqual } = audit;
  return [
    ["limits broken", `by ${countText(breaches)} of ${countText(orders)} orders`],
    ["books", booksAreEqual ? "equal the venues'" : "DIFFER from the venues'"],
  ];
}

function alertRow({
  alert,
  severity,
  subject,
  detail,
  sinceNs,
  endedNs,
  runbook,
}: DeskAlertSummary): readonly string[] {
  return [
    `${severity}: ${alert}`,
    `${timeText(sinceNs)} ${endedNs === null ? "on" : `to ${timeText(endedNs)}`}`,
    `${subject}: ${detail}`,
    runbook,
  ];
}
