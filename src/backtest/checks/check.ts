import type { LimitedRerun, MemberTrack } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import type { LayerRow } from "../layers/compare-layers.ts";

/** One step of checking a backtest. */
export interface Check {
  /** As its finding has it. */
  readonly name: string;
  /** The member of a swarm that it leaves out. */
  readonly member?: string;
  readonly run: () => Promise<CheckOutcome>;
}

export interface CheckOutcome {
  readonly limited?: LimitedRerun | undefined;
  readonly finding?: Finding | undefined;
  readonly harderMarket?: HarderMarket;
  /** The figures of the swarm without the check's member. */
  readonly without?: MemberTrack["without"];
  readonly layers?: LayerRow[];
}

export interface HarderMarket {
  readonly check: "latency" | "queue";
  readonly profit: number;
  /** Against the backtest itself. */
  readonly change: number;
  readonly fills: number;
}

/** Stands for a check's finding until the check has ended. */
export function pendingFinding({ name, member }: Pick<Check, "name" | "member">): Finding {
  const what = member === undefined ? `The ${name} check` : `The rerun without ${member}`;
  return { check: name, severity: "not checked", kind: "unfinished", sentence: `${what} did not run to its end.` };
}
