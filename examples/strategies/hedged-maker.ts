import { defineAgent } from "tradeswarm/agents";

export const books = { every: "100ms", levels: 1 };

type Settings = { value?: number; edgeBp?: number; valueMax?: number };

/** Quotes a coin around its perpetual's price, and hedges each fill there. `edgeBp` must cover the fees of both legs. */
export default defineAgent<Settings>(({ markets, parameters: { value = 200, edgeBp = 2, valueMax = 2000 } }) => {
  if (markets.length !== 2) throw new Error("this maker needs one symbol at two exchanges: spot, then its perpetual");
  const [spot, perp] = markets;
  let basis: number | undefined;
  return {
    onStart(agent) {
      agent.hedge(spot, { in: perp, slippage: "0.1%", within: "5s" });
    },
    onBook(agent) {
      const { bid, ask, mid } = agent.book(perp);
      if (Math.abs(mid / agent.book(spot).mid - 1) > 0.5) throw new Error("this maker needs both markets in one unit");
      // The usual gap between the two markets, averaged over about 30 seconds.
      const gap = agent.book(spot).mid - mid;
      basis = basis === undefined ? gap : basis + (gap - basis) / 300;
      const edge = (mid * edgeBp) / 10_000;
      const qty = value / mid;
      const hasRoom = agent.holding(spot).qty * mid + value <= valueMax;
      // The desk cuts the ask to the coins that the strategy holds.
      agent.quote(spot, {
        bids: hasRoom ? [{ price: bid + basis - edge, qty }] : [],
        asks: [{ price: ask + basis + edge, qty }],
        tolerance: "0.5bp",
      });
    },
  };
});
