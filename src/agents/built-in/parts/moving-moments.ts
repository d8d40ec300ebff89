/** Exponentially weighted mean and variance. The first values weigh equally, so that the very first has no lasting pull. */
export class MovingMoments {
  count = 0;
  mean = 0;
  variance = 0;

  add(value: number, steps: number): void {
    const weight = Math.max(1 / ++this.count, 2 / (steps + 1));
    const gap = value - this.mean;
    this.mean += weight * gap;
    this.variance = (1 - weight) * (this.variance + weight * gap * gap);
  }

  /** Adds a value. @returns its distance from the earlier ones in standard deviations; 0 during the first `steps` */
  score(value: number, steps: number): number {
    const score = this.count < steps || this.variance === 0 ? 0 : (value - this.mean) / Math.sqrt(this.variance);
    this.add(value, steps);
    return score;
  }
}
