import { hash } from "node:crypto";
import { RollingHash } from "../../core/hash.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import type { BarCommand } from "../host/bar-host.ts";

/** The hash of all orders sent up to and including a time. */
export type Checkpoint = readonly [timeMs: number, digest: string];

/** Each of the first instants with an order has a checkpoint. Later ones thin out geometrically. */
export const DENSE_CHECKPOINTS = 50;

/** Hashes an agent's orders, so that two runs can be compared without keeping them. */
export class OrderTape {
  readonly #hash = new RollingHash();
  readonly #checkpoints: Checkpoint[] = [];
  #timeMs = NaN;
  #instants = 0;
  #nextCheckpoint = 1;

  /** Cancels are left out: many agents send one at every bar, and their effect shows in the fills. */
  readonly onCommand = (timeMs: number, command: BarCommand): void => {
    if (command.kind !== "submit" && command.kind !== "replace") return;
    if (timeMs !== this.#timeMs && this.#instants++ === this.#nextCheckpoint) {
      this.#checkpoints.push([this.#timeMs, this.digest]);
      this.#nextCheckpoint += Math.ceil(this.#nextCheckpoint / DENSE_CHECKPOINTS);
    }
    this.#timeMs = timeMs;
    this.#hash.longText(JSON.stringify([timeMs, withoutJoins(command)]));
  };

  get digest(): string {
    return this.#hash.digest();
  }

  /** The last one covers all orders. */
  get checkpoints(): readonly Checkpoint[] {
    return this.#instants === 0 ? [] : [...this.#checkpoints, [this.#timeMs, this.digest]];
  }
}

/** Stored tapes lack this field of an order's label. Its effect shows in the fills. */
function withoutJoins(command: BarCommand): BarCommand {
  if (command.kind !== "submit" || command.request.label?.joins === undefined) return command;
  const label = { ...command.request.label, joins: undefined };
  return { ...command, request: { ...command.request, label } };
}

/** The time by which two runs had sent different orders; undefined if they never did. */
export function firstDifference(ours: readonly Checkpoint[], theirs: readonly Checkpoint[]): number | undefined {
  for (let index = 0; index < Math.max(ours.length, theirs.length); index++) {
    const [one, other] = [ours.at(index), theirs.at(index)];
    if (one?.[1] !== other?.[1]) return Math.min(one?.[0] ?? Infinity, other?.[0] ?? Infinity);
  }
  return undefined;
}

/** SHA-256 of every fill and of each day's equity. */
export function resultHash({ fills, daily }: TrackRecord): string {
  const numbers = new Float64Array(4 * fills.length + daily.equity.length);
  for (const [index, { timeMs, side, qty, price, fee }] of fills.entries())
    numbers.set([timeMs, side === "buy" ? qty : -qty, price, fee], 4 * index);
  numbers.set(daily.equity, 4 * fills.length);
  return hash("sha256", numbers);
}
