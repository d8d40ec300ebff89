import { z } from "zod";
import { NS_PER_SECOND } from "../../core/units.ts";
import { PRIORITY_FEE_GWEI_MAX, PRIORITY_FEE_GWEI_MIN } from "../../model/command.ts";
import { positiveDecimal, positiveDuration, ticker } from "./fields.ts";

const seconds = positiveDuration.refine((ns) => ns % NS_PER_SECOND === 0, { error: "expected whole seconds" });
const gwei = z.number().min(PRIORITY_FEE_GWEI_MIN).max(PRIORITY_FEE_GWEI_MAX);

const pool = z
  .strictObject({
    uniswap: z.enum(["v2", "v3"]).describe("Version of the contracts"),
    liquidity: positiveDecimal.describe(
      "Base asset in the pool at the start, beside its worth in the quote asset; with via or sharesOf, it only sizes the book's levels",
    ),
    feeBps: z.literal([1, 5, 30, 100]).default(30).describe("The pool's fee; always 30 in V2"),
    rangePercent: z
      .number()
      .min(0.1)
      .max(1_000)
      .optional()
      .describe(
        "V3: how far the price can rise before the liquidity ends, and fall by the same factor; 20 if left out",
      ),
  })
  .describe("A Uniswap pool, which starts at its instrument's reference price");

export const localChain = z
  .strictObject({
    blockTime: seconds.prefault("12s").describe("Time between two blocks"),
    swapsPerBlock: z.int().min(1).max(500).default(100).describe("Room in a block; the lowest bidders wait"),
    baseFeeGwei: gwei.default(1).describe("Base fee of every block"),
    priorityFeeGwei: gwei.default(1).describe("Priority fee of orders that name none"),
    slippageBps: z
      .number()
      .min(0)
      .max(5_000)
      .default(50)
      .describe("How much worse than its quote a market order may trade"),
    deadline: seconds.prefault("2m").describe("How long a swap may wait for a block"),
    etherPrice: z.record(ticker, positiveDecimal).describe("The price at which gas is charged, in each quote asset"),
    pools: z.record(ticker, pool).describe("The pool of each instrument, by symbol"),
  })
  .describe("Makes the venue an Ethereum chain that the run mines on a local node, with pools in place of order books");

export type LocalChainSpec = z.output<typeof localChain>;
