import { z } from "zod";
import { NS_PER_SECOND } from "../../core/units.ts";
import { decimalFromZero, duration, name, ticker } from "./fields.ts";

const bps = z.number().min(0).max(100);

const PRODUCT = {
  venue: name.describe("Venue whose instruments are its symbols"),
  makerBps: z
    .number()
    .min(-100)
    .max(100)
    .default(10)
    .describe("Clients' maker commission in basis points; negative is a rebate"),
  takerBps: bps.default(10).describe("Clients' taker commission in basis points"),
  minNotional: decimalFromZero.prefault("5").describe("Minimum notional of a client's order"),
  madeUpPast: z
    .boolean()
    .optional()
    .describe(
      "Whether candles from before its first trade are a random walk, with funding of 0.01%; there are none if left out",
    ),
  balances: z.record(ticker, decimalFromZero).describe("What a new account holds, by asset"),
};

export const exchange = z
  .strictObject({
    spot: z.strictObject(PRODUCT).describe("The spot market"),
    usdm: z
      .strictObject({
        ...PRODUCT,
        fundingInterval: duration
          .refine((ns) => ns >= NS_PER_SECOND, { error: "expected at least 1s" })
          .prefault("8h")
          .describe("Time between two funding payments"),
      })
      .optional()
      .describe("USD-M perpetuals; the spot market of the same symbol is their index"),
    warmUp: duration.prefault("0s").describe("Market history that is simulated before the exchange opens"),
  })
  .describe("What `tradeswarm exchange` offers its clients");
