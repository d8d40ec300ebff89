import { unitsText } from "../../core/units-text.ts";
import type { Block } from "../../desk/model/block-kinds.ts";
import { nearestOf } from "../../desk/model/exit-prices.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import type { Alert } from "../../desk/monitor/alert-book.ts";
import { alertOfKill, killSubject } from "../../desk/monitor/health-watch.ts";
import type { Kill } from "../../desk/monitor/kill-switch.ts";
import { limitUse } from "../../desk/risk/limit-use.ts";
import type { RiskDesk } from "../../desk/risk/risk-desk.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import { blocksOf } from "../../desk-host/desk-blocks.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { ordersAtDesk } from "../../desk-host/orders-at-desk.ts";
import { holdOf, withHolds } from "../../desk-host/strategy-holds.ts";
import { limitValueText } from "../../results/summary/limit-changes.ts";
import type {
  AgentView,
  DeskView,
  HoldingView,
  Level,
  LimitView,
  MarketView,
  Money,
  OrderView,
  PositionView,
} from "./state.ts";
import { protectionOf } from "../../desk/contingent/protection.ts";
import { isBeingClosed } from "../../desk-host/close-position.ts";
import { summarizeMembers } from "../../results/summary/swarm-summary.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { addedCounts } from "../../desk-host/desk-record.ts";
import { deskProfitOf } from "../../results/summary/desk-profit.ts";
import { aboutOf } from "../../desk/model/agent-names.ts";

export const BOOK_LEVELS = 10;

/** Reads a desk as of its last valuation. Revaluing it here could move its peak equity, and so change the run. */
export function deskView(desk: Desk, nowNs: number): DeskView {
  const { path, monitor, roster } = desk;
  const { scopes, equity, listing } = path.risk.desk;
  const point = equity.points()[scopes.portfolio.number];
  const { grossUnits, netUnits } = monitor.standings.exposureOf(scopes.portfolio);
  const valued = (units: number): Money => (desk.equity.isOpen ? moneyOf(desk, units) : null);
  const forecasts = desk.models.forecasts.standings;
  const blocks = blocksToShow(desk, nowNs);
  const members = summarizeMembers(desk, valued);
  const strategies = roster.strategies.map((name, strategy) => {
    const standing = desk.equity.isOpen ? desk.strategies.standingOf(strategy) : undefined;
    const state = desk.strategies.switches.stateOf(strategy);
    return { name, state, profit: valued(standing?.profitUnits ?? 0), fills: standing?.score.fills ?? 0 };
  });
  return {
    name: desk.name,
    asset: assetOf(desk).code,
    equity: valued(point.equity),
    dayProfit: valued(point.equity - point.dayStart),
    profit: deskProfitOf(desk, valued),
    drawdown: valued(point.peak - point.equity),
    grossExposure: valued(grossUnits),
    netExposure: valued(netUnits),
    ...(listing.venues.length > 1 && {
      venueExposures: scopes.all
        .filter(({ kind }) => kind === "venue")
        .map((scope) => ({ venue: scope.name, gross: valued(monitor.standings.exposureOf(scope).grossUnits) })),
    }),
    lagNs: monitor.health.lagNs,
    positions: listing.markets.map(({ number }) => positionView(desk, { market: number, nowNs })),
    holdings: holdingViews(desk),
    closes: desk.record.closes,
    orders: [...sentOrderViews(desk), ...waitingOrderViews(desk)],
    limits: limitViews(path.risk.desk),
    denials: addedCounts(...roster.agents.map((_, agent) => desk.record.countsOf(agent).denied)),
    strategies: withHolds(strategies, desk, blocks),
    ...(members && { members: withHolds(members, desk, blocks) }),
    ...(forecasts.length > 0 && { forecasts }),
    scopes: scopes.all.map(({ kind, name }) => ({ scope: kind, name })),
    kills: desk.kill.engaged.map((kill) => {
      const { gone, pending, unknown, open } = desk.kill.status(kill);
      const { scope, grade, by } = kill;
      const symbols = open.map((market) => listing.markets[market].listed.instrument.symbol);
      return {
        scope: scope.kind,
        name: scope.name,
        ...aboutOf(scope),
        grade,
        by,
        gone,
        pending: pending + unknown.length,
        open: symbols,
      };
    }),
    ...(blocks.length > 0 && { blocks }),
    alerts: Array.from(monitor.alerts.active, ({ kind, subject, detail, command, sinceNs, ...about }) => ({
      alert: kind.name,
      severity: kind.severity,
      subject,
      ...aboutOf(about),
      detail,
      ...(command !== undefined && { command }),
      // A kill outlasts a restart, and its alert is raised anew.
      sinceNs: killOfAlert(desk, { kind, subject })?.atNs ?? sinceNs,
      ...(monitor.alerts.isFading(kind.name, subject) && { isFading: true }),
    })),
    // A desk has no clock before its first event.
    feeds: (desk.context === undefined ? [] : desk.ingest.reports()).map(({ name, messages, gaps, delayNs }) => ({
      name,
      messages,
      gaps,
      delayP99Ns: messages > 0 ? delayNs.p99 : null,
    })),
  };
}

