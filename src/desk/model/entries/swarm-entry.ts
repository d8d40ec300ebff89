import type { Units } from "../../../core/units.ts";

/** One member's money, in the reporting asset. Its budget is `cashUnits + movedUnits`, and its equity adds its profit. */
export interface MemberCapital {
  readonly name: string;
  /** 0 for a member that winds down, or has been removed. */
  readonly weight: number;
  /** Where its money is, such as `BINANCE and OKX`, if the desk's budget is divided. Money moves only between equals. */
  readonly place?: string;
  /** Its part of the desk's budget. */
  readonly cashUnits: Units;
  /** All that it has received from other members, less all that it has given them. */
  readonly movedUnits: Units;
  /** What it is still to receive; negative for a giver. */
  readonly dueUnits: Units;
  /** Its profit when the day began. */
  readonly dayProfitUnits: Units;
  /** Sums of its daily returns and of their squares. */
  readonly returns: { readonly sum: number; readonly squares: number };
}

/** The money of all members after one step. It is one entry, so that a crash keeps all of a step's transfers or none. */
export interface CapitalEntry {
  readonly kind: "capitalKept";
  readonly members: readonly MemberCapital[];
  /** By member: what this step has moved. `movedUnits` includes it. */
  readonly transfers?: readonly Units[] | undefined;
  /** Whether givers sell positions for their dues. Otherwise they pay as their own exits free cash. */
  readonly maySell: boolean;
  /** Set from a start with other members or weights until its rebalancing. */
  readonly pending?: "withSales" | "withoutSales" | undefined;
  /** The scenario's last `rebalanceNow`, so that a restart does not repeat it. */
  readonly request?: string | undefined;
  /** The close of the last periodic rebalancing, or the desk's first start. */
  readonly periodMs: number;
  /** A time in the day of `dayProfitUnits`. */
  readonly dayMs: number;
}

/** A plotted value, with the time from which it counts. */
export type PlotRow = readonly [name: string, knownMs: number, value: number];

/** What one handler of a member's agent has plotted. The desk keeps the latest value of each name. */
export interface PlotsEntry {
  readonly kind: "plotsKept";
  readonly agent: string;
  readonly rows: readonly PlotRow[];
}
