import { type Advice, defineAgent } from "tradeswarm/agents";

// Name the model with --model, as in --model claude-haiku-5-5. Each bar is then one question.
export const bars = { interval: "1d", warmUp: 30 };

export const advisers = {
  trend: {
    prompt: "These are a market's last closes, oldest first. Should a trend follower be long now, or flat?",
    answer: { position: ["long", "flat", "unsure"] },
    otherwise: { position: "unsure" },
  },
};

/** The model chooses between long and flat. Where it does not, a simple rule does. Size and stop are not up to it. */
export default defineAgent<{ share?: number; stop?: number }>(
  ({ market, parameters: { share = 0.25, stop = 0.1 } }) => ({
    onBar(agent, { close }) {
      // Without name, dates and level, a model can hardly remember what came next.
      const closes = agent.history(market, 30).map((bar) => Number(((100 * bar.close) / close).toFixed(3)));
      agent.ask("trend", { closes });
    },
    onAnswer(agent, { answer: { position } }: Advice<typeof advisers>) {
      const past = agent.history(market, 30);
      const hasRisen = past.length > 0 && past[past.length - 1].close > past[0].close;
      const tag = position === "unsure" ? "rule" : "model";
      const isLong = position === "unsure" ? hasRisen : position === "long";
      if (!isLong) agent.close(market, { tag });
      else if (agent.holding(market).qty === 0 && agent.orders.length === 0)
        agent.buy(market, { equity: `${100 * share}%`, exits: { stopLoss: `${100 * stop}%` }, tag });
    },
  }),
);
