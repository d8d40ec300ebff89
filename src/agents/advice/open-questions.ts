import type { SavedQuestions } from "../../desk/model/entries/saved-strategy.ts";
import type { Question } from "./question.ts";

/** Questions to advisers are numbered from here, apart from those to services. */
export const FIRST_NUMBER = 2_000_000_000;
const OPEN_MAX = 10_000;

/** The questions whose answers a strategy is still to get. A desk saves them with its state, so that none is lost in a restart. */
export class OpenQuestions {
  #lastNumber = FIRST_NUMBER;
  readonly #open = new Set<Question>();
  readonly #unsaved = new Set<Question>();
  /** Saved ones that have been answered since. */
  readonly #answered: number[] = [];

  get all(): Question[] {
    return [...this.#open];
  }

  nextNumber(): number {
    if (this.#open.size >= OPEN_MAX) throw new RangeError(`ask: expected at most ${OPEN_MAX} open questions`);
    return ++this.#lastNumber;
  }

  add(question: Question): void {
    this.#open.add(question);
    this.#unsaved.add(question);
  }

  /** @returns false if it has had its answer already */
  close(question: Question): boolean {
    if (!this.#open.delete(question)) return false;
    if (!this.#unsaved.delete(question)) this.#answered.push(question.number);
    return true;
  }

  /** @param revive gives undefined for a question whose adviser is gone */
  restore(saved: SavedQuestions, revive: (asked: SavedQuestions["asked"][number]) => Question | undefined): void {
    this.#lastNumber = saved.lastNumber;
    for (const asked of saved.asked) {
      const question = revive(asked);
      if (question === undefined) this.#answered.push(asked.number);
      else this.#open.add(question);
    }
  }

  /** What has changed since the last call; undefined if nothing has. */
  takeChanges(): SavedQuestions | undefined {
    if (this.#unsaved.size + this.#answered.length === 0) return undefined;
    const asked = Array.from(this.#unsaved, ({ number, adviser, tag }) => ({
      number,
      adviser: adviser.name,
      ...(tag !== undefined && { tag }),
    }));
    this.#unsaved.clear();
    return { lastNumber: this.#lastNumber, asked, answered: this.#answered.splice(0) };
  }
}
