import { z } from "zod";
import { toTicks } from "../population/quantise.ts";
import { midOf } from "../built-in/parts/taker.ts";
import { bookHandlers, bookObservations, bookSettings, type BookTask } from "./book-task.ts";
import { OrderSlot } from "./order-slot.ts";
import { lotCount, nanosOf } from "./task-settings.ts";

export const marketMakingSettings = bookSettings.extend({
  task: z.literal("market-making"),
  lots: lotCount.default(10),
  positionLotsMax: lotCount.optional(),
  depthBps: z.number().positive().max(5_000).default(2),
  inventoryPenalty: z.number().min(0).default(0.01),
});

/** Quotes both sides: an action of -1 is next to the mid, and 1 is `depthBps` away. The last step closes the position. */
export function marketMakingTask(settings: z.output<typeof marketMakingSettings>): BookTask {
  const { lots, steps, depthBps, inventoryPenalty, positionLotsMax = 10 * lots } = settings;
  const quotedLotsMax = 2 * lots * (steps - 1);
  return {
    settings,
    observations: bookObservations(settings, ["inventory"]),
    actions: { kind: "box", names: ["bid", "ask"], low: -1, high: 1 },
    rewardUnit: "ticks on one quote's size",
    fills: "quotes",
    baselines: { "fixed quotes": () => [0, 0], "tight quotes": () => [-1, -1], "wide quotes": () => [1, 1] },
    durationNs: steps * nanosOf(settings.step),
    positionLotsMax,
    create(setup, decide) {
      const [bid, ask] = [new OrderSlot(setup.market, "buy"), new OrderSlot(setup.market, "sell")];
      let penalty = 0;
      return bookHandlers(setup, settings, decide, {
        slots: [bid, ask],
        unitLots: lots,
        finalLots: 0,
        sliceLots: lots,
        repeats: true,
        assess(heldLots, { step, madeLots }) {
          penalty = step === 0 ? 0 : penalty + (inventoryPenalty * heldLots * heldLots) / lots;
          return {
            own: [heldLots / positionLotsMax],
            benchmark: 0,
            penalty,
            pendingPenalty: 0,
            filledShare: madeLots / quotedLotsMax,
            isDone: false,
          };
        },
        act(agent, action, { step, quote }) {
          if (step === steps - 1) {
            // The quote that the closing order could hit is canceled first.
            for (const slot of agent.position(setup.market) > 0 ? [bid, ask] : [ask, bid])
              slot.want(agent, { priceTicks: undefined, qtyLots: positionLotsMax, untilLots: 0 });
            return;
          }
          const midTicks = midOf(quote);
          // Half a tick keeps the two quotes apart.
          const [below, above] = (action as readonly number[]).map((depth) =>
            Math.max(0.5, (((depth + 1) / 2) * depthBps * midTicks) / 1e4),
          );
          const [bidTicks, askTicks] = [toTicks(Math.floor(midTicks - below)), toTicks(Math.ceil(midTicks + above))];
          bid.want(agent, { priceTicks: bidTicks, qtyLots: lots, untilLots: positionLotsMax });
          ask.want(agent, { priceTicks: askTicks, qtyLots: lots, untilLots: -positionLotsMax });
        },
      });
    },
  };
}
