import type { OrderRecord } from "../model/order-record.ts";
import type { RestingStop } from "../model/venue-port.ts";

/** The stop that was sent to take this one's place by cancel-replace, unless it has been taken back. */
export function successorOf(stop: OrderRecord, stops: readonly OrderRecord[]): OrderRecord | undefined {
  return stops.find(({ plan, isUnwanted }) => plan.supersedes === stop.clientOrderId && !isUnwanted);
}

/** Whether one request can cancel a stop and place the next. It cannot place a list, and must not race with fills. */
export function canSupersede(old: OrderRecord, next: RestingStop): boolean {
  return old.filledLots === 0 && old.plan.stop?.targetTicks === undefined && next.targetTicks === undefined;
}
