import { formatDuration } from "../../core/duration.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Block } from "../../desk/model/block-kinds.ts";
import { blockText, withDesk, alertDetail } from "../../desk/model/block-kinds.ts";
import { modelLines } from "../../results/report/decision-rows.ts";
import { feedRows } from "../../results/report/feed-rows.ts";
import { grouped } from "../../core/grouped.ts";
import type { DeskStatus, KillProgress } from "../../live/desk/desk-status.ts";
import { differenceText, holdingText, waitingText } from "../../live/desk/holdings-status.ts";
import { limitOrdersText } from "../../live/desk/limit-orders-status.ts";
import { styled } from "../shell/terminal.ts";
import { printable } from "../../core/printable.ts";
import { ageText } from "../../desk-host/own-data/series-watch.ts";
import { marketName } from "../../agents/market-name.ts";
import { hedgeStatusText } from "../../live/desk/hedges-status.ts";
import { shownName } from "../../results/summary/shown-names.ts";
import { amountDecimals, amountText, statusTable } from "./status-table.ts";
import { decidedOrderText } from "../../live/desk/latest-orders.ts";
import { roundedProfit } from "../../results/summary/desk-profit.ts";
import { namesOfAgent } from "../../desk/model/agent-names.ts";

/** Ids and fills that are named; the rest is in the JSON. */
const IDS_SHOWN = 5;
const BLOCKS_SHOWN = 10;
const ORDERS_SHOWN = 3;

/** How a running desk stands, for people. @param desk its folder, if commands must name it */
export function statusText(status: DeskStatus, desk?: string): string {
  const { name, profit, asset, pid, life, nowNs, sessions, positions, orders, kills } = status;
  // A desk of an older version may still be running.
  const { differences = [], blocks = [] } = status as Partial<DeskStatus>;
  const { stops = 0 } = orders;
  const time = formatDuration(Math.floor(nowNs / NS_PER_SECOND) * NS_PER_SECOND);
  const lines = sessions.map((session) => `${session.venue} ${sessionText(session, blocks)}`);
  const facts = [
    ...positions.map(({ venue, symbol, bid, ask }) => [
      `${symbol} at ${venue}`,
      `bid ${bid || "none"}, ask ${ask || "none"}`,
    ]),
    [
      "orders working",
      `${orders.working + stops}${stops === 0 ? "" : `, of which stops ${stops}`}${unknownText(orders.unknown)}`,
    ],
    ["accounts compared", grouped(String(status.reconciliations))],
    ["mismatches", countsText(status.mismatches)],
    // These are about orders. Beside active alerts, "none" would read as if all were well.
    ...(Object.keys(status.alarms).length === 0 ? [] : [["order alarms", countsText(status.alarms)]]),
    ...pairRows(status),
    ...busRows(status),
    ...ownDataRows(status),
    ...feedRows(status),
    ...refusedRows(status, desk),
  ];
  const held = positionLines(status).map((line) => `  ${line}`);
  return [
    `${styled("bold", `Desk ${status.title ?? name}`)}  ${tradingText({ ...status, blocks })}  ${lines.join(", ")}  ${time}, epoch ${life}, process ${pid}`,
    `${styled("bold", amountText(profit, status))} ${asset}${partsText(status)}`,
    // What is wrong comes first, since a small terminal shows no more than the beginning.
    ...blockLines(blocks, desk),
    ...kills.map((kill) => `  ${styled("red", killText({ ...kill, name: namesOfAgent(status, kill.name).title }))}`),
    ...strayFillLines(status, desk),
    ...alertLines(status, desk),
    ...(status.chatProblems ?? []).map((problem) => `  ${styled("yellow", `warning: ${problem}`)}`),
    ...differences.map((each) => `  ${styled("red", `${differenceText(each)}: see ${commandFor(desk, "reconcile")}`)}`),
    ...modelLines(status).map((line) => `  ${line}`),
    "",
    statusTable(status),
    "",
    ...(held.length === 0 ? [] : [...held, ""]),
    ...latestOrderLines(status),
    ...facts.map(([what, found]) => `  ${what.padEnd(18)} ${found}`),
  ].join("\n");
}

function partsText(status: DeskStatus): string {
  if (status.profitParts === undefined || Number.isNaN(Number(status.profit))) return "";
  const { realized, unrealized } = roundedProfit(status.profitParts, amountDecimals(status));
  return `: realized ${amountText(realized, status)} after costs, open ${amountText(unrealized, status)}`;
}

