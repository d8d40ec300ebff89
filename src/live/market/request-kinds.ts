import { RECORD_WORDS, RecordKind } from "../../model/record.ts";

/** What a desk may send to a venue: orders, status requests and market data subscriptions. */
const REQUESTS: ReadonlySet<number> = new Set([
  RecordKind.submitOrder,
  RecordKind.cancelOrder,
  RecordKind.replaceOrder,
  RecordKind.cancelAllOrders,
  RecordKind.commitOrder,
  RecordKind.revealOrder,
  RecordKind.subscribe,
  RecordKind.unsubscribe,
  RecordKind.requestQuote,
  RecordKind.queryOrder,
  RecordKind.requestAccount,
]);

/** Whether a message is one that a desk may send; each of them is one record. */
export function isRequest(records: Int32Array): boolean {
  return records.length === RECORD_WORDS && REQUESTS.has(records[0]);
}
