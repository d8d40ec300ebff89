// A live desk at a model spot exchange and a model exchange of perpetuals, in simulated time.
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { AgentFactory, RunningAgent } from "../../src/agents/port.ts";
import type { CandleQuestion } from "../../src/agents/strategy/candle-service.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { AGENT_FILE, UnattendedDesk, type UnattendedOptions } from "../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import type { Scenario } from "../../src/world/scenario/schema.ts";
import { TroubledAccount } from "../positions/troubled-account.ts";
import type { RemoteQuestion } from "../../src/agents/strategy/remote/remote-protocol.ts";

const DATE = "2024-02-29";
const START_MS = Date.parse(DATE);
const BAR_MS = 5_000;
const TICKS = 100;

export const SPOT = 0;
export const PERP = 1;
/** By venue, as at Binance: lots in one ether, and the smallest order in USDT. */
export const LOTS = [10_000, 1_000];
export const NOTIONAL_MIN = [5, 20];

export type Call = (agent: RunningAgent, spot: Market, perp: Market) => unknown;
export type Trouble = "outage" | "429" | "lostAnswers" | "lostFeed" | "thinBook" | "none";

export interface PairOptions extends Pick<UnattendedOptions, "journal"> {
  readonly limits?: Readonly<Record<string, number>>;
  /** The parts of the budget. */
  readonly cash?: readonly [spot: number, perp: number];
  /** How many contracts make one ether. Only the strategy sees that, since ticks and lots stay the same. */
  readonly contractsPerCoin?: number | undefined;
  /** Runs at each start. By default it hedges the coin in the perpetual. */
  readonly onStart?: Call;
  /** Takes the place of the strategy that makes the given calls. */
  readonly agent?: AgentFactory;
  /** How many agents the desk has. */
  readonly count?: number;
  /** The names of its strategies, if it has more than one. */
  readonly members?: readonly string[];
  /** More fields of the desk. */
  readonly desk?: object;
  /** Whether the caller starts it. */
  readonly waits?: boolean;
  /** Answers for a strategy in another process. */
  readonly serve?: (question: RemoteQuestion) => unknown;
}

const hedgeSpot: Call = (agent, spot, perp) => agent.hedge(spot, { in: perp, slippage: "0.1%", within: "5s" });

/** Ether starts at 3,000, and a bar lasts five seconds. */
export class PairRig extends UnattendedDesk {
  declare readonly accounts: readonly TroubledAccount[];
  /** What `onFill` has heard, such as "1 buy 0.5" or "hedge sell 0.5". */
  readonly fills: string[] = [];
  /** Why orders were denied. */
  readonly denials: string[] = [];
  #next: Call | undefined;