/** The house, which has no strategy, is left out. */
export function deskAgents(desk: Desk, failed: ReadonlySet<string>, nowNs: number): AgentView[] {
  const { roster, record, path } = desk;
  const blocks = blocksToShow(desk, nowNs);
  const deciders = new Set(desk.decisions.totals.map(({ agent }) => agent));
  return roster.agents.flatMap((name, agent) => {
    const strategy = roster.strategies[roster.strategyOf[agent]];
    if (strategy === undefined) return [];
    const { fills, denied } = record.countsOf(agent);
    return {
      name,
      desk: desk.name,
      strategy,
      count: 1,
      isAi: deciders.has(name),
      profit: moneyOf(desk, desk.equity.profitOf(agent)),
      positionLots: path.portfolio.subAccounts[agent].positions.map(({ lots }) => lots),
      fills,
      denied: sum(Object.values(denied)),
      state: failed.has(name) ? "failed" : agentState(desk, agent, blocks),
    };
  });
}

/** For charts, in the order of `deskAgents`. */
export function deskProfits(desk: Desk): (number | null)[] {
  const { roster, equity } = desk;
  return roster.strategyOf.flatMap((strategy, agent) =>
    strategy in roster.strategies ? chartValueOf(desk, equity.profitOf(agent)) : [],
  );
}

/** A market as the desk's feed shows it: only the best prices, unless the desk subscribes to levels. */
export function feedMarket(desk: Desk, market: number): MarketView {
  const { bidTicks, askTicks, lastTicks = 0, isHalted } = desk.path.risk.desk.references[market];
  const book = desk.ingest.bookOf(market);
  const quote = desk.feed.lastQuote(market);
  const levelsOf = (side: Side, best: Level): Level[] => {
    if (book?.isWhole !== true) return best[0] > 0 ? [best] : [];
    const length = Math.min(BOOK_LEVELS, book.levels.levelCount(side));
    return Array.from({ length }, (_, place) => [book.levels.ticksAt(side, place), book.levels.lotsAt(side, place)]);
  };
  return {
    phase: isHalted ? "halted" : "continuous",
    lastTicks: lastTicks || null,
    bids: levelsOf(Side.buy, [bidTicks, quote?.bidLots ?? 0]),
    asks: levelsOf(Side.sell, [askTicks, quote?.askLots ?? 0]),
  };
}

/** In ordinary units, for charts. */
export function equityOf(desk: Desk): number | null {
  const { equity, scopes } = desk.path.risk.desk;
  return desk.equity.isOpen ? chartValueOf(desk, equity.equity(scopes.portfolio.number)) : null;
}

/** Before its first event a desk has neither prices nor accounts, which is no fault. */
function blocksToShow(desk: Desk, nowNs: number): Block[] {
  return desk.context === undefined ? [] : blocksOf(desk, nowNs);
}

function agentState(desk: Desk, agent: number, blocks: readonly Block[]): string {
  const { kill, path, strategies, roster } = desk;
  const { scopes, listing } = path.risk.desk;
  const held = kill.engaged.filter(({ scope }) =>
    listing.markets.every(({ number }) => scopes.of(number, agent).includes(scope)),
  );
  const grade = KILL_GRADES.findLast((each) => held.some((one) => one.grade === each));
  const state = strategies.switches.stateOf(roster.strategyOf[agent]);
  return grade ?? (state === "enabled" ? (holdOf([agent], desk, blocks) ?? "trading") : state);
}

