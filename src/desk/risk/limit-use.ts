import { Side } from "../../model/side.ts";
import type { LimitName, LossKind } from "../model/limits.ts";
import type { Scope } from "../model/scope.ts";
import { grossElsewhere, lotValue, valueOf } from "./market-value.ts";
import type { RiskDesk } from "./risk-desk.ts";
import { lossBase } from "./loss-limit.ts";

/** How much of a limit a scope has taken, working orders included; undefined for limits that each order meets alone. */
export function limitUse(desk: RiskDesk, scope: Scope, limit: LimitName, market: number): number | undefined {
  const { exposure, equity } = desk;
  const { row, markets, number } = scope;
  const net = (side: Side): number =>
    markets.reduce((sum, each) => sum + valueOf(exposure.worst(row, each, side), lotValue(desk, each)), 0);
  const gross = (each: number): number => valueOf(exposure.worstOfBoth(row, each), lotValue(desk, each));
  const lostShare = (kind: LossKind): number =>
    (1e6 * equity.shareLoss(number, kind)) / Math.max(1, lossBase(desk, scope, kind));
  switch (limit) {
    case "positionLotsMax":
      return exposure.worstOfBoth(row, market);
    case "grossExposureMax":
      return grossElsewhere(desk, scope, market) + gross(market);
    case "netExposureMax":
      return Math.max(net(Side.buy), net(Side.sell));
    case "concentrationMax":
      return (1e6 * Math.max(...markets.map(gross))) / equity.equity(desk.scopes.portfolio.number);
    case "positionsMax":
      return markets.filter((each) => exposure.worstOfBoth(row, each) > 0).length;
    case "dailyLossMax":
      return equity.dailyLoss(number);
    case "drawdownMax":
      return equity.drawdown(number);
    case "dailyLossShareMax":
      return lostShare("dailyLoss");
    case "drawdownShareMax":
      return lostShare("drawdown");
    default:
      return undefined;
  }
}
