import type { Lots } from "../../core/units.ts";

/** The lots still ahead of an order after `canceled` lots have left its level. Trades always come off the front. */
export type QueueModel = (ahead: Lots, behind: Lots, canceled: Lots, wasAhead: boolean) => Lots;

/** The first two are hftbacktest's, and need levels only. */
export const QUEUE_MODELS = {
  /** Cancels come from behind for as long as anything is there. */
  "risk-averse": (ahead, behind, canceled) => ahead - Math.max(0, canceled - behind),
  /** A share f(behind) / (f(behind) + f(ahead)) comes from behind. With f(x) = x every lot is as likely to go. */
  probabilistic: (ahead, behind, canceled) => ahead - (canceled * ahead) / (ahead + behind),
  /** Needs a recording of single orders. */
  exact: (ahead, _behind, canceled, wasAhead) => (wasAhead ? ahead - canceled : ahead),
} as const satisfies Record<string, QueueModel>;

export type QueueModelName = keyof typeof QUEUE_MODELS;
