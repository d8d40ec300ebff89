/**
 * Finds the largest whole amount from 1 to `most` that fits, where all smaller ones fit too. It tries `most` first.
 * @param attempt returns undefined for an amount that does not fit
 * @returns what it has returned for that amount; undefined if none fits
 */
export function largestThatFits<Result>(
  most: number,
  attempt: (amount: number) => Result | undefined,
): Result | undefined {
  let largest: Result | undefined;
  let fitting = 0;
  let tooMuch = most + 1;
  for (let tried = most; tried > fitting; tried = Math.floor((fitting + tooMuch) / 2)) {
    const result = attempt(tried);
    if (result === undefined) {
      tooMuch = tried;
    } else {
      fitting = tried;
      largest = result;
    }
  }
  return largest;
}
