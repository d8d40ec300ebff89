import type { ComputedColumns } from "../histories/computed-columns.ts";
import { type History, type HistoryRecipe, otherHistory } from "../histories/other-history.ts";
import type { GivenSettings } from "../settings.ts";
import type { LuckOutcome } from "./luck.ts";

export type SeriesAnswer =
  | {
      /** Only the columns that differ from the real ones. */
      readonly columns: ComputedColumns;
      /** The user's own columns that the function reads. */
      readonly inputs: readonly string[];
    }
  | { readonly failure: string };

/** Has the function of Python's `series=` compute its columns for each history. */
export class SeriesSupply {
  readonly recomputed = new Set<string>();
  inputs: readonly string[] = [];
  readonly #compute: (history: History) => Promise<SeriesAnswer>;
  #lastAnswer: Promise<unknown> = Promise.resolve();

  /** @param compute gets one history at a time */
  constructor(compute: (history: History) => Promise<SeriesAnswer>) {
    this.#compute = compute;
  }

  /** Adds the columns to a recipe, and runs it. */
  async runOn(
    real: History & GivenSettings,
    recipe: HistoryRecipe,
    run: (recipe: HistoryRecipe) => Promise<LuckOutcome>,
  ): Promise<LuckOutcome> {
    if (recipe.kind !== "flipped") return run(recipe);
    const answering = this.#lastAnswer.then(() => this.#compute(otherHistory(real, recipe)));
    this.#lastAnswer = answering;
    const answer = await answering;
    if ("failure" in answer) return answer;
    for (const { name } of answer.columns) this.recomputed.add(name);
    this.inputs = answer.inputs;
    return run({ ...recipe, columns: answer.columns });
  }
}
