import type { Performance } from "../performance.ts";
import type { SharpeEstimate } from "../statistics/probabilistic-sharpe.ts";
import type { TrackRecord } from "../track-record.ts";
import type { Finding } from "../../../model/finding.ts";
import type { BenchmarkPerformance } from "../benchmark-performance.ts";
import type { CarryResult } from "../carry.ts";
import type { MakerResult } from "../maker/maker-result.ts";

/** The figures that checks and reports share. */
export interface Evidence {
  readonly record: TrackRecord;
  readonly performance: Performance;
  /** See `staysInvested`. */
  readonly isInvested: boolean;
  /** Daily. */
  readonly returns: readonly number[];
  readonly estimate: SharpeEstimate | null;
  /** The return of buying and holding, without costs. */
  readonly benchmarkReturn: number | null;
  readonly benchmarkPerformance: BenchmarkPerformance;
  /** Of a run with hedged pairs. */
  readonly carry?: CarryResult;
  /** Of a market maker. */
  readonly maker?: MakerResult;
}

/** The result of a check, or undefined if the check does not apply to the run. */
export type Outcome = readonly [Finding["severity"], string] | undefined;
