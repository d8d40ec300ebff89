import { HOUR_MS } from "../core/bar-interval.ts";
import type { ExchangeSpec } from "./connector.ts";
import { isLocal } from "./local.ts";

/** Funding falls on multiples of this. Real exchanges pay on the hour, and a local one at any second. */
export function fundingStepMs(spec: Pick<ExchangeSpec, "exchange" | "address">): number {
  return spec.address === undefined && !isLocal(spec) ? HOUR_MS : 1_000;
}
