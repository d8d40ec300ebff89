import { type Advice, defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d", warmUp: 7 };

export const advisers = {
  forecaster: {
    prompt: "This is what a market's price did. Will its next move be up or down?",
    answer: { move: ["up", "down"] },
    otherwise: { move: "down" },
  },
};

/** Holds the coin from a model's "up" until its next "down". */
export default defineAgent(({ market }) => ({
  onBar(agent) {
    const week = agent.history(market, 7);
    const { open, close } = week[week.length - 1];
    agent.ask("forecaster", { lastWeek: inWords(close / week[0].open - 1), lastDay: inWords(close / open - 1) });
  },
  onAnswer(agent, { answer }: Advice<typeof advisers>) {
    if (answer.move === "down") agent.close(market);
    else if (agent.holding(market).qty === 0) agent.buy(market, { equity: "95%" });
  },
}));

function inWords(change: number): string {
  return `${change < 0 ? "fell" : "rose"} ${Math.abs(100 * change).toFixed(1)}%`;
}
