// A swarm of four equal members on one desk, at the two model exchanges of the makers' tests.
import { defineAgent } from "../../../src/agents/define-agent.ts";
import type { AgentFactory, RunningAgent } from "../../../src/agents/port.ts";
import { onBarsOf } from "../../../src/agents/strategy/declared-agent.ts";
import { listedScenario } from "../../../src/live/exchange-link/listed-scenario.ts";
import { type Call, PERP, type PairOptions, SPOT, pairScenario } from "../../hedges/pair-rig.ts";
import { MakerRig } from "../../makers/maker-rig.ts";
import { type SwarmCase, TAKERS } from "./random-swarms.ts";

export const MEMBERS = ["maker", ...TAKERS] as const;
export type Member = (typeof MEMBERS)[number];
const USDT = 1e6;
const QUOTE_QTY = 0.1;
export const INVENTORY_MAX = 0.25;

export class SwarmStage {
  readonly rig: MakerRig;
  /** By member: all calls that it is to make, one at each close. */
  readonly calls = new Map<Member, Call[]>(MEMBERS.map((member) => [member, []]));
  /** By member: what it saw at its last close, and how many calls it had made before. */
  readonly seen = new Map<Member, { equity: number; holds: number[]; turns: number }>();
  readonly #cashAsset: number;

  constructor({ budget, cash, insideCents, frameLagMs }: SwarmCase) {
    const agent = onBarsOf(this.#strategy(insideCents / 100), { interval: "5s", books: { every: "500ms" } });
    this.rig = new MakerRig({ ...optionsOf(budget), agent, waits: true });
    this.rig.frameLagMs = frameLagMs;
    for (const [venue, amount] of cash.entries()) this.rig.accounts[venue].quoteUnits = amount * USDT;
    this.#cashAsset = this.rig.start().run(7).desk.options.reportingAsset;
  }

  /** Holds from the next start. */
  setBudget(budget: number): void {
    const parsed = pairScenario(optionsOf(budget));
    const listing = {
      filters: parsed.venues.map(({ instruments }) => instruments),
      journaled: [],
      log: () => undefined,
    };
    Object.assign(this.rig, { scenario: listedScenario(parsed, listing) });
  }

  transfer(venue: number, amount: number): void {
    const { rig } = this;
    rig.accounts[venue].quoteUnits += amount * USDT;
    rig.movements.push({ asset: this.#cashAsset, units: BigInt(amount * USDT), atNs: rig.nowNs });
  }

  #strategy(inside: number): AgentFactory {
    return defineAgent(({ name, markets }) => {
      const member = name.split("-")[0] as Member;
      const quote = (agent: RunningAgent): void => {
        const { bid, ask } = agent.book(markets[PERP]);
        const { qty } = agent.holding(markets[PERP]);
        agent.quote(markets[PERP], {
          bids: qty < INVENTORY_MAX ? [{ price: bid + inside, qty: QUOTE_QTY }] : [],
          asks: qty > -INVENTORY_MAX ? [{ price: ask - inside, qty: QUOTE_QTY }] : [],
        });
      };
      return {
        onStart: (agent) =>
          void (member === "carry" && agent.hedge(markets[SPOT], { in: markets[PERP], within: "1m" })),
        onBook: (agent) => void (member === "maker" && quote(agent)),
        // The count is in the state, so that a crash neither loses nor repeats a call.
        onBars: (agent) => {
          if (agent.isWarmingUp) return;
          const { turns = 0 } = agent.state as { turns?: number };
          const holds = markets.map((market) => agent.holding(market).qty);
          this.seen.set(member, { equity: agent.equity, holds, turns });
          const call = this.calls.get(member)?.at(turns);
          if (call === undefined) return;
          agent.state = { turns: turns + 1 };
          call(agent, markets[SPOT], markets[PERP]);
        },
      };
    });
  }
}

function optionsOf(budget: number): PairOptions {
  const swarm = { weights: Object.fromEntries(MEMBERS.map((member) => [member, 1])) };
  const limits = [{ scope: "swarm", of: "swarm", limit: "drawdownShareMax", value: "25%" }];
  return { cash: [budget / 2, budget / 2], members: MEMBERS, desk: { swarm, limits, strategies: undefined } };
}
