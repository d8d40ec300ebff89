/** What the members of a swarm have filled in one market's candles, which are counted from the run's first. */
export class TakenVolume {
  readonly #qtyByRow = new Map<number, number>();

  qtyIn(row: number): number {
    return this.#qtyByRow.get(row) ?? 0;
  }

  add(row: number, qty: number): void {
    this.#qtyByRow.set(row, this.qtyIn(row) + qty);
  }
}
