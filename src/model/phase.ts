import type { Nanos } from "../core/units.ts";
import { EVERY_INSTRUMENT } from "./command.ts";
import { RecordKind } from "./record.ts";

/**
 * An instrument's trading phase (docs/reference/auctions.md):
 *
 * - `continuous`: orders trade on arrival;
 * - `auction`: orders collect, and trade at one price when the auction ends;
 * - `halted`: only cancels are accepted; an auction in progress is suspended;
 * - `closed`: the same, for good; an auction in progress has ended.
 */
export const TradingPhase = { continuous: 0, auction: 1, halted: 2, closed: 3 } as const;
export type TradingPhase = (typeof TradingPhase)[keyof typeof TradingPhase];
export type TradingPhaseName = keyof typeof TradingPhase;

/** The phases' names, by their numbers. */
export const PHASE_NAMES: readonly TradingPhaseName[] = ["continuous", "auction", "halted", "closed"];

/** `setPhase`, a command of the venue itself. `untilNs`, a float64, is the planned end of the phase; 0 if unknown. */
export const SetPhaseWord = {
  kind: 0,
  instrument: 1,
  phase: 3,
  /** The reason: a code of the registry in reason.ts. */
  reason: 9,
  untilNs: 10,
} as const;

/** An instrument's next phase. It may be the current one: then one auction ends and another begins. */
export interface SetPhase {
  /** Every instrument of the venue if left out. */
  readonly instrument?: number;
  readonly phase: TradingPhase;
  readonly reason?: number;
  readonly untilNs?: Nanos;
}

export function writeSetPhase(words: Int32Array, doubles: Float64Array, at: number, command: SetPhase): void {
  words.fill(0, at, at + 16);
  words[at + SetPhaseWord.kind] = RecordKind.setPhase;
  words[at + SetPhaseWord.instrument] = command.instrument ?? EVERY_INSTRUMENT;
  words[at + SetPhaseWord.phase] = command.phase;
  words[at + SetPhaseWord.reason] = command.reason ?? 0;
  doubles[(at + SetPhaseWord.untilNs) >> 1] = command.untilNs ?? 0;
}

/**
 * `haltMarket`, a command of a venue's operator or of another venue: halts all instruments. `untilNs` and `reopeningNs`
 * are float64.
 */
export const HaltMarketWord = {
  kind: 0,
  instrument: 1,
  /** The sender, as in `KillSwitchWord`. */
  owner: 2,
  /** 1 for this venue only; 0 if the venue must notify all others. */
  isPassedOn: 3,
  /** 0 for the rest of the run. */
  untilNs: 10,
  reopeningNs: 12,
} as const;

/** A halt of the whole market. It ends everywhere at the same time, whenever a venue receives it. */
export interface HaltMarket {
  /** Infinity for the rest of the run. */
  readonly untilNs: Nanos;
  /** Length of the reopening auction before trading resumes; 0 for none. */
  readonly reopeningNs: Nanos;
  /** Whether this venue halts alone, or all of them. */
  readonly venues: "own" | "all";
}

export function writeHaltMarket(words: Int32Array, doubles: Float64Array, at: number, command: HaltMarket): void {
  words.fill(0, at, at + 16);
  words[at + HaltMarketWord.kind] = RecordKind.haltMarket;
  words[at + HaltMarketWord.instrument] = EVERY_INSTRUMENT;
  words[at + HaltMarketWord.isPassedOn] = command.venues === "all" ? 0 : 1;
  doubles[(at + HaltMarketWord.untilNs) >> 1] = command.untilNs === Infinity ? 0 : command.untilNs;
  doubles[(at + HaltMarketWord.reopeningNs) >> 1] = command.reopeningNs;
}

/**
 * `phaseChanged`, a report: the phase that an instrument has entered, and the result of the auction that ended with
 * the change. The auction's trades follow. `volumeLots`, `surplusLots` and `untilNs` are float64.
 */
export const PhaseChangedWord = {
  kind: 0,
  instrument: 1,
  phase: 3,
  previous: 4,
  /** The auction's clearing price; 0 if none ended, or none of its orders could trade. */
  priceTicks: 5,
  volumeLots: 6,
  /** The surplus at that price, of buys (above 0) or sells (below 0). */
  surplusLots: 8,
  untilNs: 10,
  reason: 12,
  /** Auctions completed so far, this one included. */
  auctions: 13,
} as const;
