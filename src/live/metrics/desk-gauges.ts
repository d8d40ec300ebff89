import type { Desk } from "../../desk-host/desk.ts";
import type { Metrics } from "./create-metrics.ts";
import { ownMoneyOf } from "../../desk/monitor/own-money.ts";
import { lossLimit } from "../../desk/risk/loss-limit.ts";

/** Reads a desk's state on each scrape, at no cost to the desk in between. */
export function readGauges(desk: Desk, metrics: Metrics, nowNs: number): void {
  const { name } = desk;
  metrics.lag.set({ desk: name }, desk.monitor.health.lagNs / 1e9);
  metrics.journalLag.set({ desk: name }, desk.memory.lag.lagNs(nowNs) / 1e9);
  metrics.journalWaiting.set({ desk: name }, desk.memory.lag.waiting);
  metrics.time.set({ desk: name }, nowNs / 1e9);
  metrics.quarantined.set({ desk: name }, desk.path.portfolio.quarantine.count);
  readScopes(desk, metrics);
  readProfit(desk, metrics);
  readVenues(desk, metrics, nowNs);
  readMarkets(desk, metrics, nowNs);
  readFeeds(desk, metrics);
  readPredictions(desk, metrics);
  for (const { scope, grade } of desk.kill.engaged)
    metrics.kills.set({ desk: name, scope: scope.kind, of: scope.name, grade }, 1);
  for (const { kind, isInShadow = false } of desk.monitor.alerts.active)
    if (!isInShadow)
      metrics.alerts.inc({ desk: name, alert: kind.name, severity: kind.severity, runbook: kind.runbook });
}

/** Forgets what may be there no more when it is read again. */
export function clearGauges({
  kills,
  alerts,
  limitUsed,
  profitParts,
  working,
  predictions,
  feedMessages,
  feedGaps,
  conflated,
  forecasts,
  retrainings,
}: Metrics): void {
  for (const metric of [kills, alerts, limitUsed, profitParts, working, predictions, feedMessages, feedGaps, conflated])
    metric.reset();
  forecasts.reset();
  retrainings.reset();
}

function readScopes({ name: desk, path, monitor }: Desk, metrics: Metrics): void {
  const { scopes, valuation, listing } = path.risk.desk;
  const units = 10 ** listing.assets.assets[valuation.reportingAsset].decimals;
  const own = ownMoneyOf(path.risk.desk);
  metrics.ownEquity.set({ desk }, own.equityUnits / units);
  metrics.ownDailyLoss.set({ desk }, own.dailyLossUnits / units);
  metrics.ownDrawdown.set({ desk }, own.drawdownUnits / units);
  for (const scope of scopes.all) {
    const labels = { desk, scope: scope.kind, of: scope.name };
    const { equityUnits, drawdownUnits, dailyLossUnits } = monitor.standings.resultOf(scope);
    const { grossUnits, netUnits } = monitor.standings.exposureOf(scope);
    metrics.equity.set(labels, equityUnits / units);
    metrics.drawdown.set(labels, drawdownUnits / units);
    metrics.dailyLoss.set(labels, dailyLossUnits / units);
    metrics.grossExposure.set(labels, grossUnits / units);
    metrics.netExposure.set(labels, netUnits / units);
    const used = {
      dailyLossMax: dailyLossUnits,
      drawdownMax: drawdownUnits,
      grossExposureMax: grossUnits,
      netExposureMax: Math.abs(netUnits),
    };
    const limits = {
      ...scope.limits,
      dailyLossMax: lossLimit(path.risk.desk, scope, "dailyLoss"),
      drawdownMax: lossLimit(path.risk.desk, scope, "drawdown"),
    };
    for (const [limit, usedUnits] of Object.entries(used)) {
      const most = limits[limit as keyof typeof used];
      if (most !== undefined) metrics.limitUsed.set({ ...labels, limit }, usedUnits / Math.max(1, most));
    }
  }
}

function readProfit({ name: desk, roster, equity, path }: Desk, metrics: Metrics): void {
  const { valuation, listing } = path.risk.desk;
  const units = 10 ** listing.assets.assets[valuation.reportingAsset].decimals;
  for (const [agent, name] of roster.agents.entries()) {
    // What belongs to no strategy is the house's.
    const strategy = roster.strategies[roster.strategyOf[agent]] ?? name;
    const { realizedUnits, unrealizedUnits, feeUnits, fundingUnits } = equity.partsOf(agent);
    const parts = { realized: realizedUnits, unrealized: unrealizedUnits, fees: 0 - feeUnits, funding: fundingUnits };
    for (const [part, amount] of Object.entries(parts))
      metrics.profitParts.inc({ desk, strategy, part }, amount / units);
    const modelUnits = equity.expensesOf(agent);
    if (modelUnits !== 0) metrics.profitParts.inc({ desk, strategy, part: "models" }, (0 - modelUnits) / units);
  }
}

function readVenues({ name: desk, path, monitor }: Desk, metrics: Metrics, nowNs: number): void {
  const { execution, portfolio } = path;
  for (const [number, venue] of portfolio.listing.venues.entries()) {
    const labels = { desk, venue };
    metrics.venueOpen.set(labels, Number(execution.health[number].isOpen(nowNs)));
    metrics.reconciling.set(labels, Number(!path.risk.desk.health[number].isReconciled));
    metrics.silence.set(labels, monitor.health.silenceNs(number, nowNs) / 1e9);
    metrics.waiting.set(labels, execution.waiting(number));
  }
  for (const { plan, status } of execution.orders.working) {
    const venue = portfolio.listing.venues[portfolio.listing.markets[plan.market].venue];
    metrics.working.inc({ desk, venue, status });
  }
}

function readMarkets({ name: desk, path, monitor }: Desk, metrics: Metrics, nowNs: number): void {
  const { markets, venues } = path.portfolio.listing;
  for (const { number, venue, listed } of markets) {
    const labels = { desk, venue: venues[venue], instrument: listed.instrument.symbol };
    metrics.position.set(labels, path.portfolio.positions[number].lots);
    metrics.quoteAge.set(labels, monitor.health.ageNs(number, nowNs) / 1e9);
  }
}

function readFeeds(source: Desk, metrics: Metrics): void {
  const { name: desk, ingest } = source;
  metrics.conflated.inc({ desk }, ingest.conflated);
  for (const { name: provider, messages, duplicates, rejected, gaps, delayNs, availability } of source.feedReports()) {
    const labels = { desk, provider };
    metrics.feedMessages.inc({ ...labels, outcome: "taken" }, messages - duplicates);
    metrics.feedMessages.inc({ ...labels, outcome: "duplicate" }, duplicates);
    metrics.feedMessages.inc({ ...labels, outcome: "refused" }, rejected);
    metrics.feedGaps.inc(labels, gaps);
    metrics.feedDelay.set(labels, delayNs.p99 / 1e9);
    metrics.feedAvailability.set(labels, availability);
  }
}

function readPredictions({ name: desk, roster, monitor }: Desk, metrics: Metrics): void {
  for (const [number, score] of monitor.predictions.scores.entries()) {
    const strategy = roster.strategies[number];
    for (const outcome of ["right", "wrong", "flat"] as const)
      metrics.predictions.inc({ desk, strategy, outcome }, score[outcome]);
    const scored = score.right + score.wrong + score.flat;
    if (scored > 0) metrics.predictedMove.set({ desk, strategy }, score.moveMillionths / scored / 100);
  }
}
