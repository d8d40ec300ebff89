import type { ActorContext } from "../../kernel/actor.ts";
import { sideOf } from "../../model/order-flags.ts";
import type { RecordView } from "../../model/record.ts";
import { RecordKind } from "../../model/record.ts";
import { FillWord, IN_AUCTION, TradeWord } from "../../model/report.ts";
import { Side } from "../../model/side.ts";

/** Composes the fill for one side of a trade. @returns the message, to be sent to the side's owner */
export function composeFill(
  context: ActorContext,
  { words, doubles, at }: RecordView,
  role: "taker" | "maker",
): number {
  const isTaker = role === "taker";
  const takerSide = sideOf(words[at + TradeWord.takerFlags]);
  const message = context.compose();
  const fill = context.words;
  const to = message << 4;
  fill[to] = RecordKind.fill;
  fill[to + FillWord.instrument] = words[at + TradeWord.instrument];
  fill[to + FillWord.orderId] = words[at + (isTaker ? TradeWord.takerOrderId : TradeWord.makerOrderId)];
  fill[to + FillWord.side] = isTaker ? takerSide : takerSide === Side.buy ? Side.sell : Side.buy;
  fill[to + FillWord.priceTicks] = words[at + TradeWord.priceTicks];
  fill[to + FillWord.qtyLots] = words[at + TradeWord.qtyLots];
  fill[to + FillWord.leavesLots] = words[at + (isTaker ? TradeWord.takerLeavesLots : TradeWord.makerLeavesLots)];
  const inAuction = (words[at + TradeWord.takerFlags] & IN_AUCTION) !== 0;
  fill[to + FillWord.isMaker] = inAuction ? 2 : isTaker ? 0 : 1;
  fill[to + FillWord.tradeId] = words[at + TradeWord.tradeId];
  context.doubles[(to + FillWord.feeUnits) >> 1] =
    doubles[(at + (isTaker ? TradeWord.takerFeeUnits : TradeWord.makerFeeUnits)) >> 1];
  return message;
}