function latestOrderLines(status: DeskStatus): string[] {
  const lines = (status.latestOrders ?? []).slice(-ORDERS_SHOWN).map((order) => {
    const age = formatDuration(Math.max(0, Math.floor((status.nowNs - order.timeNs) / NS_PER_SECOND)) * NS_PER_SECOND);
    return `    ${decidedOrderText({ ...order, agent: shownName(status, order.agent) })}; ${age} ago`;
  });
  return lines.length === 0 ? [] : ["  latest orders", ...lines, ""];
}

/** What each agent holds and has ordered, with its exits. */
function positionLines(status: DeskStatus): string[] {
  const { positions, strategies } = status;
  // A desk of an older version may still be running.
  const { holdings = [], waiting = [], hedges = [], limitOrders = [] } = status as Partial<DeskStatus>;
  const named = <Item extends { readonly agent: string }>(item: Item): Item => ({
    ...item,
    agent: shownName(status, item.agent),
  });
  const otherLots = positions.flatMap(({ venue, symbol, holders }) =>
    Object.entries(holders)
      .filter(
        ([agent]) => !holdings.some((each) => each.agent === agent && each.venue === venue && each.symbol === symbol),
      )
      .map(
        ([agent, lots]) => `${shownName(status, agent)} holds ${grouped(String(lots))} lots of ${symbol} at ${venue}`,
      ),
  );
  return [
    ...holdings.map((each) => holdingText(named(each))),
    ...otherLots,
    ...hedges.map((each) => hedgeStatusText(named(each))),
    ...limitOrders.map((each) => limitOrdersText({ ...named(each), symbol: marketName(each, positions) })),
    ...waiting.map((each) => waitingText({ ...named(each), symbol: marketName(each, positions) })),
    ...strategies
      .filter(({ state }) => state === "shadow")
      .map(
        ({ name, profit }) =>
          `${name} would have made ${amountText(profit, status)} ${status.asset} in shadow, since this start or its last switch`,
      ),
  ];
}

export function blockLines(blocks: readonly Block[], desk: string | undefined): readonly string[] {
  const lines = blocks.slice(0, BLOCKS_SHOWN).map((block) => {
    const text = blockText(block, desk);
    return `  ${styled(block.waitsFor === "person" ? "red" : "yellow", text)}`;
  });
  const more = blocks.length - lines.length;
  return more > 0 ? [...lines, `  and ${more} more: see ${commandFor(desk, "status --json")}`] : lines;
}

/** Alerts that last. */
function alertLines({ alerts }: DeskStatus, desk: string | undefined): readonly string[] {
  return alerts
    .filter(({ endedNs }) => endedNs === null)
    .map(({ severity, alert, subject, runbook, isFading, ...found }) => {
      if (isFading === true) return styled("dim", `  just over: ${alert}, ${subject}`);
      const text = `  ${severity}: ${alert}, ${subject}: ${alertDetail(found, desk)}`;
      return `${styled(severity === "critical" ? "red" : "yellow", text)}  ${styled("dim", runbook)}`;
    });
}

/** The latest messages of market data that the desk made nothing of, by the numbers under which they can be tried again. */
function refusedRows({ refusedMessages }: DeskStatus, desk: string | undefined): string[][] {
  if (refusedMessages.length === 0) return [];
  const latest = refusedMessages.slice(-IDS_SHOWN).map(({ number, reason }) => `${number} ${reason}`);
  return [
    [
      "refused messages",
      `${latest.join(", ")}: ${commandFor(desk, `retry ${refusedMessages.at(-1)?.number}`)} tries the last one again`,
    ],
  ];
}

/** How far a kill has come. */
export function killText({ grade, scope, name, by, gone, pending, unknown, open }: KillProgress): string {
  const what = scope === "portfolio" || scope === "swarm" ? "everything" : `${scope} ${name}`;
  const orders = `${grade} ${what} (${by}): ${gone} orders canceled or ended, ${pending} pending${unknownText(unknown)}`;
  if (open.length > 0) return `${orders}; holds ${open.join(", ")}`;
  const isFlat = grade === "flatten" && pending === 0 && unknown.length === 0;
  return isFlat ? `${orders}; none of its positions is left open` : orders;
}

