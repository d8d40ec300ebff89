import { printable } from "../../core/printable.ts";

/** Why a message was dropped or a payment refused. The network counts its own losses. */
export type PeerDropCause =
  | "unreadable"
  | "unknownAddress"
  | "flood"
  | "inboxFull"
  | "expired"
  | "unhandled"
  | "forged"
  | "unreachable"
  | "unpaid";

/** One sender's messages that were dropped for one cause. */
export interface PeerDrop {
  readonly from: string;
  readonly cause: PeerDropCause;
  /** Describes the first of them. */
  readonly detail: string;
  count: number;
}

export const FIGURES_MAX = 1_000;
const DETAIL_CHARS_MAX = 200;

/** The figure that sums an agent's payments to another. */
export function paidFigure(to: string): string {
  return `paid to ${to}, ticks x lots`;
}

/** What became of a run's peer messages, and the figures that agents report. */
export class PeerCounts {
  sent = 0;
  /** A message to a group counts once for each receiver. */
  delivered = 0;
  readonly drops = new Map<string, PeerDrop>();
  /** By agent, then by name. */
  readonly figures = new Map<string, Map<string, number>>();
  /** Called for the first drop of each sender and cause. */
  onFirstDrop: ((drop: PeerDrop) => void) | undefined;

  /** @param from a known agent or actor, which keeps the table bounded */
  drop(from: string, cause: PeerDropCause, detail: string): void {
    const key = `${from} ${cause}`;
    const known = this.drops.get(key);
    if (known !== undefined) {
      known.count++;
      return;
    }
    const drop = { from, cause, detail: printable(detail.slice(0, DETAIL_CHARS_MAX)), count: 1 };
    this.drops.set(key, drop);
    this.onFirstDrop?.(drop);
  }

  /** An agent's figures beyond the first `FIGURES_MAX` are summed under "other". */
  tally(agent: string, figure: string, amount: number): void {
    const own = this.figures.get(agent) ?? new Map<string, number>();
    const name = own.has(figure) || own.size < FIGURES_MAX ? figure : "other";
    this.figures.set(agent, own.set(name, (own.get(name) ?? 0) + amount));
  }
}
