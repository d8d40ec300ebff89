/** A run's start and then every mark, for those who need more than its days. */
export class EquityPath {
  readonly timeMs: number[] = [];
  readonly equity: number[] = [];
  /** The benchmark's. */
  readonly price: number[] = [];

  add(timeMs: number, equity: number, price: number): void {
    this.timeMs.push(timeMs);
    this.equity.push(equity);
    this.price.push(price);
  }

  clear(): void {
    for (const column of [this.timeMs, this.equity, this.price]) column.length = 0;
  }
}
