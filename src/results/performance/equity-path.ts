/** A run's start and then every mark, for those who need more than its days. */
export class EquityPath {
  readonly timeMs: number[] = [];
  readonly equity: number[] = [];
  /** The benchmark's. */
  readonly price: number[] = [];
  /** The first instrument's. Empty unless the benchmark is a basket. */
  readonly leadPrice: number[] = [];

  add(timeMs: number, equity: number, price: number, leadPrice?: number): void {
    this.timeMs.push(timeMs);
    this.equity.push(equity);
    this.price.push(price);
    if (leadPrice !== undefined) this.leadPrice.push(leadPrice);
  }

  clear(): void {
    for (const column of [this.timeMs, this.equity, this.price, this.leadPrice]) column.length = 0;
  }
}
