import type { Actor, ActorContext } from "../../kernel/actor.ts";
import { messageRecords } from "../../model/market-data.ts";
import { RECORD_WORDS, recordLength } from "../../model/record.ts";

/** Room for every message but a large structured one. */
const RECORDS_AT_START = 64;

/** Takes a message of whole records that is meant for another process; its words are valid during the call only. */
export type OutsideSink = (words: Int32Array, records: number) => void;

/**
 * A proxy for an actor in another process: a desk in the market's run, or a venue in the desk's. It forwards messages
 * between its partner and the outside, so neither notices the process boundary.
 */
export class Relay implements Actor {
  /** The sink for outgoing messages; without one they are dropped. */
  outside: OutsideSink | undefined = undefined;
  readonly #partner: string;
  #partnerActor = -1;
  #message = new Int32Array(RECORD_WORDS * RECORDS_AT_START);

  /** @param partner the actor that it talks to */
  constructor(partner: string) {
    this.#partner = partner;
  }

  onStart(context: ActorContext): void {
    this.#partnerActor = context.find(this.#partner);
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    const records = messageRecords(words, at);
    const length = records * RECORD_WORDS;
    if (context.sender < 0) {
      const message = context.compose(records);
      const to = message * RECORD_WORDS;
      const composed = context.words;
      for (let word = 0; word < length; word++) composed[to + word] = words[at + word];
      context.send(this.#partnerActor, message);
      return;
    }
    if (context.sender !== this.#partnerActor || this.outside === undefined) return;
    if (length > this.#message.length) this.#message = new Int32Array(length);
    const message = this.#message;
    for (let word = 0; word < length; word++) message[word] = words[at + word];
    // Behind its last word a record holds what was in memory before: other people's orders, maybe.
    for (let word = recordLength(words[at]); word < RECORD_WORDS; word++) message[word] = 0;
    this.outside(message, records);
  }
}
