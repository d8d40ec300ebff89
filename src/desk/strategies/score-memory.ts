import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { Orders } from "../execution/orders.ts";
import type { Roster } from "../model/roster.ts";
import type { ScoreEntry } from "../model/entries/score-entry.ts";
import type { StrategyScores } from "./strategy-score.ts";

export interface ScoreMemoryOptions {
  readonly scores: StrategyScores;
  readonly roster: Roster;
  readonly orders: Pick<Orders, "find" | "of">;
}

/**
 * Keeps strategy scores across restarts, so that a crash does not reset them. It writes no entries: it recounts the
 * journal's orders and fills. It must receive an order's end before the stages that then discard the order.
 */
export class ScoreMemory implements DurableStage {
  readonly #options: ScoreMemoryOptions;

  constructor(options: ScoreMemoryOptions) {
    this.#options = options;
  }

  follow(entry: DeskEntry): void {
    const { scores, roster, orders } = this.#options;
    switch (entry.kind) {
      case "fillBooked": {
        const order = orders.of(entry.fill.clientOrderId);
        if (order !== undefined) scores.countFill(order.plan, entry.fill);
        break;
      }
      case "orderClosed": {
        const order = orders.find(entry.order);
        if (order !== undefined) scores.countEnd({ ...order, status: entry.status });
        break;
      }
      case "strategySwitched":
        if (entry.to === "enabled") scores.reset(roster.strategies.indexOf(entry.strategy));
        break;
      case "scoreKept":
        scores.reset(roster.strategies.indexOf(entry.strategy), entry.score);
        break;
      default:
    }
  }

  *remembered(): IterableIterator<ScoreEntry> {
    const { scores, roster } = this.#options;
    for (const [number, strategy] of roster.strategies.entries())
      yield { kind: "scoreKept", strategy, score: scores.of(number) };
  }
}
