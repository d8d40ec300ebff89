import { dueMsOf, type PaidRate } from "../agents/strategy/paid-rates.ts";
import { HOUR_MS, MINUTE_MS } from "../core/bar-interval.ts";
import type { Exchange, ExchangeSpec } from "./connector.ts";
import { isLocal } from "./local.ts";

/** Funding falls on multiples of this. Real exchanges pay on the hour, and a local one at any second. */
export function fundingStepMs(spec: Pick<ExchangeSpec, "exchange" | "address">): number {
  return spec.address === undefined && !isLocal(spec) ? HOUR_MS : 1_000;
}

/** Adds up the rates that were due together, as a dividend is with the regular funding. The first lends its stamp and price. */
export function summedByDueTime(rates: readonly PaidRate[]): PaidRate[] {
  const oldestFirst = rates.toSorted((one, other) => one.timeMs - other.timeMs);
  return Array.from(Map.groupBy(oldestFirst, ({ timeMs }) => dueMsOf(timeMs)).values(), (together) => ({
    ...together[0],
    rate: together.reduce((sum, { rate }) => sum + rate, 0),
  }));
}

/**
 * Where an exchange does not say at which price it has paid funding, the last close before the payment stands for it.
 * @throws where no candle tells it
 */
export async function closeBeforePayment(
  candles: Exchange["candles"] | undefined,
  symbol: string,
  timeMs: number,
): Promise<number> {
  const toMs = Math.floor(timeMs / MINUTE_MS) * MINUTE_MS;
  const last = (await candles?.(symbol, { intervalMs: MINUTE_MS, fromMs: toMs - HOUR_MS, toMs }))?.at(-1);
  if (last === undefined) throw new Error(`no candle tells the price at ${new Date(timeMs).toISOString()}`);
  return last.close;
}
