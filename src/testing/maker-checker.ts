// A maker's figures from complete lists, in the plainest way. It shares no code with the meter.

export interface ListedMid {
  readonly timeMs: number;
  readonly mid: number;
}

export interface ListedFill {
  readonly timeMs: number;
  /** Negative for a sale. */
  readonly qty: number;
  readonly price: number;
}

/** The first mid must be more than 100 ms older than any fill. @param heldQty held from that mid on */
export function checkedGains(
  mids: readonly ListedMid[],
  fills: readonly ListedFill[],
  heldQty = 0,
): { spread: number; inventory: number } {
  let spread = 0;
  let inventory = 0;
  for (const { timeMs, qty, price } of fills) spread += qty * (midBefore(mids, timeMs - 100) - price);
  for (let at = 1; at < mids.length; at++) {
    let position = heldQty;
    for (const { timeMs, qty } of fills) if (timeMs - 100 <= mids[at].timeMs) position += qty;
    inventory += position * (mids[at].mid - mids[at - 1].mid);
  }
  return { spread, inventory };
}

/** NaN without fills. */
export function checkedMarkoutBp(mids: readonly ListedMid[], fills: readonly ListedFill[], afterMs: number): number {
  let gain = 0;
  let volume = 0;
  for (const { timeMs, qty, price } of fills) {
    gain += qty * (midBefore(mids, timeMs + afterMs) - price);
    volume += Math.abs(qty) * price;
  }
  return (10_000 * gain) / volume;
}

function midBefore(mids: readonly ListedMid[], timeMs: number): number {
  return mids.findLast((each) => each.timeMs < timeMs)?.mid ?? NaN;
}
