import type { CandleAnswer, CandleQuestion } from "../../agents/strategy/candle-service.ts";
import { UserError } from "../../core/errors.ts";
import type { Service } from "../../kernel/outside.ts";
import type { ExchangeAccess } from "./exchange-access.ts";
import { FundingHistory } from "./funding-history.ts";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { isLocal } from "../../connectors/local.ts";

/** Answers a desk's questions for candles. */
export function candleService(exchanges: readonly ExchangeAccess[]): Service {
  const histories = new Map<string, FundingHistory>();
  const historyOf = ({ spec, fundingRates }: ExchangeAccess, symbol: string): FundingHistory | undefined => {
    if (fundingRates === undefined) return undefined;
    const key = `${spec.name} ${symbol}`;
    // Real exchanges pay on the hour, and a local one at any second.
    const stepMs = spec.address === undefined && !isLocal(spec) ? HOUR_MS : 1_000;
    const history =
      histories.get(key) ?? new FundingHistory((fromMs, toMs) => fundingRates(symbol, fromMs, toMs), stepMs);
    histories.set(key, history);
    return history;
  };

  return async (request): Promise<CandleAnswer> => {
    const { venue, symbol, ...span } = request as CandleQuestion;
    const exchange = exchanges.find(({ spec }) => spec.name === venue);
    if (exchange?.candles === undefined) return { unsupported: `${venue} has no candles` };
    try {
      const [candles, funding] = await Promise.all([
        exchange.candles(symbol, span),
        historyOf(exchange, symbol)?.of(span),
      ]);
      return {
        rows: candles.map(({ openMs, open, high, low, close, volume }) => [openMs, open, high, low, close, volume]),
        ...(funding && { fundingRates: candles.map(({ openMs }) => funding.before(openMs + span.intervalMs) ?? null) }),
        ...(funding?.failure !== undefined && { fundingProblem: exchange.explain(funding.failure) }),
      };
    } catch (error) {
      if (error instanceof UserError) return { unsupported: exchange.explain(error) };
      throw new Error(exchange.explain(error), { cause: error });
    }
  };
}
