import { type Advice, defineAgent } from "tradeswarm/agents";

// Give it --model, and with --extra-data a file with the columns time and headline.
export const bars = { interval: "1d" };

export const advisers = {
  risk: {
    prompt: "A rule wants to buy this dip. What share of its usual size do the headlines allow?",
    answer: { share: { min: 0, max: 1 }, why: "text" },
    otherwise: { share: 0, why: "no answer" },
  },
};

/** A rule buys dips, and a model sizes each purchase by the news. `--against risk.share=1` tells whether that helps. */
export default defineAgent<{ oversold?: number; percent?: number }>(({ market, indicators, parameters }) => {
  const { oversold = 35, percent = 25 } = parameters;
  const rsi = indicators.rsi(5);
  const news = indicators.texts("headline");
  const exits = { stopLoss: "4%", takeProfit: "6%" };
  return {
    onBar(agent) {
      if (rsi.value < oversold && agent.holding(market).qty === 0 && agent.orders.length === 0)
        agent.ask("risk", { usualShare: 1, news: news.last(10, { within: "7d" }) });
    },
    onAnswer(agent, { answer: { share } }: Advice<typeof advisers>) {
      if (share >= 0.05) agent.buy(market, { equity: `${percent * share}%`, exits, tag: "dip" });
    },
  };
});
