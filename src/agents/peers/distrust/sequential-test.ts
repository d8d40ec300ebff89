/**
 * Tests, after every round and without end, the claim that an event has at most a given chance whatever came before.
 * It bets on the event at odds that are fair under the claim. By Ville's inequality its wealth then ever reaches
 * 1 / alpha with a chance of at most alpha.
 */
export class SequentialTest {
  readonly #gain: number;
  readonly #threshold: number;
  #wealth = 0;
  #rounds = 0;

  constructor({ chanceMax, alpha }: { readonly chanceMax: number; readonly alpha: number }) {
    // Half of the wealth is staked in each round.
    this.#gain = 0.5 + 0.5 / chanceMax;
    this.#threshold = 1 / alpha;
  }

  /** @returns whether the claim is rejected, which is final */
  observe(hasHappened: boolean): boolean {
    if (this.#wealth >= this.#threshold) return true;
    // The capital of 1 is paid in over time, so that a long good record cannot hide a late change.
    this.#rounds++;
    this.#wealth += 1 / (this.#rounds * (this.#rounds + 1));
    this.#wealth *= hasHappened ? this.#gain : 0.5;
    return this.#wealth >= this.#threshold;
  }
}
