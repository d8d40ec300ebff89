import type { OwnerAct } from "./steps.ts";
import { coinOf, FEE_RATE, OWNER_HOLDS } from "./steps.ts";

/** Covers the spread and the fee. */
const COST_SLACK = 0.002;

/** What belongs to the account's owner, and to no desk. He never touches anything else. */
export class Owner {
  /** By asset, without what his stops have locked. */
  readonly free: Record<string, number> = { ...OWNER_HOLDS };
  stops = 0;

  canAfford(act: OwnerAct, price: number): boolean {
    return Object.entries(changesOf(act, price)).every(([asset, change]) => (this.free[asset] ?? 0) + change > -1e-9);
  }

  book(act: OwnerAct, price: number): void {
    for (const [asset, change] of Object.entries(changesOf(act, price)))
      this.free[asset] = (this.free[asset] ?? 0) + change;
    if (act[0] === "protect") this.stops++;
  }
}

function changesOf([verb, subject, qty]: OwnerAct, price: number): Record<string, number> {
  if (verb === "transfer") return { [subject]: qty };
  const coin = coinOf(subject);
  if (verb === "protect") return { [coin]: -qty };
  if (verb === "buy") return { [coin]: qty * (1 - FEE_RATE), USDT: -qty * price * (1 + COST_SLACK) };
  return { [coin]: -qty, USDT: qty * price * (1 - COST_SLACK) };
}
