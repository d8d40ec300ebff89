// A live desk with two leveraged strategies, at a model exchange whose book can have a hole.
import { defineAgent } from "../../../src/agents/define-agent.ts";
import type { Market } from "../../../src/agents/market.ts";
import type { RunningAgent } from "../../../src/agents/port.ts";
import type { CandleQuestion } from "../../../src/agents/strategy/candle-service.ts";
import { onBarsOf } from "../../../src/agents/strategy/declared-agent.ts";
import { Side } from "../../../src/model/side.ts";
import { ModelAccount } from "../../../src/testing/desk/model-account.ts";
import { AGENT_FILE, UnattendedDesk } from "../../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../../src/world/scenario/parse.ts";
import { MEMBERS, type Member } from "./random-safety.ts";

export const BUDGET = 1_000;
export const LOTS = 10_000;
export const TICKS = 100;
const DATE = "2024-02-29";
const START_MS = Date.parse(DATE);
const BAR_MS = 2_000;
const SPREAD_TICKS = 10;
const NEAR_LOTS = LOTS / 10;

export type MemberCall = (agent: RunningAgent, market: Market) => unknown;

class HollowAccount extends ModelAccount {
  /** Until an order has swept that side: the share of the price that lies between its best offer and the next. */
  thin: { readonly side: Side; readonly hole: number } | undefined;

  override place(terms: Parameters<ModelAccount["place"]>[0]): string | undefined {
    const { side, limitTicks, qtyLots } = terms;
    const sign = side === Side.buy ? 1 : -1;
    const nearTicks = this.bidTicks + (side === Side.buy ? this.spreadTicks : 0);
    const isSweep = !terms.rests && qtyLots > NEAR_LOTS && sign * (limitTicks - nearTicks) >= 0;
    if (this.thin?.side !== side || !isSweep) return super.place(terms);

    // The order rests out of the way, so that each of its two fills can have its own price.
    const refusal = super.place({ ...terms, rests: true, limitTicks: nearTicks - sign * 1_000 });
    const order = this.orders.get(terms.clientOrderId);
    if (refusal !== undefined || order === undefined) return refusal;
    const holeTicks = Math.round(nearTicks * this.thin.hole);
    this.thin = undefined;
    this.fillPart(Object.assign(order, { limitTicks: nearTicks }), NEAR_LOTS);
    this.spreadTicks += holeTicks;
    if (side === Side.sell) this.bidTicks -= holeTicks;
    const farTicks = nearTicks + sign * holeTicks;
    if (sign * (limitTicks - farTicks) >= 0)
      this.fillPart(Object.assign(order, { limitTicks: farTicks }), qtyLots - NEAR_LOTS);
    this.cancel(order, "iocRemainder");
    return undefined;
  }
}

export class SafetyStage extends UnattendedDesk {
  declare readonly account: HollowAccount;
  /** The price at which the market really is, whatever its book shows. */
  priceTicks = 3_000 * TICKS;
  /** The tags of the orders that each member had at its last close. */
  readonly openTags = new Map<Member, readonly (string | undefined)[]>();
  readonly #calls = new Map<Member, MemberCall>();

  constructor(restsStops: boolean) {
    const strategy = defineAgent(({ name, market }) => {
      const member = MEMBERS.filter((each) => name.startsWith(each))[0];
      return {
        onBar: (agent) => {
          if (agent.isWarmingUp) return;
          this.openTags.set(
            member,
            agent.orders.map(({ tag }) => tag),
          );
          const call = this.#calls.get(member);
          this.#calls.delete(member);
          call?.(agent, market);
        },
      };
    });
    super({
      kind: "contract",
      stops: restsStops ? "alone" : "none",
      scenario: safetyScenario(),
      agent: onBarsOf(strategy, { interval: "2s" }),
      serve: (question) => ({ rows: this.#candles(question as CandleQuestion) }),
      openAccount: (...parts) => new HollowAccount(...parts),
    });
    this.start().run(5);
  }

  /** Returns right after the close at which the member has made the call. */
  call(member: Member, call: MemberCall): void {
    this.#calls.set(member, call);
    for (let ms = 0; ms < 5 * BAR_MS && this.#calls.has(member); ms += 20) this.run(0.02);
    this.#calls.delete(member);
  }

  /** The whole book moves, and a hole in it is filled. */
  setPrice(priceTicks: number): void {
    this.priceTicks = Math.round(priceTicks);
    this.account.spreadTicks = SPREAD_TICKS;
    this.move(this.priceTicks);
  }

  #candles({ fromMs, toMs }: CandleQuestion): number[][] {
    const price = this.priceTicks / TICKS;
    const lastMs = Math.min(toMs - 1, START_MS + this.nowNs / 1e6 - BAR_MS);
    const rows: number[][] = [];
    for (let openMs = Math.max(fromMs, START_MS - BAR_MS); openMs <= lastMs; openMs += BAR_MS)
      rows.push([openMs, price, price, price, price, 100]);
    return rows;
  }
}

function safetyScenario(): ReturnType<typeof parseScenario> {
  const instruments = [
    { symbol: "ETHUSDT", base: "ETH", quote: "USDT", tick: 1 / TICKS, lot: 1 / LOTS, minNotional: 5 },
  ];
  const budget = MEMBERS.length * BUDGET;
  const strategies = MEMBERS.map((name) => ({ name, budget: BUDGET }));
  const fields = {
    version: 1,
    name: "safety",
    date: DATE,
    start: "00:00",
    venues: [{ name: "X", exchange: "binance-usdm", fees: { makerBps: 10, takerBps: 10 }, instruments }],
    desks: [{ name: "safety", cash: { USDT: budget }, budget, strategies }],
    agents: MEMBERS.map((name) => ({ name, strategy: name, file: AGENT_FILE, desk: "safety", leverage: 5 })),
  };
  return parseScenario(JSON.stringify(fields), "safety.yaml");
}