  constructor(options: PairOptions = {}) {
    const strategy = defineAgent(({ markets: [spot, perp] }) => ({
      onStart: (agent) => void (options.onStart ?? hedgeSpot)(agent, spot, perp),
      onBars: (agent) => {
        if (agent.isWarmingUp) return;
        const call = this.#next;
        this.#next = undefined;
        call?.(agent, spot, perp);
      },
      onOrder: (_, { status, reason }) => void (status === "denied" && this.denials.push(reason)),
      onFill: (_, { orderId, side, qty, exit }) => void this.fills.push(`${exit ?? orderId} ${side} ${qty}`),
    }));
    super({
      kinds: ["spot", "contract"],
      scenario: pairScenario(options),
      ...(options.journal && { journal: options.journal }),
      agent: options.agent ?? onBarsOf(strategy, { interval: "5s" }),
      serve: (question) =>
        "request" in (question as object)
          ? options.serve?.(question as RemoteQuestion)
          : { rows: this.#candles(question as CandleQuestion, options.contractsPerCoin) },
      openAccount: (rules, listed, host) =>
        new TroubledAccount({ ...rules, notionalUnitsMin: listed.notionalUnitsMin }, listed, host),
    });
    if (options.waits !== true) this.start().run(7);
  }

  /** The ether in both accounts, by the exchanges' own records, in whole lots. */
  get holds(): number[] {
    return this.accounts.map(({ lots }, venue) => Math.floor(lots) / LOTS[venue]);
  }

  /** What is open at either exchange, such as "0.4 at 2990". */
  get rests(): string[] {
    return this.accounts.flatMap(({ open }, venue) =>
      open.map(
        ({ qtyLots, filledLots, limitTicks }) => `${(qtyLots - filledLots) / LOTS[venue]} at ${limitTicks / TICKS}`,
      ),
    );
  }

  /** The details of this start's alerts of one kind, those that are over included. */
  raised(name: string): string[] {
    const { active, ended } = this.desk.monitor.alerts;
    return [...ended, ...active].filter(({ kind }) => kind.name === name).map(({ detail }) => detail);
  }

  /** The strategy makes the call at the next close. */
  call(call: Call): this {
    return this.plan(call).run(5);
  }

  /** The same, but no time passes yet. */
  plan(call: Call | undefined): this {
    this.#next = call;
    return this;
  }

  /** No time passes. */
  price(spot: number, perp = spot): this {
    return this.move(Math.round(perp * TICKS), PERP).move(Math.round(spot * TICKS), SPOT);
  }

  /** Fills a part of a venue's oldest order, if it has one. No time passes. */
  fill(qty: number, venue = SPOT): this {
    const account = this.accounts[venue];
    const order = account.open.at(0);
    if (order !== undefined)
      account.fillPart(order, Math.min(order.qtyLots - order.filledLots, Math.round(qty * LOTS[venue])));
    return this;
  }

  trouble(venue: number, trouble: Trouble): this {
    const faults = this.faultsAt[venue];
    const account = this.accounts[venue];
    account.isRateLimited = trouble === "429";
    account.bookLots = trouble === "thinBook" ? 0.1 * LOTS[venue] : Infinity;
    faults.losesAnswers = trouble === "lostAnswers";
    faults.isUnreachable = trouble === "outage";
    faults.isFeedLost = trouble === "outage" || trouble === "lostFeed";
    if (faults.isStreamDown !== faults.isUnreachable) this.stream(faults.isUnreachable ? "down" : "up", venue);
    return this.move(account.bidTicks, venue);
  }

  #candles({ fromMs, toMs, venue }: CandleQuestion, contractsPerCoin = 1): number[][] {
    const price = this.account.bidTicks / (TICKS * (venue === "PERP" ? contractsPerCoin : 1));
    const lastMs = Math.min(toMs - 1, START_MS + this.nowNs / 1e6 - BAR_MS);
    const rows: number[][] = [];
    for (let openMs = Math.max(fromMs, START_MS - BAR_MS); openMs <= lastMs; openMs += BAR_MS)
      rows.push([openMs, price, price, price, price, 100]);
    return rows;
  }
}

export function pairScenario({
  limits = {},
  cash = [10_000, 10_000],
  desk: more,
  count,
  members = ["s"],
  contractsPerCoin = 1,
}: PairOptions): Scenario {
  const names = ["SPOT", "PERP"];
  const venues = ["binance", "binance-usdm"].map((exchange, venue) => {
    const perCoin = venue === PERP ? contractsPerCoin : 1;
    const grid = { tick: 1 / (TICKS * perCoin), lot: perCoin / LOTS[venue], minNotional: NOTIONAL_MIN[venue] };
    const instruments = [{ symbol: "ETHUSDT", base: "ETH", quote: "USDT", ...grid }];
    return { name: names[venue], exchange, fees: { makerBps: 10, takerBps: 10 }, instruments };
  });
  const budget = cash[SPOT] + cash[PERP];
  const desk = {
    name: "pair",
    cash: { USDT: budget },
    budget,
    division: { SPOT: cash[SPOT], PERP: cash[PERP] },
    strategies: [{ name: "s", budget }],
    limits: Object.entries(limits).map(([limit, value]) => ({ scope: "strategy", of: "s", limit, value })),
    ...more,
  };
  const agents = members.map((name) => ({
    name,
    file: AGENT_FILE,
    desk: "pair",
    strategy: name,
    venues: names,
    count,
  }));
  const fields = { version: 1, name: "s", date: DATE, start: "00:00", venues, desks: [desk], agents };
  return parseScenario(JSON.stringify(fields), "pair.yaml");
}
