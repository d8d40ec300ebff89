// What a strategy that was written for Freqtrade says of itself. The other side is python/src/tradeswarm/freqtrade/.
import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import type { Finding } from "../performance/track-record.ts";

/** The check of all findings on such a file. */
export const FREQTRADE = "freqtrade";

export interface FreqtradeFile {
  /** Its `timeframe`, as `bars` spells it. */
  readonly interval?: string | null;
  readonly parameters: readonly DeclaredParameter[];
  readonly differences: readonly Difference[];
}

export interface DeclaredParameter {
  readonly name: string;
  /** A range as `--vary` takes it, or a list. */
  readonly values: string | readonly (string | number | boolean)[];
  /** Whether hyperopt would search it by default. */
  readonly isSearched: boolean;
}

/** Something that happens here otherwise than in Freqtrade. */
export interface Difference {
  readonly setting: string;
  /** Without its full stop. */
  readonly text: string;
  /** Whether a live desk's orders or exits differ. */
  readonly changesTrades: boolean;
  /** It does not hold if the run sets this parameter. */
  readonly unlessSet?: string;
  /** It does not hold if the run can have no more positions than this. */
  readonly unlessPositionsMax?: number;
  /** It does not hold if this time is a whole number of the run's bars. */
  readonly unlessBarsDivideMs?: number;
}

/** What a run has been given. */
export interface RunTerms {
  readonly parameters: Readonly<Record<string, unknown>>;
  /** The most that it can hold at once, by its limits or its markets. */
  readonly positionsMax: number;
  readonly barMs: number;
}

/** Starts the strategy's process if none runs. @returns undefined for any other strategy @throws {UserError} */
export function freqtradeFileOf(create: AgentFactory<never> | undefined): FreqtradeFile | undefined {
  const declared = remoteOf(create)?.loaded().table?.declared as { readonly freqtrade?: FreqtradeFile } | undefined;
  return declared?.freqtrade;
}

/** Each difference that holds in a run. Those that change live trades are warnings, and the rest are notes. */
export function differenceFindings(file: FreqtradeFile | undefined, terms: RunTerms): Finding[] {
  return (file?.differences ?? [])
    .filter(({ unlessSet }) => unlessSet === undefined || !Object.hasOwn(terms.parameters, unlessSet))
    .filter(({ unlessPositionsMax = 0 }) => terms.positionsMax > unlessPositionsMax)
    .filter(({ unlessBarsDivideMs }) => unlessBarsDivideMs === undefined || unlessBarsDivideMs % terms.barMs !== 0)
    .map(({ setting, text, changesTrades }) => ({
      check: FREQTRADE,
      severity: changesTrades ? "warning" : "note",
      sentence: `${setting}: ${text}.`,
    }));
}
