/** Simple returns: r(t) = E(t) / E(t − 1) − 1. A series that reaches zero has none. */
export function returnsOf(equity: readonly number[]): number[] {
  return equity.every((value) => value > 0) ? equity.slice(1).map((value, before) => value / equity[before] - 1) : [];
}

/** The total return of successive periods: Π(1 + r) − 1. */
export function compound(returns: readonly number[]): number {
  return returns.reduce((growth, each) => growth * (1 + each), 1) - 1;
}
