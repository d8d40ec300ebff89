import { HOUR_MS, MINUTE_MS } from "../core/bar-interval.ts";
import type { Exchange, ExchangeSpec } from "./connector.ts";
import { isLocal } from "./local.ts";

/** Funding falls on multiples of this. Real exchanges pay on the hour, and a local one at any second. */
export function fundingStepMs(spec: Pick<ExchangeSpec, "exchange" | "address">): number {
  return spec.address === undefined && !isLocal(spec) ? HOUR_MS : 1_000;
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
