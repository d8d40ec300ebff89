import type { AgentFactory, NewOrder, OrderEvent } from "../../agents/port.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { World } from "../../world/world.ts";
import type { DeskWorldOptions } from "./desk-world.ts";
import { deskWorld } from "./desk-world.ts";
import type { Act } from "./scripted-agent.ts";

export type Step = readonly [ms: number, act: Act];
type OrderStep = (ms: number, qtyLots: number, price: number | "market", more?: Partial<NewOrder>) => Step;

export const buy = orderStep("buy");
export const sell = orderStep("sell");
export const cancelAll = (ms: number): Step => [ms, (agent, market) => agent.cancelAll(market)];

/** Ann and Ben trade on a desk, Zoe beside it. */
export interface OrderScene extends Pick<DeskWorldOptions, "desk" | "duration" | "rest" | "network" | "seed"> {
  readonly ann: readonly Step[];
  readonly ben?: readonly Step[];
  readonly zoe: readonly Step[];
  /** More fields of the instrument, as YAML. */
  readonly instrument?: string;
  readonly takerBps?: number;
  readonly untilMs?: number;
}

/** The world after a scene, with Ann's position and what she heard. */
export interface Played {
  readonly world: World;
  readonly lots: number;
  readonly events: readonly OrderEvent[];
  readonly fills: readonly { readonly orderId: number; readonly lotsAfter: number }[];
}

export function play({
  ann,
  ben = [],
  zoe,
  instrument = "",
  takerBps = 0,
  untilMs = 9_000,
  ...options
}: OrderScene): Played {
  const events: OrderEvent[] = [];
  const fills: Played["fills"][number][] = [];
  const agentOf =
    (steps: readonly Step[]): AgentFactory =>
    ({ market }) => ({
      onStart: (agent) => {
        for (const [index, [ms]] of steps.entries()) agent.setTimer(ms * NS_PER_MILLISECOND, index);
      },
      onTimer: (agent, index) => steps[index][1](agent, market),
      onOrder: (_, event) => {
        if (steps === ann) events.push(event);
      },
      onFill: (_, { orderId, side, qtyLots }) => {
        if (steps !== ann) return;
        // The agent's position may already count a later fill of the same instant.
        const lotsBefore = fills.at(-1)?.lotsAfter ?? 0;
        fills.push({ orderId, lotsAfter: side === "buy" ? lotsBefore + qtyLots : lotsBefore - qtyLots });
      },
    });
  const listed = `{ symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, ${instrument} }`;
  const world = deskWorld({
    ...options,
    inside: { ann: agentOf(ann), ben: agentOf(ben) },
    outside: { zoe: agentOf(zoe) },
    venues: [`{ name: XSIM, fees: { takerBps: ${takerBps} }, instruments: [${listed}] }`],
  });
  world.kernel.run(untilMs * NS_PER_MILLISECOND);
  return { world, events, fills, lots: world.desks[0].path.portfolio.subAccounts[1].positions[0].lots };
}

function orderStep(side: NewOrder["side"]): OrderStep {
  return (ms, qtyLots, price, more) => {
    const priced = price === "market" ? { orderType: price } : { priceTicks: price };
    return [ms, (agent, market) => void agent.submit(market, { side, qtyLots, ...priced, ...more })];
  };
}
