// Faber's timing rule: be invested while the month's close is above its average of ten months, and else hold cash.
//
// The rule is from Mebane Faber, "A Quantitative Approach to Tactical Asset Allocation" (2007), as told at
//   rdrr.io/github/redmode/quantstrat/man/stratFaber.html
// Faber trades at the month's close, counts dividends, and earns interest on cash. This trades at the next price,
// and its cash earns nothing without --cash-rate.
import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1mo" };

export default defineAgent<{ months?: number }>(({ market, indicators, parameters }) => {
  const { months = 10 } = parameters;
  const average = indicators.sma(months);
  return {
    onBar(agent, { close }) {
      const share = close > average.value ? 1 : 0;
      // The tolerance spares it a small order each month.
      agent.target({ [market.symbol]: share }, { tolerance: 0.1 });
    },
  };
});
