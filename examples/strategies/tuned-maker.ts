import { type Advice, defineAgent } from "tradeswarm/agents";

// Name the model with --model. It gets one question an hour, and no quote waits for it.
export const books = { every: "100ms", levels: 1 };
export const bars = { interval: "1m" };

export const advisers = {
  tuner: {
    prompt:
      "Tune a market maker, given the last minutes' moves and its inventory from -1 to 1. " +
      "gapBp is its distance from the mid, and skewBp how far a full inventory shifts its prices.",
    answer: { gapBp: { min: 0.5, max: 20 }, skewBp: { min: 0, max: 10 } },
    otherwise: { gapBp: 5, skewBp: 2 },
  },
};

type Settings = { value?: number; valueMax?: number; minutes?: number };
type State = { period?: number; tuning?: typeof advisers.tuner.otherwise };

/** A maker whose gap and skew a model chooses. They are kept in `agent.state`, so they outlast a restart. */
export default defineAgent<Settings, State>(
  ({ market, parameters: { value = 200, valueMax = 2000, minutes = 60 } }) => ({
    onBar(agent, { close, closeMs }) {
      const period = Math.floor(closeMs / (minutes * 60_000));
      if (agent.isWarmingUp || period === agent.state.period) return;
      agent.state.period = period;
      const movesBp = agent.history(market, 60).map((bar) => Math.round(10_000 * (bar.close / bar.open - 1)));
      const inventory = Number(((agent.holding(market).qty * close) / valueMax).toFixed(2));
      agent.ask("tuner", { movesBp, inventory });
    },
    onAnswer(agent, { answer }: Advice<typeof advisers>) {
      agent.state.tuning = answer;
    },
    onBook(agent) {
      const { gapBp, skewBp } = agent.state.tuning ?? advisers.tuner.otherwise;
      const { mid } = agent.book(market);
      const inventory = agent.holding(market).qty * mid;
      const fair = mid * (1 - (skewBp / 10_000) * (inventory / valueMax));
      const gap = (mid * gapBp) / 10_000;
      const bids = inventory + value <= valueMax ? [{ price: fair - gap, qty: value / mid }] : [];
      const asks = inventory - value >= -valueMax ? [{ price: fair + gap, qty: value / mid }] : [];
      agent.quote(market, { bids, asks, tolerance: `${gapBp / 3}bp` });
    },
  }),
);
