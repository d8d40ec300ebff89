import type { ExecutionPolicy } from "../execution/execution-policy.ts";
import type { ReconciliationPolicy } from "../model/reconciliation.ts";
import type { VenuePort } from "../model/venue-port.ts";
import type { InnerTrades, InnerTradesOptions } from "./inner-trades.ts";

export interface AccountSyncOptions extends InnerTradesOptions {
  readonly name: string;
  readonly isExclusive?: boolean | undefined;
  readonly inner: InnerTrades;
  readonly ports: readonly VenuePort[];
  readonly executionPolicy: ExecutionPolicy;
  readonly reconciliationPolicy: ReconciliationPolicy;
}
