import { type Advice, defineAgent } from "tradeswarm/agents";

// Name the model with --model. Each bar is then three questions.
export const bars = { interval: "1d", warmUp: 10 };

const pleading = { answer: { argument: "text" }, otherwise: { argument: "" } };

export const advisers = {
  bull: { prompt: "These are a market's last moves in percent. Argue in one sentence that it will rise.", ...pleading },
  bear: { prompt: "These are a market's last moves in percent. Refute the bull in one sentence.", ...pleading },
  judge: {
    prompt: "Weigh the bull's and the bear's arguments. Should we be long or flat, or keep what we have?",
    answer: { verdict: ["long", "flat", "keep"] },
    otherwise: { verdict: "keep" },
  },
};

/** A bull pleads, a bear replies, and a judge decides. Size and stop are not up to them. */
export default defineAgent<{ size?: string }>(({ market, parameters: { size = "25%" } }) => {
  // A debate ends before the next bar, so it need not outlast a restart.
  let facts = {};
  return {
    onBar(agent) {
      facts = { moves: agent.history(market, 10).map(({ open, close }) => Math.round(1000 * (close / open - 1)) / 10) };
      agent.ask("bull", facts);
    },
    onAnswer(agent, { adviser, answer }: Advice<typeof advisers>) {
      if (adviser !== "judge") {
        facts = { ...facts, [adviser]: answer.argument };
        agent.ask(adviser === "bull" ? "bear" : "judge", facts);
      } else if (answer.verdict === "flat") agent.close(market, { tag: "judge" });
      else if (answer.verdict === "long" && agent.holding(market).qty === 0 && agent.orders.length === 0)
        agent.buy(market, { equity: size, exits: { stopLoss: "10%" }, tag: "judge" });
    },
  };
});
