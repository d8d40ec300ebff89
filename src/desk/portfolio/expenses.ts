import type { Units } from "../../core/units.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { Expense, ExpenseEntry } from "../model/entries/expense-entry.ts";

/** Agents' expenses outside of the venues. They are journaled, so that a restart does not renew a day's budget. */
export class Expenses implements DurableStage {
  readonly #byAgent = new Map<number, ExpenseEntry>();
  readonly #unitsPerWhole: number;
  readonly #write: (entry: ExpenseEntry) => unknown;

  /** @param decimals of the reporting asset */
  constructor(decimals: number, write: (entry: ExpenseEntry) => unknown) {
    this.#unitsPerWhole = Number(`1e${decimals}`);
    this.#write = write;
  }

  /** An agent's total, rounded up to the reporting asset's smallest unit. */
  unitsOf(agent: number): Units {
    return Math.ceil((this.millionthsOf(agent) * this.#unitsPerWhole) / 1e6);
  }

  millionthsOf(agent: number): number {
    return this.#byAgent.get(agent)?.totalMillionths ?? 0;
  }

  onDay(agent: number, day: number): Expense {
    const last = this.#byAgent.get(agent)?.lastDay;
    return last?.day === day ? last : { day, millionths: 0, tokens: 0 };
  }

  add(agent: number, { day, millionths, tokens }: Expense): void {
    const before = this.#byAgent.get(agent);
    const spent = this.onDay(agent, day);
    // A refund for yesterday adds nothing to today's budget.
    const isPast = before !== undefined && day < before.lastDay.day;
    const lastDay = isPast
      ? before.lastDay
      : { day, millionths: spent.millionths + millionths, tokens: spent.tokens + tokens };
    const entry: ExpenseEntry = {
      kind: "expensesKept",
      agent,
      totalMillionths: (before?.totalMillionths ?? 0) + millionths,
      lastDay,
    };
    this.follow(entry);
    this.#write(entry);
  }

  follow(entry: DeskEntry): void {
    if (entry.kind === "expensesKept") this.#byAgent.set(entry.agent, entry);
  }

  remembered(): Iterable<DeskEntry> {
    return this.#byAgent.values();
  }
}
