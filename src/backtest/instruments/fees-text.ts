import type { BacktestSettings } from "../settings.ts";
import { feesOf, paysHalfTick } from "./bar-market.ts";
import { rateText } from "./describe-instruments.ts";
import type { MarketTerms } from "./market-terms.ts";

/** What the fills of some markets pay, as in "taker 0.05%, maker 0.02%, slippage 0%". */
export function feesText(markets: readonly MarketTerms[], settings: BacktestSettings): string {
  const texts = markets.map((terms) => {
    const { rate, makerRate } = feesOf(terms, settings);
    return terms.stated.fees === undefined ? `taker ${rateText(rate)}, maker ${rateText(makerRate)}` : undefined;
  });
  const rates = (new Set(texts).size === 1 ? texts[0] : undefined) ?? "by instrument";
  const slippage = markets.some((terms) => paysHalfTick(terms, settings))
    ? "half a tick where that is 2 bp or more"
    : rateText(settings.slippage ?? 0);
  return `${rates}, slippage ${slippage}`;
}
