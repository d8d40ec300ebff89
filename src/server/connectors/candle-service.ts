import type { CandleAnswer, CandleQuestion } from "../../agents/strategy/candle-service.ts";
import { UserError } from "../../core/errors.ts";
import type { Service } from "../../kernel/outside.ts";
import type { ExchangeAccess } from "./exchange-access.ts";

/** Answers a desk's questions for candles. */
export function candleService(exchanges: readonly ExchangeAccess[]): Service {
  return async (request): Promise<CandleAnswer> => {
    const { venue, symbol, ...span } = request as CandleQuestion;
    const exchange = exchanges.find(({ spec }) => spec.name === venue);
    if (exchange?.candles === undefined) return { unsupported: `${venue} has no candles` };
    try {
      const candles = await exchange.candles(symbol, span);
      return {
        rows: candles.map(({ openMs, open, high, low, close, volume }) => [openMs, open, high, low, close, volume]),
      };
    } catch (error) {
      if (error instanceof UserError) return { unsupported: exchange.explain(error) };
      throw new Error(exchange.explain(error), { cause: error });
    }
  };
}
