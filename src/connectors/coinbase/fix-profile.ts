import { Tag } from "../../fix/trading-tags.ts";
import { SOH } from "../../fix/wire.ts";
import type { ExchangeSpec } from "../connector.ts";
import type { FixProfile } from "../fix/fix-profile.ts";
import { refusalOf } from "./answers.ts";
import { fromUuid, toUuid } from "./client-ids.ts";
import { productIdOf } from "./market-reads.ts";
import { signatureOf } from "./rest.ts";

export const HEARTBEAT_SECONDS = 5;

/** Order entry at Coinbase Exchange, after its "FIX Order Entry Messages 5.0". */
export function coinbaseProfile(spec: ExchangeSpec): FixProfile {
  return {
    host: `fix-ord${spec.testnet === true ? ".sandbox" : ""}.exchange.coinbase.com`,
    port: 6121,
    version: "FIXT.1.1",
    senderCompId: "$KEY",
    targetCompId: "Coinbase",
    numbers: "reset",
    heartbeatSeconds: HEARTBEAT_SECONDS,
    ordersPerSecond: 90,
    fillIdTag: Tag.tradeId,
    clientIds: { toWire: toUuid, fromWire: fromUuid },
    symbols: Object.fromEntries(
      spec.instruments.map(({ symbol }) => [symbol, { tags: { 55: productIdOf(spec, symbol) } }]),
    ),
    tags: {
      // A disconnect cancels this session's orders. Stops go by REST, and so stay.
      logon: { 96: "$SIGNATURE", 553: "$KEY", 554: "$PASSPHRASE", 8013: "S" },
      // A self-trade cancels the new order. By default it would shrink both, without a fill.
      order: { 60: "", 7928: "N" },
      postOnly: { 18: "A" },
      cancelsOwn: { 7928: "O" },
      cancel: { 38: "", 54: "", 60: "" },
    },
    sign: (keys, header) =>
      signatureOf(keys, [...[52, 35, 34, 49, 56].map((tag) => header[tag]), keys.passphrase].join(SOH)),
    refusalOf: (message) => refusalOf(message.get(Tag.text) ?? "refused without a reason"),
  };
}
