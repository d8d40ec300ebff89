import type { TrackFill } from "./track-record.ts";

const TEXTS = 3;
const NUMBERS = 7;

/** Keeps fills without an object for each, so that a long run's garbage collections do not grow with them. */
export class FillLog {
  readonly #texts: string[] = [];
  /** NaN stands for a cost that is not known. */
  readonly #numbers: number[] = [];

  add({
    agent,
    instrument,
    side,
    timeMs,
    price,
    qty,
    fee,
    spread = NaN,
    slippage = NaN,
    impact = NaN,
  }: TrackFill): void {
    this.#texts.push(agent, instrument, side);
    this.#numbers.push(timeMs, price, qty, fee, spread, slippage, impact);
  }

  list(): TrackFill[] {
    const [texts, numbers] = [this.#texts, this.#numbers];
    const known = (at: number): number | undefined => (Number.isNaN(numbers[at]) ? undefined : numbers[at]);
    return Array.from({ length: texts.length / TEXTS }, (_, fill) => {
      const [text, number] = [fill * TEXTS, fill * NUMBERS];
      return {
        timeMs: numbers[number],
        agent: texts[text],
        instrument: texts[text + 1],
        side: texts[text + 2] as TrackFill["side"],
        price: numbers[number + 1],
        qty: numbers[number + 2],
        fee: numbers[number + 3],
        spread: known(number + 4),
        slippage: known(number + 5),
        impact: known(number + 6),
      };
    });
  }
}
