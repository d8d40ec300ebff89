import type { CandleAnswer, CandleQuestion } from "../../agents/strategy/candle-service.ts";
import { ChainError } from "../../chain/errors.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { openExchange } from "../../connectors/exchanges.ts";
import { errorMessage, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import type { Service } from "../../kernel/outside.ts";
import type { ExchangeAccess } from "./exchange-access.ts";
import { FundingHistory } from "./funding-history.ts";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { isLocal } from "../../connectors/local.ts";

export type CandleSource = Pick<ExchangeAccess, "spec" | "candles" | "fundingRates" | "explain">;

/** Answers a desk's questions for candles. */
export function candleService(exchanges: readonly CandleSource[]): Service {
  const histories = new Map<string, FundingHistory>();
  const historyOf = ({ spec, fundingRates }: CandleSource, symbol: string): FundingHistory | undefined => {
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
    let cut: string | undefined;
    try {
      const [candles, funding] = await Promise.all([
        exchange.candles(symbol, span, (why) => (cut = why)),
        historyOf(exchange, symbol)?.of(span),
      ]);
      return {
        rows: candles.map(({ openMs, open, high, low, close, volume }) => [openMs, open, high, low, close, volume]),
        ...(funding && { fundingRates: candles.map(({ openMs }) => funding.before(openMs + span.intervalMs) ?? null) }),
        ...(cut !== undefined && { cut }),
        ...(funding?.failure !== undefined && { fundingProblem: exchange.explain(funding.failure) }),
      };
    } catch (error) {
      if (isLasting(error)) return { unsupported: exchange.explain(error) };
      throw new Error(exchange.explain(error), { cause: error });
    }
  };
}

/** The same for a desk that has no account at these exchanges. Each is opened at the first question about it. */
export function publicCandleService(specs: readonly ExchangeSpec[]): Service {
  const services = new Map<string, Service>();
  return async (request, ...rest) => {
    const { venue } = request as CandleQuestion;
    const spec = specs.find(({ name }) => name === venue);
    if (spec === undefined) return { unsupported: `${venue} has no candles` };
    try {
      const service = services.get(venue) ?? candleService([await publicCandlesOf(spec)]);
      services.set(venue, service);
      return await service(request, ...rest);
    } catch (error) {
      // Such as a wallet that only the market's host has.
      if (isLasting(error)) return { unsupported: errorMessage(error) };
      throw error;
    }
  };
}

async function publicCandlesOf(spec: ExchangeSpec): Promise<CandleSource> {
  const exchange = await openExchange(spec);
  const explain = (error: unknown): string => printable(errorMessage(error));
  return { spec, candles: exchange.candles?.bind(exchange), fundingRates: exchange.fundingRates, explain };
}

/** A chain's errors are its endpoints', and pass. */
function isLasting(error: unknown): boolean {
  return error instanceof UserError && !(error instanceof ChainError);
}
