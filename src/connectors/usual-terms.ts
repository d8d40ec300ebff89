// What a market costs where no account has said so. Backtests, made-up markets and paper accounts all ask here.
import type { ListedTerms } from "../model/listed-terms.ts";

type Fees = Required<Pick<ListedTerms, "makerFee" | "takerFee">>;

/** The rates of an account without discounts. Those of OKX, Bybit and `coinbase` are the ones that ccxt lists. */
export const USUAL_FEES = {
  binance: { makerFee: "0.001", takerFee: "0.001" },
  "binance-usdm": { makerFee: "0.0002", takerFee: "0.0005" },
  okx: { makerFee: "0.001", takerFee: "0.0015" },
  "okx-perp": { makerFee: "0.0002", takerFee: "0.0005" },
  bybit: { makerFee: "0.001", takerFee: "0.001" },
  "bybit-perp": { makerFee: "0.0001", takerFee: "0.0006" },
  coinbase: { makerFee: "0.006", takerFee: "0.012" },
  "coinbase-exchange": { makerFee: "0.004", takerFee: "0.006" },
  kraken: { makerFee: "0.004", takerFee: "0.008" },
} as const satisfies Record<string, Fees>;

const FEES_BY_EXCHANGE = new Map<string, Fees>(Object.entries(USUAL_FEES));
/** The fee of a market whose exchange is not known. */
const OTHER_FEE = 0.001;
/** The smallest order in most of Binance's markets that count in dollars. */
const BINANCE_NOTIONAL_MIN = "5";

/** The fees of an exchange, and its smallest order where most of its markets have the same. The local exchange has Binance's fees. */
export function usualTermsOf(exchange: string | undefined, quote?: string): ListedTerms {
  const fees = FEES_BY_EXCHANGE.get(exchange?.replace(/^local/, "binance") ?? "");
  const hasMinimum = fees !== undefined && exchange?.startsWith("binance") === true && /^USD[TC]$/.test(quote ?? "");
  return { ...fees, ...(hasMinimum && { minNotional: BINANCE_NOTIONAL_MIN }) };
}

/** The options `--fee` and `--maker-fee`, as fractions. */
export interface StatedFees {
  readonly fee?: number | undefined;
  readonly makerFee?: number | undefined;
}

/** The rates that fills pay. A stated fee holds for makers too, unless theirs is stated. The market's own fill in the rest. */
export function feeRatesOf({ fee, makerFee }: StatedFees, listed: ListedTerms): Record<"taker" | "maker", number> {
  const taker = fee ?? Number(listed.takerFee ?? OTHER_FEE);
  return { taker, maker: makerFee ?? fee ?? Number(listed.makerFee ?? taker) };
}
