import type { CandleAnswer, CandleQuestion } from "../../agents/strategy/candle-service.ts";
import { ChainError } from "../../chain/errors.ts";
import type { CandleSpan, ExchangeSpec } from "../../connectors/connector.ts";
import { openAnyExchange } from "./open-any-exchange.ts";
import { errorMessage, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import type { Service } from "../../kernel/outside.ts";
import type { ExchangeAccess } from "./exchange-access.ts";
import { FundingHistory } from "./funding-history.ts";
import { fundingStepMs, summedByDueTime } from "../../connectors/funding-times.ts";
import { dueMsOf, ListedRates, type PaidRate } from "../../agents/strategy/paid-rates.ts";
import { firstFrom } from "../../core/first-from.ts";

/** An answer repeats so many payments from before its candles, which is at least a day of them at a real exchange. */
const EARLIER_PAYMENTS = 24;

interface Perpetual {
  readonly history: FundingHistory;
  /** Every payment that the history has read. */
  readonly listed: ListedRates;
}

export type CandleSource = Pick<ExchangeAccess, "spec" | "candles" | "fundingRates" | "explain">;

/** Answers a desk's questions for candles. */
export function candleService(exchanges: readonly CandleSource[]): Service {
  const perpetuals = new Map<string, Perpetual>();
  const perpetualOf = ({ spec, fundingRates }: CandleSource, symbol: string): Perpetual | undefined => {
    if (fundingRates === undefined) return undefined;
    const key = `${spec.name} ${symbol}`;
    const perpetual =
      perpetuals.get(key) ?? openPerpetual((fromMs, toMs) => fundingRates(symbol, fromMs, toMs), fundingStepMs(spec));
    perpetuals.set(key, perpetual);
    return perpetual;
  };

  return async (request): Promise<CandleAnswer> => {
    const { venue, symbol, ...span } = request as CandleQuestion;
    const exchange = exchanges.find(({ spec }) => spec.name === venue);
    if (exchange?.candles === undefined) return { unsupported: `${venue} has no candles` };
    const perpetual = perpetualOf(exchange, symbol);
    let cut: string | undefined;
    try {
      const [candles, funding] = await Promise.all([
        exchange.candles(symbol, span, (why) => (cut = why)),
        perpetual?.history.of(span),
      ]);
      return {
        rows: candles.map(({ openMs, open, high, low, close, volume }) => [openMs, open, high, low, close, volume]),
        ...(funding && { fundingRates: candles.map(({ openMs }) => funding.before(openMs + span.intervalMs) ?? null) }),
        ...(perpetual && { fundingPayments: paymentsFor(perpetual.listed, span) }),
        ...(cut !== undefined && { cut }),
        ...(funding?.failure !== undefined && { fundingProblem: exchange.explain(funding.failure) }),
      };
    } catch (error) {
      if (isLasting(error)) return { unsupported: exchange.explain(error) };
      throw new Error(exchange.explain(error), { cause: error });
    }
  };
}

function openPerpetual(
  read: (fromMs: number, toMs: number) => Promise<readonly PaidRate[]>,
  stepMs: number,
): Perpetual {
  const listed = new ListedRates();
  const history = new FundingHistory(async (fromMs, toMs) => {
    // Each read goes back to the last known payment, so that it finds the next one however late that is listed.
    const rows = summedByDueTime(await read(Math.min(fromMs, listed.timeMs.at(-1) ?? Infinity), toMs));
    for (const { timeMs, rate } of rows) listed.add(dueMsOf(timeMs), rate);
    return rows;
  }, stepMs);
  return { history, listed };
}

function paymentsFor({ timeMs, rate }: ListedRates, { fromMs, toMs }: CandleSpan): [timeMs: number, rate: number][] {
  const from = Math.max(0, firstFrom(timeMs, fromMs) - EARLIER_PAYMENTS);
  return timeMs.slice(from, firstFrom(timeMs, toMs)).map((dueMs, at) => [dueMs, rate[from + at]]);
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
  const exchange = await openAnyExchange(spec);
  const explain = (error: unknown): string => printable(errorMessage(error));
  return { spec, candles: exchange.candles?.bind(exchange), fundingRates: exchange.fundingRates, explain };
}

/** A chain's errors are its endpoints', and pass. */
function isLasting(error: unknown): boolean {
  return error instanceof UserError && !(error instanceof ChainError);
}
