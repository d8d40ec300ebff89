import { growthAt } from "../../results/performance/statistics/risk-free.ts";

/** Pays a yearly rate on an account's idle cash, for every calendar day. Money is in the account's currency. */
export class CashInterest {
  /** So far. It is part of the cash, and earns interest itself. */
  earned = 0;
  readonly #yearlyRate: number;
  /** As of the last close, without `earned`. Negative while money is borrowed. */
  #idleCash: number;
  /** Infinity during the warm-up. */
  #paidUntilMs = Infinity;
  #hasTraded = false;

  constructor(yearlyRate: number, cash: number) {
    this.#yearlyRate = yearlyRate;
    this.#idleCash = cash;
  }

  get isCharge(): boolean {
    return this.#yearlyRate < 0;
  }

  startAt(timeMs: number): void {
    this.#paidUntilMs = timeMs;
  }

  /** The old balance earns until the fill, and the next close tells the new one. */
  onFill(timeMs: number): void {
    if (!this.#hasTraded) this.#payUntil(timeMs);
    this.#hasTraded = true;
  }

  /** @param idleCash the equity that no long position ties up, without `earned` */
  onClose(timeMs: number, idleCash: number): void {
    if (this.#hasTraded) this.#idleCash = idleCash;
    this.#payUntil(timeMs);
    this.#idleCash = idleCash;
    this.#hasTraded = false;
  }

  #payUntil(timeMs: number): void {
    if (timeMs <= this.#paidUntilMs) return;
    const balance = Math.max(0, this.#idleCash + this.earned);
    this.earned += balance * (growthAt(this.#yearlyRate, timeMs - this.#paidUntilMs) - 1);
    this.#paidUntilMs = timeMs;
  }
}
