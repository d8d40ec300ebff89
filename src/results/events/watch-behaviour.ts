import { NS_PER_MINUTE } from "../../core/units.ts";
import { sideOf } from "../../model/order-flags.ts";
import { IN_AUCTION, TradeWord } from "../../model/report.ts";
import { Side } from "../../model/side.ts";
import type { World } from "../../world/world.ts";
import { Behaviour } from "../behaviour/behaviour.ts";
import { accountNames } from "./account-names.ts";
import { watchFills } from "./desk-fills.ts";

/** Measures every agent of a run from now on. @param onMinute called once a minute, and at the run's last sample */
export function watchBehaviour(
  world: World,
  onMinute?: (behaviour: Behaviour) => void,
): { readonly behaviour: Behaviour; readonly stop: () => void } {
  const { kernel, markets, observer } = world;
  const behaviour = new Behaviour();
  const firstMarkets = world.venues.map(({ venue }) => markets.findIndex((market) => market.venue === venue.name));
  let dueNs = NS_PER_MINUTE;
  const onSample = (venue: number, instrument: number): void => {
    const market = firstMarkets[venue] + instrument;
    const timeNs = kernel.nowNs;
    const bid = observer.samples[market].bidTicks.at(-1) ?? 0;
    const ask = observer.samples[market].askTicks.at(-1) ?? 0;
    if (bid > 0 && ask > 0) behaviour.onMid({ market, mid: (bid + ask) / 2, timeNs });
    if (timeNs < dueNs && timeNs + observer.intervalNs <= world.endNs) return;
    dueNs = timeNs + NS_PER_MINUTE;
    onMinute?.(behaviour);
  };
  observer.listeners.add(onSample);
  const stops = [...feedFills(world, behaviour, firstMarkets), () => observer.listeners.remove(onSample)];
  return { behaviour, stop: () => stops.forEach((stop) => stop()) };
}

/** @returns the functions that stop it */
function feedFills(world: World, behaviour: Behaviour, firstMarkets: readonly number[]): (() => void)[] {
  const names = accountNames(world);
  // A venue sees only a desk's account. The desk knows whose fill it is.
  const ofDesks = new Set(world.desks.flatMap(({ accounts }) => accounts));
  const tickLots = world.markets.map(
    ({ instrument }) => Number(instrument.tick.text) * Number(instrument.lot.text) * (instrument.multiplier ?? 1),
  );
  const see = (agent: string, market: number, fill: { lots: number; priceTicks: number; isTaker: boolean }): void => {
    const { symbol, quote: asset } = world.markets[market].instrument;
    const { lots, isTaker } = fill;
    const notional = Math.abs(lots) * fill.priceTicks * tickLots[market];
    behaviour.onFill({ agent, timeNs: world.kernel.nowNs, market, symbol, lots, asset, notional, isTaker });
  };
  const atVenues = world.venues.map(({ listeners }, venue) => {
    const seeSide = (words: Int32Array, at: number, sign: 1 | -1): void => {
      const owner = words[at + (sign > 0 ? TradeWord.takerOwner : TradeWord.makerOwner)];
      const flags = words[at + TradeWord.takerFlags];
      if (ofDesks.has(owner)) return;
      see(names.get(owner) ?? `account-${owner}`, firstMarkets[venue] + words[at + TradeWord.instrument], {
        lots: (sideOf(flags) === Side.buy ? sign : -sign) * words[at + TradeWord.qtyLots],
        priceTicks: words[at + TradeWord.priceTicks],
        isTaker: sign > 0 && (flags & IN_AUCTION) === 0,
      });
    };
    const listener = {
      trade: (words: Int32Array, _doubles: Float64Array, at: number): void => {
        seeSide(words, at, 1);
        seeSide(words, at, -1);
      },
    };
    listeners.add(listener);
    return () => listeners.remove(listener);
  });
  const atDesks = world.desks.map((desk) =>
    watchFills(desk, ({ market, side, qtyLots, priceTicks, liquidity }, agent) => {
      const lots = side === Side.buy ? qtyLots : 0 - qtyLots;
      see(desk.roster.agents[agent], market, { lots, priceTicks, isTaker: liquidity === "taker" });
    }),
  );
  return [...atVenues, ...atDesks];
}
