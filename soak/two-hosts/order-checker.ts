import { DatabaseSync } from "node:sqlite";
import { ATTEMPTS_MAX } from "../../src/desk/execution/client-order-id.ts";

const PLAN = "body ->> '$.plan.number' AS number, body ->> '$.plan.qtyLots' AS qtyLots";

interface Plan {
  readonly number: number;
  readonly qtyLots: number;
}

/** Holds the venue's record of orders against a successor's journal, which it reads with plain SQL. */
export class OrderChecker {
  readonly faults: string[] = [];
  readonly #seen = new Set<number>();
  #unchecked: Plan[] = [];

  onOrder(orderId: number, qtyLots: number): void {
    if (this.#seen.has(orderId)) this.faults.push(`doubled: order id ${orderId} reached the venue twice`);
    this.#seen.add(orderId);
    this.#unchecked.push({ number: Math.floor(orderId / ATTEMPTS_MAX), qtyLots });
  }

  /** Every order that has reached the venue since the last check must be in this journal. */
  check(journal: string): void {
    using database = new DatabaseSync(journal, { readOnly: true, timeout: 5_000 });
    const missing = new Map(this.#unchecked.map(({ number, qtyLots }) => [number, qtyLots]));
    this.#unchecked = [];
    for (const { number, qtyLots } of plansOf(database)) {
      if (missing.get(number) === qtyLots) missing.delete(number);
      if (missing.size === 0) break;
    }
    for (const number of missing.keys()) this.faults.push(`lost: the successor does not know order ${number}`);
  }
}

/** The latest first. */
function* plansOf(database: DatabaseSync): Generator<Plan> {
  const placed = database.prepare(
    `SELECT ${PLAN} FROM entries WHERE body ->> 'kind' = 'orderPlaced' ORDER BY entries.number DESC`,
  );
  yield* placed.iterate() as unknown as Iterable<Plan>;
  for (const { body } of database.prepare("SELECT body FROM checkpoints").all())
    for (const line of String(body).split("\n"))
      if (line.startsWith('{"kind":"orderKept"')) yield (JSON.parse(line) as { plan: Plan }).plan;
}