function sentOrderViews({ path, roster }: Desk): OrderView[] {
  const { working, stops } = path.execution.orders;
  return [...working, ...stops].map(({ plan, restsAtTicks, filledLots, status, sentNs }) => ({
    id: plan.number,
    agent: roster.agents[plan.agent],
    market: plan.market,
    side: SIDE_NAMES[plan.side],
    ...(plan.stop && { isStop: true }),
    priceTicks: plan.stop?.triggerTicks ?? restsAtTicks ?? plan.limitTicks ?? null,
    openLots: plan.qtyLots - filledLots,
    filledLots,
    status,
    sentNs: sentNs ?? null,
  }));
}

function waitingOrderViews(desk: Desk): OrderView[] {
  return ordersAtDesk(desk).map(({ agent, market, side, lots, priceTicks = null }, place) => ({
    id: -1 - place,
    agent: desk.roster.agents[agent],
    market,
    side: SIDE_NAMES[side],
    isAtDesk: true,
    priceTicks,
    openLots: lots,
    filledLots: 0,
    status: "waiting",
    sentNs: null,
  }));
}

function positionView(desk: Desk, { market, nowNs }: { market: number; nowNs: number }): PositionView {
  const position = desk.path.portfolio.positions[market];
  const { lots, listed, average } = position;
  const { decimals } = desk.options.listing.assets.assets[listed.quoteAsset];
  const exitTicks = desk.equity.exitTicksOf(market)[lots > 0 ? 0 : 1];
  const { updatedNs } = desk.path.risk.desk.references[market];
  return {
    market,
    lots,
    costTicks: lots === 0 ? null : Number(average.costUnits) / Math.abs(lots) / listed.tickLotUnits,
    ...(lots !== 0 && exitTicks !== 0 && { exitTicks }),
    unrealized:
      lots !== 0 && exitTicks === 0 ? null : unitsText(position.unrealizedUnits("average", exitTicks), decimals),
    quoteAgeNs: Number.isFinite(updatedNs) ? Math.max(0, nowNs - updatedNs) : null,
  };
}

function killOfAlert(desk: Desk, { kind, subject }: Pick<Alert, "kind" | "subject">): Kill | undefined {
  return desk.kill.engaged.find((kill) => alertOfKill(kill) === kind.name && killSubject(kill) === subject);
}

function holdingViews(desk: Desk): HoldingView[] {
  return protectionOf(desk.agents.contingent, desk.path).map(
    ({ agent, market, lots, exits, stopLots, restingLots, problem = null }) => {
      const { average, listed } = desk.path.portfolio.subAccounts[agent].positions[market];
      const { stopTicks = null, profitTicks = null } = nearestOf(exits, lots);
      const pair = desk.path.risk.desk.hedges.of(agent, market);
      return {
        agent: desk.roster.agents[agent],
        market,
        lots,
        costTicks: Number(average.costUnits) / Math.abs(lots) / listed.tickLotUnits,
        stopTicks,
        targetTicks: profitTicks,
        cover: { stopLots, restingLots, problem },
        isClosing: isBeingClosed(desk, { agent, market }),
        ...(pair && { otherLeg: pair.lead === market ? pair.hedge : pair.lead }),
      };
    },
  );
}

export function limitViews(risk: RiskDesk): LimitView[] {
  const { decimals } = risk.listing.assets.assets[risk.valuation.reportingAsset];
  return risk.scopes.all.flatMap((scope) =>
    LIMITS.flatMap(({ name: limit, unit }) => {
      const max = scope.limits[limit];
      if (max === undefined) return [];
      const markets = limit === "positionLotsMax" ? scope.markets : scope.markets.slice(0, 1);
      const used = Math.max(0, ...markets.map((market) => limitUse(risk, scope, limit, market) ?? NaN));
      const use = Number.isFinite(used)
        ? { used: limitValueText(unit, Math.round(used), decimals), share: max === 0 ? 1 : used / max }
        : { used: null, share: null };
      return { scope: scope.kind, name: scope.name, limit, unit, max: limitValueText(unit, max, decimals), ...use };
    }),
  );
}

function moneyOf(desk: Desk, units: number): Money {
  return Number.isFinite(units) ? unitsText(BigInt(Math.round(units)), assetOf(desk).decimals) : null;
}

function chartValueOf(desk: Desk, units: number): number | null {
  return Number.isFinite(units) ? Math.round(units) / 10 ** assetOf(desk).decimals : null;
}

function assetOf({ path }: Desk): { readonly code: string; readonly decimals: number } {
  return path.portfolio.listing.assets.assets[path.risk.desk.valuation.reportingAsset];
}
