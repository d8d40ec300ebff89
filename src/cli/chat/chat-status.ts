import { blockText, alertDetail } from "../../desk/model/block-kinds.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { hedgeStatusText } from "../../live/desk/hedges-status.ts";
import type { HoldingStatus } from "../../live/desk/holdings-status.ts";
import { holdingText } from "../../live/desk/holdings-status.ts";
import { moneyText, percentText, signed } from "../../core/figure-text.ts";
import { shownName } from "../../results/summary/shown-names.ts";
import { memberStateText } from "../../results/summary/swarm-summary.ts";
import { heldBackText } from "../operate/status-text.ts";

/** Of each kind of line. A phone shows no more, and Telegram takes a second for each 4,096 characters. */
const LINES_MAX = 20;

/** How a desk stands, in paragraphs for a phone: the profit and the positions first. @param desk its folder */
export function chatStatus(status: DeskStatus, desk: string): string[] {
  const { profit, asset, orders, blocks, alerts, hedges = [], members = [] } = status;
  const positions = positionsOf(status);
  const counts = `open positions: ${positions.length}; orders besides stops: ${orders.working}`;
  // A kill is among the blocks already.
  const lasting = alerts.filter(
    ({ alert, endedNs, isFading }) => endedNs === null && isFading !== true && alert !== "killEngaged",
  );
  return [
    `${stateText(status)}; P&L ${moneyText(Number(profit))} ${asset}; ${counts}`,
    ...positionLines(positions, status),
    ...firstOf(
      positions.length === 0
        ? []
        : hedges.map((hedge) => hedgeStatusText({ ...hedge, agent: shownName(status, hedge.agent) })),
    ),
    ...firstOf(members.map((each) => `${each.name}: P&L ${moneyText(Number(each.profit))}; ${memberStateText(each)}`)),
    ...firstOf(blocks.map((block) => blockText(block, desk))),
    ...firstOf(lasting.map((each) => `${each.severity}: ${each.alert}, ${each.subject}: ${alertDetail(each, desk)}`)),
  ];
}

/** The strategies' positions. The house has the owner's own coins, and dust. */
export function positionsOf({ holdings }: DeskStatus): HoldingStatus[] {
  return holdings.filter(({ agent }) => agent !== "house");
}

/** What a flatten would close. At an exchange the house has the owner's holdings, which stay. */
export function flattenLines(status: DeskStatus): string[] {
  const lines = positionLines(positionsOf(status), status);
  const ofHouse = status.holdings.filter(({ agent }) => agent === "house");
  if (ofHouse.length === 0) return lines;
  return [
    ...lines,
    "No strategy owns the following. At an exchange they stay as they are:",
    ...firstOf(ofHouse.map(({ qty, symbol, venue }) => `${qty} ${symbol} at ${venue}`)),
  ];
}

/** Each with its exits and the price at which it could be closed. */
export function positionLines(positions: readonly HoldingStatus[], status: DeskStatus): string[] {
  const lines = positions.map((position) => {
    const { bid, ask } = status.positions[marketOf(position, status)];
    const price = isLong(position) ? bid : ask;
    if (price === "") return `${holdingText(position)}; no price now`;
    const gain = (isLong(position) ? 1 : -1) * (Number(price) / Number(position.entryPrice) - 1);
    return `${holdingText(position)}; price now ${price}, ${signed(percentText(gain))} before fees`;
  });
  return firstOf(lines);
}

/** The desk's number of a position's market. */
export function marketOf({ venue, symbol }: HoldingStatus, { positions }: DeskStatus): number {
  return positions.findIndex((market) => market.venue === venue && market.symbol === symbol);
}

export function isLong({ qty }: HoldingStatus): boolean {
  return !qty.startsWith("-");
}

function stateText(status: DeskStatus): string {
  const { kills } = status;
  const grades = new Set(kills.filter(({ scope }) => scope === "portfolio").map(({ grade }) => grade));
  if (grades.has("flatten")) return "stopped by a flatten";
  if (grades.has("halt")) return "halted";
  if (grades.has("reduceOnly")) return "paused";
  if (kills.length > 0) return "partly stopped";
  return heldBackText(status) ?? "trading";
}

function firstOf(lines: readonly string[]): string[] {
  const more = lines.length - LINES_MAX;
  return more > 0 ? [...lines.slice(0, LINES_MAX), `and ${more} more`] : [...lines];
}