/** Fills that match no order, with the numbers by which they are claimed. */
function strayFillLines({ strayFills }: DeskStatus, desk: string | undefined): readonly string[] {
  const lines = strayFills.slice(0, IDS_SHOWN).map(({ number, reason, side, lots, symbol, price, venue }) => {
    const fill = `${side} ${grouped(String(lots))} ${symbol} at ${price}, ${venue}`;
    return `  ${styled("red", `fill ${number} has no owner: ${fill} (${reason}). Assign it: ${commandFor(desk, `claim ${number} --agent NAME`)}`)}`;
  });
  const more = strayFills.length - lines.length;
  return more > 0 ? [...lines, `  and ${more} more`] : lines;
}

function sessionText({ venue, isUp }: DeskStatus["sessions"][number], blocks: readonly Block[]): string {
  if (blocks.some(({ name, subject }) => name === "keyRefused" && subject === venue))
    return styled("red", "KEY REFUSED");
  return isUp ? styled("green", "up") : styled("red", "DOWN");
}

function tradingText(status: DeskStatus): string {
  const { kills } = status;
  const heldBack = heldBackText(status);
  if (kills.length === 0) return heldBack === undefined ? styled("green", "trading") : styled("yellow", heldBack);
  if (isPaused(kills)) return styled("yellow", "PAUSED");
  return styled("red", kills.some(({ scope }) => scope === "portfolio") ? "STOPPED" : "partly stopped");
}

/** Undefined unless orders wait for a person or for a fault to pass. */
export function heldBackText({ blocks, strategies }: DeskStatus): string | undefined {
  if (!blocks.some(({ waitsFor }) => waitsFor === "person" || waitsFor === "recovery")) return undefined;
  const heldCount = strategies.filter(({ hold, state }) => hold !== undefined || state !== "enabled").length;
  return heldCount > 0 && heldCount < strategies.length ? "partly held back" : "held back";
}

/** Whether the whole desk may only reduce, and nothing more is stopped. */
export function isPaused(kills: readonly KillProgress[]): boolean {
  return kills.length > 0 && kills.every(({ scope, grade }) => scope === "portfolio" && grade === "reduceOnly");
}

function commandFor(desk: string | undefined, words: string): string {
  return withDesk(`tradeswarm ${words}`, desk);
}

function unknownText(ids: readonly string[]): string {
  if (ids.length === 0) return "";
  const more = ids.length > IDS_SHOWN ? ` and ${ids.length - IDS_SHOWN} more` : "";
  return `, of unknown fate ${ids.slice(0, IDS_SHOWN).join(", ")}${more}`;
}

function countsText(counts: Readonly<Record<string, number>>): string {
  const entries = Object.entries(counts);
  return entries.length === 0 ? "none" : entries.map(([what, count]) => `${what} ${grouped(String(count))}`).join(", ");
}

function ownDataRows({ ownData = [] }: DeskStatus): string[][] {
  const rows = ownData.map(({ name, symbol, value, ageMs, isText = false, isStale, fault }): [string, string] => {
    const nothing = isText ? "no text yet" : "no value yet";
    const known = ageMs === null ? nothing : `${value ?? "newest text"}, ${ageText(ageMs)} old`;
    return [
      printable(`${name} of ${symbol}`),
      `${known}${isStale ? ", STALE" : ""}${fault === null ? "" : ", UNREADABLE"}`,
    ];
  });
  return [...new Map(rows)];
}

function busRows({ bus }: DeskStatus): string[][] {
  if (bus === undefined) return [];
  if (bus.broker !== null) return [["bus", `DOWN: ${bus.broker}; ${bus.inOutage}`]];
  const desks = Object.entries(bus.desks).map(([name, problem]) => `${name}: ${problem ?? "heard"}`);
  const notKept = bus.notKept === undefined ? [] : [`keeps no signals: ${bus.notKept}`];
  const skipped = bus.skipped === undefined ? [] : [`skipped as not ours: ${bus.skipped}`];
  return [["bus", ["up", ...desks, ...notKept, ...skipped].join("; ")]];
}

function pairRows({ pairProblems }: DeskStatus): string[][] {
  if (pairProblems === undefined) return [];
  const { standby, keeper } = pairProblems;
  return [
    ["standby", standby === null ? "ready" : `NOT READY: ${standby}`],
    [
      "lease",
      keeper === null ? "renewed" : `${keeper.startsWith("on the standby") ? "FAILING" : "NOT RENEWED"}: ${keeper}`,
    ],
  ];
}
