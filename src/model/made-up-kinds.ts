// The ways in which prices can be made up, and the sentence that says so.

/** What a table's column `made_up` may hold, and what each value means. */
const MEANINGS = {
  "random walk": "a random walk, with nothing to find",
  "planted pattern": "a random walk with a planted pattern, by which each move is partly taken back",
  simulation: "they come from a simulated market",
  partly: "made-up rows are mixed with others, so keep the two kinds of files apart",
  yes: "they say nothing about a real market",
} as const;

/** How the rows of a table were made up. */
export type MadeUp = keyof typeof MEANINGS;

export const MADE_UP_KINDS = Object.keys(MEANINGS) as MadeUp[];

/** The sentence with which every result on such prices begins. */
export function madeUpText(madeUp: MadeUp, subject = "prices"): string {
  return `Made-up ${subject}: ${MEANINGS[madeUp]}.`;
}
