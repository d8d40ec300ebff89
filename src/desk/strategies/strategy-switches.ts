import { assert } from "../../core/assert.ts";
import type { Units } from "../../core/units.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { Roster } from "../model/roster.ts";
import type { StrategyEntry } from "../model/entries/strategy-entry.ts";
import type { StrategyState } from "../model/strategy-state.ts";

/** Whether each strategy trades; kept across restarts. */
export class StrategySwitches implements DurableStage {
  readonly #roster: Roster;
  readonly #write: (entry: StrategyEntry) => number;
  /** By strategy. */
  readonly #states: StrategyState[];
  readonly #last: (StrategyEntry | undefined)[];
  /** By strategy: its profit when it was last enabled. */
  readonly #startUnits: Units[];

  /** @param initial by strategy, until it is first switched. @param write appends to the journal */
  constructor(roster: Roster, initial: readonly StrategyState[], write: (entry: StrategyEntry) => number) {
    this.#roster = roster;
    this.#states = [...initial];
    this.#last = initial.map(() => undefined);
    this.#startUnits = initial.map(() => 0);
    this.#write = write;
  }

  stateOf(strategy: number): StrategyState {
    return this.#states[strategy];
  }

  /** The last switch; undefined where the strategy is as the configuration has it. */
  lastOf(strategy: number): StrategyEntry | undefined {
    return this.#last[strategy];
  }

  /** The strategy's profit when it was last enabled: its profits and losses count from there. */
  startUnitsOf(strategy: number): Units {
    return this.#startUnits[strategy];
  }

  switch(strategy: number, change: Omit<StrategyEntry, "kind" | "strategy">): StrategyEntry {
    const entry: StrategyEntry = { kind: "strategySwitched", strategy: this.#roster.strategies[strategy], ...change };
    this.#apply(entry);
    this.#write(entry);
    return entry;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind === "strategySwitched") this.#apply(entry);
  }

  remembered(): readonly StrategyEntry[] {
    return this.#last.filter((entry) => entry !== undefined);
  }

  #apply(entry: StrategyEntry): void {
    const strategy = this.#roster.strategies.indexOf(entry.strategy);
    assert(strategy >= 0, "a journal is taken up by a desk of the same strategies");
    this.#states[strategy] = entry.to;
    this.#last[strategy] = entry;
    if (entry.to === "enabled") this.#startUnits[strategy] = entry.profitUnits;
  }
}
