import { randomUUID } from "node:crypto";
import type { FixMessage } from "../../../fix/message.ts";
import { timestampOf } from "../../../fix/message.ts";
import type { FixVersion } from "../../../fix/tags.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { amountText, times } from "../../../venues/broker/amount.ts";
import type { Exchange } from "../../../venues/broker/exchange.ts";
import type { Change } from "../client-orders.ts";
import { rejectionOf, reportOf } from "../client-orders.ts";
import type { FixClient } from "../fix-client.ts";
import type { Subscriptions } from "../subscriptions.ts";
import { instrumentOf } from "./instruments.ts";

interface Recipient {
  readonly exchange: Exchange;
  readonly account: string;
  readonly fixVersion: FixVersion;
}

/** A message, and the session that it came on. */
export interface Call extends Recipient {
  readonly message: FixMessage;
  readonly client: FixClient;
  readonly subscriptions: Subscriptions;
}

export function executionReport(to: Recipient, change: Change): NamedFields {
  const { order, fill } = change;
  const { market } = order;
  const common = reportOf(change);
  const [execType, ordStatus] = [common.execType, common.ordStatus].map((code) => (code === "C" ? "4" : code));
  const instructions = [
    ...(order.type === "LIMIT_MAKER" || order.timeInForce === "GTX" ? ["6"] : []),
    ...(order.isReduceOnly ? ["E"] : []),
  ];
  const report = inVersion(to, {
    ...common,
    ...instrumentOf(to.exchange, market),
    execType,
    ordStatus,
    execInst: instructions.join(" "),
  });
  if (fill === undefined) return report;
  const filled = {
    ...report,
    execId: `${market.symbol}-${fill.id}-${order.side[0]}`,
    commission: amountText(fill.fee),
    commType: 3,
  };
  if (to.fixVersion !== "FIX.4.2")
    return { ...filled, commCurrency: fill.feeAsset, lastLiquidityInd: fill.isMaker ? 1 : 2 };
  // FIX 4.2 cannot name a commission's currency.
  return fill.feeAsset === market.quote
    ? filled
    : { ...filled, commission: amountText(times(fill.fee, market.price(fill.ticks))) };
}

export function rejection(call: Call, text: string, more: NamedFields): NamedFields {
  return inVersion(call, {
    orderId: "NONE",
    ...rejectionOf(call.message, text),
    avgPx: 0,
    transactTime: timestampOf(call.exchange.now),
    ...more,
  });
}

function inVersion({ account, fixVersion }: Recipient, report: NamedFields): NamedFields {
  const isStatus = report.execType === "I";
  const whole = { ...report, account, execId: isStatus ? 0 : randomUUID() };
  if (fixVersion !== "FIX.4.2") return whole;
  return {
    ...whole,
    execTransType: isStatus ? 3 : 0,
    execType: isStatus || report.execType === "F" ? report.ordStatus : report.execType,
  };
}
