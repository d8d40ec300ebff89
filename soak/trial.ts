import type { Nanos } from "../src/core/units.ts";

/** How a case is made smaller than the seed drew it. */
export interface Limits {
  readonly replicas?: number;
  readonly clients?: number;
  /** Of the phase under faults. */
  readonly seconds?: number;
  /** Places in the drawn list of the faults that are to happen. */
  readonly faults?: readonly number[];
}

/** Statistics of a passing trial, so that a test can check that it exercised the protocol. */
export interface TrialReport {
  readonly seed: number;
  /** Simulated time. */
  readonly durationNs: Nanos;
  readonly events: number;
  /** The protocol's counters by name: blocks, terms, transactions … */
  readonly counts: Readonly<Record<string, number>>;
}

/** A trial of a protocol, drawn from a seed. */
export interface Trial {
  /** All that was drawn, by name, for people to read. */
  readonly parameters: Readonly<Record<string, unknown>>;
  /** Descriptions of the planned faults, in order. */
  readonly faults: readonly string[];
  /** Sizes that a smaller case can make smaller. */
  readonly size: {
    readonly replicas: number;
    readonly replicasMin: number;
    readonly clients: number;
    readonly seconds: number;
  };
  /** @throws {Violation} when a property is broken; anything else that is thrown is a broken property, too */
  play(): TrialReport;
  /** The last that happened, the newest last. */
  trail(): string[];
}

/** Something that the soak tests: a protocol, the journal, the network. */
export interface Subject {
  readonly name: string;
  /** Makes the trial of a seed. Nothing happens before `play`. */
  draw(seed: number, limits: Limits): Trial;
}
