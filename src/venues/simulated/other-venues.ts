import type { RecordRing } from "../../core/record-ring.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import { RECORD_WORDS } from "../../model/record.ts";

/** The other venues of a market, which a venue notifies of market-wide halts. */
export class OtherVenues {
  #actors: readonly number[] = [];

  meet(actors: readonly number[]): void {
    this.#actors = actors;
  }

  has(actor: number): boolean {
    return this.#actors.includes(actor);
  }

  /** Sends each of them the commands that wait. */
  notify(context: ActorContext, commands: RecordRing): void {
    for (; !commands.isEmpty; commands.shift()) {
      for (const actor of this.#actors) {
        const message = context.compose();
        const from = commands.front;
        context.words.set(commands.words.subarray(from, from + RECORD_WORDS), message << 4);
        context.send(actor, message);
      }
    }
  }
}
