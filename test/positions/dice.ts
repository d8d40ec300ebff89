import { createHash } from "node:crypto";
import { rounded } from "./judge/steps.ts";

/** Draws that depend on the seed alone. */
export class Dice {
  readonly #seed: number | string;
  #draws = 0;

  constructor(seed: number | string) {
    this.#seed = seed;
  }

  between(least: number, most: number, decimals = 2): number {
    return rounded(least + this.#draw() * (most - least), decimals);
  }

  pick<Choice>(choices: readonly Choice[]): Choice {
    return choices[Math.floor(this.#draw() * choices.length)];
  }

  chance(probability: number): boolean {
    return this.#draw() < probability;
  }

  #draw(): number {
    const digest = createHash("sha256")
      .update(`${this.#seed} ${this.#draws++}`)
      .digest();
    return digest.readUInt32LE() / 2 ** 32;
  }
}
