/** Simple returns: r(t) = E(t) / E(t − 1) − 1. A series that reaches zero has none. */
export function returnsOf(equity: ArrayLike<number>): number[] {
  if (!(equity[0] > 0)) return [];
  const returns: number[] = [];
  for (let at = 1; at < equity.length; at++) {
    if (!(equity[at] > 0)) return [];
    returns.push(equity[at] / equity[at - 1] - 1);
  }
  return returns;
}

/** The total return of successive periods: Π(1 + r) − 1. */
export function compound(returns: readonly number[]): number {
  return returns.reduce((growth, each) => growth * (1 + each), 1) - 1;
}
