import type { Lots, Nanos } from "../../core/units.ts";
import type { AgentFactory } from "../port.ts";
import { twoQuotes } from "./parts/two-quotes.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { BPS, midOf } from "./parts/taker.ts";

export interface GridParameters {
  readonly interval: Nanos;
  readonly sizeLots: Lots;
  readonly levels: number;
  readonly spacingBps: number;
}

export const defaultGridParameters: GridParameters = {
  interval: NS_PER_SECOND,
  sizeLots: 10,
  levels: 5,
  spacingBps: 4,
};

/**
 * Buys at fixed steps below the first mid and sells at steps above it. Each fill is offered back one step away.
 *
 * Source: traders' folklore, analysed by Chakraborty and Kearns (2011), "Market making and mean reversion". Known
 * failure: a trend leaves it with its largest position on the wrong side.
 */
export const grid: AgentFactory<GridParameters> = (setup) => {
  let centreTicks = 0;
  return twoQuotes(setup, (agent, quote, { bid, ask }) => {
    const { sizeLots, levels, spacingBps } = setup.parameters;
    centreTicks ||= Math.round(midOf(quote));
    const stepTicks = Math.max(1, Math.round((centreTicks * spacingBps) / BPS));
    const held = agent.position(setup.market);
    // At n steps below the centre it wants to hold n orders.
    const below = Math.min(levels, Math.floor(held / sizeLots) + 1);
    const above = Math.max(-levels, Math.ceil(held / sizeLots) - 1);
    bid.keep(agent, Math.min(centreTicks - below * stepTicks, quote.askTicks - 1), below * sizeLots - held);
    ask.keep(agent, Math.max(centreTicks - above * stepTicks, quote.bidTicks + 1), held - above * sizeLots);
  });
};
