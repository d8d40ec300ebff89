/** A trained model as a function of one row of numbers. It is synchronous, and gives the same bits on every machine. */
export interface Predictor {
  readonly inputCount: number;
  /** Set if its file names each column. */
  readonly inputNames?: readonly string[] | undefined;
  readonly outputCount: number;
  /** A classifier gives the probability of each class, in the order of its labels. */
  readonly output: "values" | "probabilities";
  /** @returns an array that the next call overwrites */
  predict(row: ArrayLike<number>): Float64Array;
}
