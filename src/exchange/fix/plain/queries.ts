import { randomUUID } from "node:crypto";
import { timestampOf } from "../../../fix/message.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { amountText, over } from "../../../venues/broker/amount.ts";
import { refuse } from "../../../venues/broker/api-error.ts";
import { openOrdersOf } from "../client-orders.ts";
import { choice } from "../read-fields.ts";
import { allMarkets, instrumentOf, marketOf } from "./instruments.ts";
import { checkAccount, orderNamedBy } from "./orders.ts";
import type { Call } from "./reports.ts";
import { executionReport, rejection } from "./reports.ts";

const UNDISCLOSED_SIDE = 7;

/** OrderStatusRequest */
export function status(call: Call): void {
  const { client, message, fixVersion } = call;
  checkAccount(call);
  const order = orderNamedBy(call, Tag.clOrdId);
  const report = order
    ? executionReport(call, { order, execution: "STATUS" })
    : rejection(call, "Order does not exist.", {
        execType: "I",
        ordRejReason: 5,
        side: message.get(Tag.side) ?? UNDISCLOSED_SIDE,
      });
  client.send("8", {
    ...report,
    ordStatusReqId: fixVersion === "FIX.4.2" ? undefined : message.get(Tag.ordStatusReqId),
  });
}

/** OrderMassStatusRequest */
export function massStatus(call: Call): void {
  const { client, message, exchange } = call;
  checkAccount(call);
  const massStatusReqId = message.required(Tag.massStatusReqId);
  const isForAll = choice(message, Tag.massStatusReqType, { 1: false, 7: true });
  const orders = (isForAll ? allMarkets(exchange) : [marketOf(exchange, message)]).flatMap((market) =>
    openOrdersOf(client.account, market),
  );
  for (const [at, order] of orders.entries())
    client.send("8", {
      ...executionReport(call, { order, execution: "STATUS" }),
      massStatusReqId,
      ...placeIn(orders, at),
    });
  if (orders.length === 0)
    client.send(
      "8",
      rejection(call, "No open orders.", {
        execType: "I",
        symbol: "[N/A]",
        side: UNDISCLOSED_SIDE,
        massStatusReqId,
        ...placeIn(orders, 0),
      }),
    );
}

/** RequestForPositions. Nothing is settled daily, so a position's settlement price is its entry price. */
export function positions(call: Call): void {
  const { client, message, exchange, account } = call;
  checkAccount(call);
  const held = client.account.usdm?.positions.filter(({ lots }) => lots !== 0) ?? [];
  const common = {
    posReqId: message.required(Tag.posReqId),
    totalNumPosReports: held.length,
    posReqResult: held.length > 0 ? 0 : 2,
    account,
    accountType: 1,
  };
  client.send("AO", { posMaintRptId: randomUUID(), ...common, posReqStatus: 0 });
  for (const { holding, cost, size, lots } of held) {
    const { market } = holding.contract;
    const entry = amountText(over(cost, size));
    client.send("AP", {
      posMaintRptId: randomUUID(),
      ...common,
      clearingBusinessDate: timestampOf(exchange.now).slice(0, 8),
      ...instrumentOf(exchange, market),
      settlPrice: entry,
      settlPriceType: 2,
      priorSettlPrice: entry,
      noPositions: 1,
      posType: "TOT",
      longQty: market.qtyText(Math.max(0, lots)),
      shortQty: market.qtyText(Math.max(0, -lots)),
    });
  }
}

/** CollateralInquiry */
export function collateral(call: Call): void {
  const { client, message, account } = call;
  checkAccount(call);
  const { spot, usdm } = client.account;
  const balances =
    message.get(Tag.securityType) === "FUT"
      ? [usdm ?? refuse(-1020, "This exchange has no futures.")]
      : [...spot.balances.values()].map(({ asset, free, locked }) => ({
          asset,
          wallet: free + locked,
          available: free,
        }));
  for (const [at, { asset, wallet, available }] of balances.entries())
    client.send("BA", {
      collRptId: randomUUID(),
      collInquiryId: message.get(Tag.collInquiryId),
      collStatus: 3,
      ...placeIn(balances, at),
      account,
      currency: asset,
      marginExcess: amountText(available),
      endCash: amountText(wallet),
    });
}

function placeIn({ length }: readonly unknown[], at: number): NamedFields {
  return { totNumReports: length, lastRptRequested: at + 1 < length ? "N" : "Y" };
}
