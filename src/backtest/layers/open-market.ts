import type { AgentHandlers } from "../../agents/port.ts";
import { stepsPerUnit } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import { realizedImpact } from "../../desk/execution/algorithms/market-impact.ts";
import { barImpact, OwnImpact } from "../bars/own-impact.ts";
import { Propagator } from "../bars/propagator.ts";
import { QUEUE_MODELS } from "../ticks/queue-models.ts";
import { TickLiquidity } from "../ticks/tick-liquidity.ts";
import { TickVenue } from "../ticks/tick-venue.ts";
import type { Bars } from "../../data/bar-types.ts";
import type { BarHostOptions } from "../bar-host.ts";
import { BarHost } from "../bar-host.ts";
import type { LoopParts } from "../bar-loop.ts";
import { BarLoop } from "../bar-loop.ts";
import { dailyImpact } from "./daily-impact.ts";
import type { LayerPlan } from "./market-layers.ts";
import { obstacleTo } from "./market-layers.ts";
import { ReactiveBarLoop } from "./reactive-bar-loop.ts";
import type { RecordedBook } from "./recorded-book.ts";
import { tapeOf } from "./recorded-book.ts";
import { TickFeed } from "./tick-feed.ts";
import { TickHost } from "./tick-host.ts";
import { TickLoop } from "./tick-loop.ts";

export interface MarketParts extends Omit<LoopParts, "host"> {
  readonly bars: Bars;
  readonly book: RecordedBook | undefined;
  readonly handlers: AgentHandlers;
  readonly hosting: BarHostOptions;
  readonly startMs: number;
  /** The host of an agent that has other markets already. */
  readonly shared: BarHost | undefined;
}

export interface OpenMarket {
  readonly host: BarHost;
  readonly loop: BarLoop;
}

/** Builds the layers of a plan around a desk. @throws {UserError} if the data does not support them */
export function openMarket(plan: LayerPlan, parts: MarketParts): OpenMarket {
  const { desk, lane, shared, book, handlers, hosting, startMs } = parts;
  const { orders } = desk.venue;
  const obstacle = obstacleTo(plan.layer, parts);
  if (obstacle !== undefined) throw new UserError(`--market ${plan.layer} ${obstacle}`);
  if (plan.queue === "exact" && book?.hasOrders !== true)
    throw new UserError("--queue exact needs a recording of single orders, found price levels");
  const impact = plan.hasImpact ? impactOf(plan, parts) : undefined;
  if (!plan.hasTicks) {
    orders.liquidity = impact && barImpact(impact);
    const host = shared ?? new BarHost(handlers, lane, hosting);
    shared?.add(lane);
    if (impact !== undefined && plan.layer === "reactive")
      return { host, loop: new ReactiveBarLoop({ ...parts, host, impact }, startMs) };
    return { host, loop: new BarLoop({ ...parts, host }, startMs) };
  }
  const tape = book && tapeOf(book, desk.market.instrument);
  const queue = plan.queue && QUEUE_MODELS[plan.queue];
  const liquidity = new TickLiquidity({ book: tape?.book, hasDepth: queue !== undefined, impact });
  const venue = new TickVenue({ orders, account: desk.account, liquidity, tape, queue });
  const feed = new TickFeed(desk.market, liquidity, tape?.book);
  const host = new TickHost(handlers, lane, { ...hosting, feed, latencyNs: Math.round(plan.latencyMs * 1e6) });
  return { host, loop: new TickLoop({ ...parts, host, venue, liquidity, feed, tape }, startMs) };
}

function impactOf(
  { layer, impactFactor, halfLifeMs, permanentShare, decayExponent: exponent, outstanding }: LayerPlan,
  { bars, desk, originMs }: MarketParts,
): OwnImpact {
  const dayAt = dailyImpact(bars);
  const lotsPerUnit = stepsPerUnit(desk.market.instrument.lot);
  const scale = impactFactor / Math.sqrt(lotsPerUnit);
  const halfLifeNs = halfLifeMs * 1e6;
  const propagator = exponent === undefined ? undefined : new Propagator({ exponent, halfLifeNs });
  return new OwnImpact({
    nowNs: () => desk.nowNs,
    coefficient: () => scale * dayAt(originMs + desk.nowNs / 1e6).ratio,
    law:
      outstanding === undefined || layer !== "impact"
        ? undefined
        : (lots) => {
            const { volatility, volume: dayVolume, rows } = dayAt(originMs + desk.nowNs / 1e6);
            return (
              impactFactor *
              realizedImpact({ shares: lots / lotsPerUnit, dayVolume, outstanding, volatility }, 1 / rows)
            );
          },
    memory:
      layer === "reactive"
        ? { halfLifeNs, propagator, permanentShare, positionLots: () => desk.account.lots }
        : undefined,
  });
}
