// Plays cases about orders in simulated time, and has each step judged.
import { Dice } from "../dice.ts";
import { demand, Violation } from "../judge/evidence.ts";
import { LASTING_MS } from "../player.ts";
import { TICK_MS } from "../simulated-desk.ts";
import type { Failure } from "../trial.ts";
import { exchangeOf, violationOf } from "../trial.ts";
import { checkEnds } from "./end-rules.ts";
import { Ledger } from "./ledger.ts";
import { OrderStage } from "./order-stage.ts";
import type { OrderCase, OrderStep } from "./order-steps.ts";
import { RandomOrders } from "./random-orders.ts";
import { checkExchange } from "./rest-rules.ts";
import { Review } from "./review.ts";
import { checkStops } from "./stop-rules.ts";

const STEPS = 14;
/** How long things may take to settle once a trouble is over. A refused stop pauses for up to a minute. */
const PATIENCE_MS = 90_000;
/** Shows that nothing comes back later. */
const AFTERMATH: OrderStep = { acts: [{ waitMs: LASTING_MS }] };

export interface OrderOutcome extends Failure<OrderCase> {
  readonly ledger: Ledger;
  readonly stage: OrderStage;
}

/** @param changes to the exchange that the seed draws */
export function tryOrderSeed(seed: number, changes: Partial<OrderCase> = {}): Promise<OrderOutcome> {
  const random = new RandomOrders(seed);
  const selfTrades = new Dice(`self-trades ${seed}`).pick([undefined, "canceled", "expired"] as const);
  return tryOrders({ ...exchangeOf(seed), selfTrades, ...changes }, STEPS, (_, ledger) => random.next(ledger));
}

export function tryOrderCase({ steps, ...exchange }: OrderCase): Promise<OrderOutcome> {
  return tryOrders(exchange, steps.length, (index) => steps[index]);
}

/** @param stepAt gives each step once the one before it has settled */
export async function tryOrders(
  exchange: Omit<OrderCase, "steps">,
  count: number,
  stepAt: (index: number, ledger: Ledger) => OrderStep,
): Promise<OrderOutcome> {
  const stage = new OrderStage(exchange);
  stage.nextClose();
  const [first] = stage.diary.filter((entry) => entry.kind === "close");
  const ledger = new Ledger(exchange.venue, first);
  const steps: OrderStep[] = [];
  const violation = await violationOf(() => {
    for (let index = 0; index < count; index++) {
      steps.push(stepAt(index, ledger));
      play(steps[index], stage, ledger);
    }
    play(AFTERMATH, stage, ledger);
  });
  stage.desk.close();
  return { played: { ...exchange, steps }, violation, said: [stage.desk.said], ledger, stage };
}

/** Plays a step, and waits for the first close at which no rule is broken. @throws {Violation} */
function play(step: OrderStep, stage: OrderStage, ledger: Ledger): void {
  // A crash must not take back what the ledger has read.
  stage.pass(2 * TICK_MS);
  const { bids, raised, firing } = stage.look();
  const before = { bids: bids.length, raised: raised.length, firing };
  stage.play(step, (tag) => ledger.withTag(tag)?.versions.flatMap(({ priceTicks }) => priceTicks ?? []) ?? []);
  // A move takes effect at the broker's next trade.
  stage.pass(2_000);
  const untilMs = stage.nowMs + PATIENCE_MS;
  for (;;) {
    stage.nextClose();
    const records = stage.look();
    demand(!records.raised.includes("agentFailed"), "the strategy's calls are taken", {
      chat: stage.desk.said.slice(-2),
    });
    ledger.read(records.diary);
    const review = new Review(step, ledger, records, before);
    const objection = objectionTo(review);
    if (objection === undefined) return ledger.settle(review);
    if (stage.nowMs >= untilMs) throw objection;
  }
}

function objectionTo(review: Review): Violation | undefined {
  try {
    checkEnds(review);
    checkExchange(review);
    checkStops(review);
  } catch (error) {
    if (error instanceof Violation) return error;
    throw error;
  }
  return undefined;
}
