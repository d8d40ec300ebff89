import { z } from "zod";
import { midOf } from "../built-in/parts/taker.ts";
import { bookHandlers, bookObservations, bookSettings, type BookTask } from "./book-task.ts";
import { OrderSlot } from "./order-slot.ts";
import { lotCount, nanosOf } from "./task-settings.ts";

const [WAIT, TAKE, JOIN] = [0, 1, 2];
/** The default slice finishes the order in a third of the steps. */
const SLICE_PACE = 3;
/** Brings the lag behind an even schedule to the size of the other observations. */
const LAG_SCALE = 3;

export const executionSettings = bookSettings.extend({
  task: z.literal("execution"),
  side: z.enum(["buy", "sell"]).default("buy"),
  lots: lotCount.default(1_000),
  sliceLots: lotCount.optional(),
  unfilledBps: z.number().min(0).default(10),
});

/** Trades a quantity by a deadline. Progress is the agent's position, so a restart does not trade it twice. */
export function executionTask(settings: z.output<typeof executionSettings>): BookTask {
  const { side, lots, steps, unfilledBps, sliceLots = Math.ceil((SLICE_PACE * lots) / steps) } = settings;
  const untilLots = side === "buy" ? lots : -lots;
  return {
    settings,
    observations: bookObservations(settings, ["done", "lag"]),
    actions: { kind: "discrete", names: ["wait", "take", "join"] },
    rewardUnit: "ticks a lot",
    fills: "order",
    baselines: {
      TWAP: ([_time, _done, lag]) => (lag >= 0 ? TAKE : WAIT),
      "always join": () => JOIN,
      "all at the end": () => WAIT,
    },
    durationNs: steps * nanosOf(settings.step),
    positionLotsMax: lots,
    create(setup, decide) {
      const slot = new OrderSlot(setup.market, side);
      return bookHandlers(setup, settings, decide, {
        slots: [slot],
        unitLots: lots,
        finalLots: untilLots,
        sliceLots,
        repeats: false,
        assess(heldLots, { step, quote, firstMidTicks }) {
          const done = heldLots / untilLots;
          const surcharge = (Math.abs(untilLots - heldLots) * midOf(quote) * unfilledBps) / 1e4;
          return {
            own: [done, LAG_SCALE * (step / steps - done)],
            benchmark: untilLots * (midOf(quote) - firstMidTicks),
            penalty: step < steps ? 0 : surcharge,
            pendingPenalty: step < steps ? surcharge : 0,
            filledShare: Math.max(0, Math.min(1, done)),
            isDone: done >= 1,
          };
        },
        act(agent, action, { step, quote }) {
          const touchTicks = side === "buy" ? quote.bidTicks : quote.askTicks;
          const slice = { priceTicks: action === JOIN ? touchTicks : undefined, qtyLots: sliceLots, untilLots };
          if (step === steps - 1) slot.want(agent, { priceTicks: undefined, qtyLots: lots, untilLots });
          else slot.want(agent, action === WAIT ? undefined : slice);
        },
      });
    },
  };
}
