import { committing } from "../../agents/committing.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { mean, sum } from "../../core/statistics/descriptive.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_HOUR, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { fly } from "../../runs/flight.ts";
import { scenarioSchema } from "../../world/scenario/schema.ts";
import type { World } from "../../world/world.ts";
import type { Statistics } from "./day-statistics.ts";
import { BPS, finiteOrNull, statisticsOf } from "./day-statistics.ts";
import { DayTape } from "./day-tape.ts";
import type { Subject } from "./simulated-day.ts";
import { tapeDay, worldOf } from "./simulated-day.ts";

/** A large order, worked as equal market orders at even intervals. */
export interface Purchase {
  /** Of the volume of the same day without the buyer. */
  readonly percent: number;
  readonly orders: number;
  readonly minutes: number;
}

/** Three ways to split a purchase. They are the same at 8 % of the volume. */
export const SPLITS = {
  "an equal number of orders": (percent: number): Purchase => ({ percent, orders: 160, minutes: 32 }),
  "orders of equal size": (percent: number): Purchase => ({ percent, orders: 20 * percent, minutes: 32 }),
  "equal size and pace": (percent: number): Purchase => ({ percent, orders: 20 * percent, minutes: 4 * percent }),
} as const;

const BUYER = "impact-buyer";
/** Every purchase ends at this time, so that all are measured against the same stretch of the day. */
const DONE_NS = NS_PER_HOUR;
const WINDOWS = {
  peak: [DONE_NS + NS_PER_SECOND, DONE_NS + NS_PER_MINUTE],
  later: [DONE_NS + 55 * NS_PER_MINUTE, DONE_NS + 65 * NS_PER_MINUTE],
} as const;
/** How long a run must be to show impact. */
export const IMPACT_RUN_NS: Nanos = WINDOWS.later[1];
export type Moment = keyof typeof WINDOWS;
const MOMENTS: readonly Moment[] = ["peak", "later"];
/** The buyer's credit, as a multiple of what the purchase would cost at the day's average price. */
const CREDIT_TIMES = 3;

/** The name of the statistic that holds a purchase's impact, in basis points. */
export function impactName(moment: Moment, { percent, orders, minutes }: Purchase): string {
  return `${moment} of ${percent} % in ${orders} orders over ${minutes} min`;
}

/** The statistics of a day that was not repeated with a buyer: no impact is known. */
export function withoutImpact(purchases: readonly Purchase[], tape = new DayTape()): Statistics {
  const names = purchases.flatMap((purchase) => MOMENTS.map((moment) => impactName(moment, purchase)));
  return { ...statisticsOf(tape), ...Object.fromEntries(names.map((name) => [name, null])) };
}

/** Runs a day for its statistics, then its first 125 minutes again with each purchase, if it is that long. */
export async function measureDay(given: Subject, purchases: readonly Purchase[]): Promise<Statistics> {
  const subject = { ...given, scenario: { ...given.scenario, sampling: NS_PER_SECOND } };
  const control = worldOf(subject);
  const tape = await tapeDay(control, subject);
  const untilNs = IMPACT_RUN_NS;
  const { listed } = control.listing(control.markets[0]);
  const lotCost = (mean(tape.mids) * listed.tickLotUnits) / 10 ** control.assets.assets[listed.quoteAsset].decimals;
  const impacts: Record<string, number> = {};
  for (const purchase of control.endNs < untilNs ? [] : purchases) {
    if (impactName("peak", purchase) in impacts) continue;
    const lots = (sum(tape.volumes) * purchase.percent) / 100;
    const world = worldOf(withBuyer(subject, buyer(purchase, lots), CREDIT_TIMES * lots * lotCost));
    await fly(world, { clock: systemClock, untilNs, services: subject.services });
    for (const moment of MOMENTS) {
      const without = midsOf(control, WINDOWS[moment]);
      const moves = midsOf(world, WINDOWS[moment]).map((mid, i) => Math.log(mid / without[i]));
      impacts[impactName(moment, purchase)] = BPS * mean(moves.filter(Number.isFinite));
    }
  }
  return { ...withoutImpact(purchases, tape), ...finiteOrNull(impacts) };
}

/** Adds an agent beside the venue, where it needs no place in the scenario's network. */
function withBuyer(subject: Subject, create: AgentFactory, credit: number): Subject {
  const { scenario, factories } = subject;
  const account = { cash: 0, cashCredit: Math.ceil(credit), inventoryCredit: 0 };
  const added = scenarioSchema.shape.agents.parse([{ name: BUYER, file: BUYER, account, colocation: {} }]);
  return {
    ...subject,
    scenario: { ...scenario, agents: [...scenario.agents, ...added] },
    factories: new Map([...factories, [BUYER, committing(create)]]),
  };
}

function buyer({ orders, minutes }: Purchase, lots: number): AgentFactory {
  return ({ market }) => ({
    onStart: (agent) => {
      for (let order = 1; order <= orders; order++)
        agent.setTimer(Math.round(DONE_NS - (1 - order / orders) * minutes * NS_PER_MINUTE), order);
    },
    onTimer: (agent, order) => {
      const qtyLots = Math.round((lots * order) / orders) - agent.position(market);
      if (qtyLots > 0) agent.submit(market, { side: "buy", qtyLots, orderType: "market" });
    },
  });
}

/** NaN where a side was empty. */
function midsOf({ observer }: World, window: readonly Nanos[]): number[] {
  const [from, to] = window.map((timeNs) => Math.floor(timeNs / observer.intervalNs));
  const [{ bidTicks, askTicks }] = observer.samples;
  return bidTicks
    .slice(from, to)
    .map((bid, i) => (bid > 0 && askTicks[from + i] > 0 ? (bid + askTicks[from + i]) / 2 : Number.NaN));
}
