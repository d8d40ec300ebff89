import { SequentialTest } from "./sequential-test.ts";

/** Rounds of good conduct that end an accusation. Each relapse takes two of them back. */
const PROBATION_ROUNDS = 30;

type Claim = ConstructorParameters<typeof SequentialTest>[0];

/** A sequential test whose verdict can be lived down. */
export class Suspicion {
  readonly #claim: Claim;
  #test: SequentialTest;
  #roundsLeft = 0;

  constructor(claim: Claim) {
    this.#claim = claim;
    this.#test = new SequentialTest(claim);
  }

  get holds(): boolean {
    return this.#roundsLeft > 0;
  }

  observe(hasHappened: boolean): void {
    if (this.holds) this.#roundsLeft = Math.min(PROBATION_ROUNDS, this.#roundsLeft + (hasHappened ? 2 : -1));
    else if (this.#test.observe(hasHappened))
      [this.#roundsLeft, this.#test] = [PROBATION_ROUNDS, new SequentialTest(this.#claim)];
  }
}
