import type { Nanos } from "../../core/units.ts";
import type { ContingentOrders } from "../../desk/contingent/contingent-orders.ts";
import type { ParentOrders } from "../../desk/execution/algorithms/parent-orders.ts";
import { CONTINGENT_ORDERS_MAX } from "../../desk/contingent/contingent-orders.ts";
import { PARENT_ORDERS_MAX } from "../../desk/execution/algorithms/parent-orders.ts";
import { OUTBOX_MESSAGES_MAX } from "../../desk/execution/outbox.ts";
import { WORKING_ORDERS_MAX } from "../../desk/risk/reservations.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { OrderPath } from "../../desk/order-path/order-path.ts";

/** Finding the agent to blame takes a pass over the table. This pause keeps the passes to about 1 % of the time. */
const PAUSE_NS_PER_ENTRY: Nanos = 10_000;

/** A table of limited size that all agents of a desk share. While it is full, their orders are denied. */
export interface SharedTable {
  readonly holds: string;
  readonly entriesMax: number;
  isFull(): boolean;
  /** The agent of each entry. */
  owners(): readonly number[];
}

export function sharedTables(path: OrderPath, contingent: ContingentOrders, parents: ParentOrders): SharedTable[] {
  const { execution, portfolio, risk } = path;
  const { markets, venues } = portfolio.listing;
  const atVenues = venues.flatMap((name, venue): SharedTable[] => [
    {
      holds: `orders that wait to leave for ${name}`,
      entriesMax: OUTBOX_MESSAGES_MAX,
      isFull: () => !execution.hasRoom(venue),
      owners: () =>
        execution.orders.working
          .filter(({ plan, status }) => status === "initialized" && markets[plan.market].venue === venue)
          .map(({ plan }) => plan.agent),
    },
    {
      holds: `recent orders at ${name}`,
      entriesMax: portfolio.orders[venue].capacity,
      // Its entries outlast their agent, so the others need what room is left.
      isFull: () => portfolio.orders[venue].isNearlyFull,
      owners: () => portfolio.orders[venue].owners,
    },
  ]);
  return [
    ...atVenues,
    {
      holds: "working orders",
      entriesMax: WORKING_ORDERS_MAX,
      isFull: () => risk.reservations.isFull,
      owners: () => risk.reservations.all.map(([, { agent }]) => agent),
    },
    {
      holds: "orders that wait for a price",
      entriesMax: CONTINGENT_ORDERS_MAX,
      isFull: () => contingent.isFull,
      owners: () => contingent.owners,
    },
    {
      holds: "large orders",
      entriesMax: PARENT_ORDERS_MAX,
      isFull: () => parents.isFull,
      owners: () => parents.owners,
    },
  ];
}

/** Sets aside an agent that has filled one of the shared tables, so that the others can go on. */
export class FloodWatch implements DeskObserver {
  readonly #tables: readonly SharedTable[];
  readonly #setAside: (agent: number, reason: string) => void;
  readonly #nextNs: Nanos[];

  constructor(tables: readonly SharedTable[], setAside: (agent: number, reason: string) => void) {
    this.#tables = tables;
    this.#setAside = setAside;
    this.#nextNs = tables.map(() => 0);
  }

  /** Catches what grows without a call of the agent's: the parts of large orders. */
  onValued(nowNs: Nanos): void {
    this.look(nowNs);
  }

  look(nowNs: Nanos): void {
    for (let place = 0; place < this.#tables.length; place++) {
      const table = this.#tables[place];
      if (nowNs < this.#nextNs[place] || !table.isFull()) continue;
      this.#nextNs[place] = nowNs + table.entriesMax * PAUSE_NS_PER_ENTRY;
      const counts = new Map<number, number>();
      for (const agent of table.owners()) counts.set(agent, (counts.get(agent) ?? 0) + 1);
      for (const [agent, count] of counts) {
        if (count > table.entriesMax / 2)
          this.#setAside(agent, `its ${count} ${table.holds} left no room for those of other agents`);
      }
    }
  }
}
