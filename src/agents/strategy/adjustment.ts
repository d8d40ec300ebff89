/** How earlier prices and quantities read after a split, a dividend or a roll: price × factor + shift, and quantity × split. */
export interface Adjustment {
  readonly factor: number;
  readonly shift: number;
  readonly split: number;
}

type Prices = Record<"open" | "high" | "low" | "close" | "volume", number>;

export function adjusted<Given extends Readonly<Prices>>(bar: Given, adjustment: Adjustment): Given {
  const copy = { ...bar };
  adjustInPlace(copy, adjustment);
  return copy;
}

/** Only for a bar that no strategy has been given. */
export function adjustInPlace(bar: Prices, { factor, shift, split }: Adjustment): void {
  bar.open = bar.open * factor + shift;
  bar.high = bar.high * factor + shift;
  bar.low = bar.low * factor + shift;
  bar.close = bar.close * factor + shift;
  bar.volume *= split;
}
