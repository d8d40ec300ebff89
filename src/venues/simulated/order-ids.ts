import { assert } from "../../core/assert.ts";
import { INT32_MAX } from "../../core/units.ts";
import { ATTEMPTS_MAX, clientOrderIdOf, parseClientOrderId } from "../../desk/execution/client-order-id.ts";

/** The venue knows orders by an int32, made of the desk's order number and the attempt. */
export function toOrderId(desk: string, clientOrderId: string): number {
  const parsed = parseClientOrderId(desk, clientOrderId);
  assert(parsed !== undefined, "the desk sends only orders of its own");
  const orderId = parsed.order * ATTEMPTS_MAX + parsed.attempt;
  assert(orderId <= INT32_MAX, "a desk sends at most 59 million orders in a run");
  return orderId;
}

export function toClientOrderId(desk: string, orderId: number): string {
  return clientOrderIdOf(desk, Math.floor(orderId / ATTEMPTS_MAX), orderId % ATTEMPTS_MAX);
}
