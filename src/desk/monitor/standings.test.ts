import { expect, test } from "vitest";

import { ANN, BEN, riskStage } from "../../testing/desk/risk-stage.ts";
import { Portfolio } from "../portfolio/portfolio.ts";
import type { ScopeKind } from "../model/scope-kind.ts";
import { DeskEquity } from "./desk-equity.ts";
import type { ScopeExposure, ScopeResult } from "./standings.ts";
import { Standings } from "./standings.ts";

test("every scope reports what it has earned, lost and holds", () => {
  const { desk } = riskStage();
  const portfolio = new Portfolio({ listing: desk.listing, subAccounts: desk.roster.agents.slice(1) });
  const equity = new DeskEquity({ desk, portfolio });
  const standings = new Standings(desk);
  const usd = desk.listing.assets.indexOf("USD");
  for (const balances of portfolio.balances) balances.add(usd, 1_000_000_000n);
  equity.onReconciled();
  const trade = (agent: number, market: number, lots: number): void => {
    // At the mid of 100, so that nothing is earned or lost by it in itself.
    portfolio.positions[market].trade(lots, 100);
    portfolio.subAccounts[agent].positions[market].trade(lots, 100);
    const { venue, listed } = desk.listing.markets[market];
    portfolio.balances[venue].trade(listed, lots, 100);
    desk.exposure.hold(agent, market, lots);
  };
  trade(ANN, 0, 30);
  trade(BEN, 2, -10);
  const value = (): void => {
    equity.update(0);
  };
  value();
  // The price at ALPHA falls by ten ticks; a lot and a tick of BTC-USD are 50 units.
  Object.assign(desk.references[0], { bidTicks: 89, askTicks: 91 });
  value();
  const { tickLotUnits } = desk.listing.markets[0].listed;
  const of = (kind: ScopeKind, name: string): ScopeResult & ScopeExposure => {
    const scope = desk.scopes.find(kind, name);
    if (scope === undefined) throw new Error(`there is no ${kind} ${name}`);
    return { ...standings.resultOf(scope), ...standings.exposureOf(scope) };
  };
  const lots = (units: number): number => units / tickLotUnits;
  // Ann would sell at the bid.
  expect(lots(of("agent", "ann").equityUnits)).toBe(30 * -11);
  expect(lots(of("agent", "ann").netUnits)).toBe(30 * 90);
  expect(lots(of("agent", "ben").equityUnits)).toBe(-10);
  expect(lots(of("agent", "ben").netUnits)).toBe(-10 * 100);
  expect(lots(of("strategy", "makers").equityUnits)).toBe(30 * -11 - 10);
  expect(lots(of("strategy", "makers").grossUnits)).toBe(30 * 90 + 10 * 100);
  expect(lots(of("instrument", "BTC-USD").equityUnits)).toBe(30 * -10);
  expect(lots(of("instrument", "BTC-USD").drawdownUnits)).toBe(300);
  expect(of("instrument", "ETH-USD")).toMatchObject({ equityUnits: 0, grossUnits: 0 });
  // Bitcoin has one rate, that of the first market with a mid.
  expect(lots(of("venue", "ALPHA").drawdownUnits)).toBe(300);
  expect(lots(of("portfolio", "portfolio").drawdownUnits)).toBe(200);
  expect(lots(of("portfolio", "portfolio").netUnits)).toBe(30 * 90 - 10 * 100);
});
