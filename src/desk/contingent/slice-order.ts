import { Side } from "../../model/side.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import { BY_OPERATOR } from "../model/order-label.ts";
import type { Leg } from "../model/order-leg.ts";
import type { PositionPlan } from "../model/position-plan.ts";
import type { Slice } from "../model/slice.ts";
import type { Holder } from "../order-path/closing-orders.ts";

/** A slice as the desk carries it out: its next take-profit, if it has one, and a last leg that closes at the market. */
export function orderOfSlice({ agent, market }: Holder, plan: PositionPlan, slice: Slice): ContingentOrder {
  const side = plan.direction > 0 ? Side.sell : Side.buy;
  const stop = plan.stopOf(slice);
  const target = plan.targetOf(slice);
  const legs: Leg[] = [{ side, triggerTicks: stop?.ticks, limitTicks: undefined }];
  if (target !== undefined) legs.unshift({ side, triggerTicks: undefined, limitTicks: target.ticks });
  const restingLeg = target === undefined ? undefined : 0;
  return {
    number: slice.id,
    agent,
    market,
    legs,
    isExit: true,
    lots: slice.lots,
    active: slice.fired === undefined ? restingLeg : legs.length - 1,
    label: slice.fired === "operator" ? BY_OPERATOR : undefined,
    slice: { fired: slice.fired, stop, target, hasTrailed: stop !== undefined && stop.ticks === slice.trailedTicks },
  };
}
