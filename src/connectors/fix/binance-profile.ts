import { randomBytes } from "node:crypto";
import { UserError } from "../../core/errors.ts";
import { SOH } from "../../fix/wire.ts";
import { errorOf } from "../binance/client/failures.ts";
import { RECV_WINDOW_MS, signerOf } from "../binance/client/rest.ts";
import type { ExchangeSpec } from "../connector.ts";
import { Tag } from "../../fix/trading-tags.ts";
import type { FixProfile } from "./fix-profile.ts";

/** Order entry at Binance spot, after its `fix-api.md`. */
export function binanceProfile({ testnet }: ExchangeSpec): FixProfile {
  return {
    host: testnet === true ? "fix-oe.testnet.binance.vision" : "fix-oe.binance.com",
    port: 9000,
    // After a crash an id stays blocked for two intervals, so a successor takes another.
    senderCompId: randomBytes(4).toString("hex"),
    targetCompId: "SPOT",
    numbers: "reset",
    ordersPerSecond: 900,
    fillIdTag: Tag.tradeId,
    reconnectsOnNews: true,
    tags: {
      // Without RecvWindow, an order could take effect at any later time.
      header: { 25_000: String(RECV_WINDOW_MS) },
      // MessageHandling: in sequence.
      logon: { 96: "$SIGNATURE", 553: "$KEY", 25_035: "2" },
      order: { 60: "" },
      postOnly: { 18: "6", 59: "" },
      // SelfTradePreventionMode: expire the maker, or the taker.
      cancelsOwn: { 25_001: "3" },
      sparesOwn: { 25_001: "2" },
      cancel: { 38: "", 54: "", 60: "" },
    },
    sign: ({ secret }, header) => {
      if (!secret.includes("-----BEGIN"))
        throw new UserError("Binance takes only Ed25519 keys for FIX: expected a private key in PEM as the API secret");
      return signerOf(secret)([35, 49, 56, 34, 52].map((tag) => header[tag]).join(SOH));
    },
    refusalOf: (message) => {
      const code = message.get(Tag.errorCode);
      return code === undefined ? undefined : errorOf(Number(code), message.get(Tag.text) ?? "");
    },
  };
}
