import type { OrderRequest } from "../../agents/hosted-agent.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { midHalfTicks } from "../../desk/model/reference.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { AgentReports } from "./agent-reports.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DirectOrders } from "./direct-orders.ts";

/** Bounds the search for pairs. Further orders in the same window go straight to the venue. */
export const HELD_ORDERS_MAX = 256;

interface HeldOrder {
  readonly agent: number;
  readonly request: OrderRequest;
  nettedLots: Lots;
}

/** Holds taking orders for a short window, crosses opposite ones at the mid, and sends only the rest to the venue. */
export class NettedOrders {
  readonly #dependencies: DeskAgentsDependencies;
  readonly #reports: AgentReports;
  readonly #direct: DirectOrders;
  /** By market with an open window, oldest first. */
  readonly #held = new Map<number, HeldOrder[]>();

  constructor(dependencies: DeskAgentsDependencies, reports: AgentReports, direct: DirectOrders) {
    this.#dependencies = dependencies;
    this.#reports = reports;
    this.#direct = direct;
  }

  /** @returns false if the order cannot be netted, and is the caller's to send */
  hold(agent: number, market: number, request: OrderRequest): boolean {
    const { options, timers, intents } = this.#dependencies;
    if (options.nettingNs === undefined || intents.isJudging || !isNettable(request)) return false;
    const held = this.#held.get(market);
    if (held?.length === HELD_ORDERS_MAX) return false;
    if (held === undefined) {
      this.#held.set(market, []);
      timers.after(options.nettingNs, () => this.#reports.serve(() => this.#close(market)));
    }
    this.#held.get(market)?.push({ agent, request, nettedLots: 0 });
    return true;
  }

  /** Sends an agent's held orders now, so that its next request cannot overtake them. */
  release(agent: number, market: number): void {
    const held = this.#held.get(market);
    if (held === undefined) return;
    this.#held.set(
      market,
      held.filter((order) => order.agent !== agent),
    );
    for (const order of held) if (order.agent === agent) this.#direct.start(agent, market, order.request);
  }

  #close(market: number): void {
    const held = this.#held.get(market) ?? [];
    this.#held.delete(market);
    for (const [place, later] of held.entries())
      for (let earlier = 0; earlier < place; earlier++) this.#cross(market, held[earlier], later);
    for (const { agent, request, nettedLots } of held)
      if (nettedLots < request.qtyLots) this.#direct.start(agent, market, request, nettedLots);
  }

  #cross(market: number, earlier: HeldOrder, later: HeldOrder): void {
    const { path } = this.#dependencies;
    const reference = path.risk.desk.references[market];
    if (earlier.request.side === later.request.side || earlier.agent === later.agent) return;
    if (reference.isDegraded || reference.isHalted || midHalfTicks(reference) === 0) return;
    const [buy, sell] = earlier.request.side === Side.buy ? [earlier, later] : [later, earlier];
    // Half a tick goes to the order that has waited longer.
    const priceTicks = (buy === earlier ? Math.floor : Math.ceil)(midHalfTicks(reference) / 2);
    const [highestTicks = Infinity, lowestTicks = 0] = [buy, sell].map(
      ({ request }) => request.limitTicks ?? request.boundTicks,
    );
    if (priceTicks > highestTicks || priceTicks < lowestTicks) return;
    const qtyLots = Math.min(this.#allowed(market, buy, priceTicks), this.#allowed(market, sell, priceTicks));
    if (qtyLots === 0) return;
    const fills = path.transfer({
      cause: "netting",
      market,
      buyer: buy.agent,
      seller: sell.agent,
      qtyLots,
      priceTicks,
    });
    for (const [place, order] of [buy, sell].entries()) {
      const { agent, request } = order;
      const { orderId, qtyLots: wanted } = request;
      if (order.nettedLots === 0) {
        const accepted = { status: "accepted", orderId, qtyLots: wanted, leavesLots: wanted, filledLots: 0 } as const;
        this.#reports.order({ ...request, agent, market }, accepted);
      }
      order.nettedLots += qtyLots;
      this.#reports.fill(fills[place], { agent, orderId, leavesLots: wanted - order.nettedLots });
    }
  }

  /** Each side must pass the risk stage as if it traded at the venue. */
  #allowed(market: number, { agent, request, nettedLots }: HeldOrder, limitTicks: Ticks): Lots {
    const { intents, strategies, path } = this.#dependencies;
    if (nettedLots === request.qtyLots || strategies.pathOf(agent) !== path) return 0;
    const terms = { ...request, limitTicks, timeInForce: TimeInForce.IOC, qtyLots: request.qtyLots - nettedLots };
    const { lots, rule } = intents.preview(agent, market, terms, request.signal);
    // Netting splits an order, which must not get it past a limit on single orders.
    return rule === "orderSize" || rule === "orderNotional" ? 0 : lots;
  }
}

function isNettable({ limitTicks, timeInForce, postOnly, reduceOnly, exits, handling }: OrderRequest): boolean {
  const isTaking =
    limitTicks === undefined || (timeInForce === TimeInForce.IOC && Number.isInteger(limitTicks) && limitTicks > 0);
  const isPlain = postOnly !== true && reduceOnly !== true && (exits ?? handling) === undefined;
  return isTaking && isPlain && timeInForce !== TimeInForce.FOK;
}
