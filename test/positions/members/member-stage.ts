import type { AgentFactory } from "../../../src/agents/port.ts";
import { holdingsOf } from "../../../src/live/desk/holdings-status.ts";
import type { HoldingStatus } from "../../../src/live/desk/holdings-status.ts";
import { Side } from "../../../src/model/side.ts";
import { AGENT_FILE } from "../../../src/testing/desk/unattended-desk.ts";
import { parseScenario } from "../../../src/world/scenario/parse.ts";
import type { Scenario } from "../../../src/world/scenario/schema.ts";
import type { StrategyView } from "../judge/evidence.ts";
import type { Call } from "../judge/steps.ts";
import { FIRST_PRICES, LOT, NOTIONAL_MIN, rounded } from "../judge/steps.ts";
import { lotsOf, SYMBOL, ticksOf } from "../orders/order-steps.ts";
import { TROUBLE_MS } from "../player.ts";
import { puppet } from "../puppet.ts";
import { BAR_MS, DATE, SimulatedDesk, TICK_MS } from "../simulated-desk.ts";
import { TroubledAccount } from "../troubled-account.ts";
import type { Member, MemberCall, MemberCase, MemberStep, MemberTrouble } from "./member-steps.ts";
import { MEMBERS } from "./member-steps.ts";
import { FundingLedger } from "../funding-ledger.ts";

export const FIRST_PRICE = FIRST_PRICES[SYMBOL] + 0.5;

/** An order or a fill at the exchange. `lots` are negative for a sale. */
export interface AtExchange {
  readonly member: Member;
  readonly lots: number;
  /** The order's trigger, or else its limit. */
  readonly price: number;
  readonly isStop: boolean;
}

/** An exchange that, like some real ones, keeps its reduce-only stops within the position. */
class TrimmingAccount extends TroubledAccount {
  override place(terms: Parameters<TroubledAccount["place"]>[0]): string | undefined {
    const fillsBefore = this.fills.length;
    const refusal = super.place(terms);
    if (this.fills.length === fillsBefore) return refusal;
    for (const side of [Side.buy, Side.sell]) {
      const closableLots = Math.max(0, side === Side.sell ? this.lots : -this.lots);
      const stops = this.open.filter((order) => order.stop !== undefined && order.side === side);
      let excessLots = stops.reduce((sum, { qtyLots }) => sum + qtyLots, -closableLots);
      for (const stop of stops) {
        if (excessLots > 0) this.cancel(stop);
        excessLots -= stop.qtyLots;
      }
    }
    return refusal;
  }
}

/** A live desk with three puppets, at a model of an exchange in simulated time. */
export class MemberStage {
  readonly desk: SimulatedDesk;
  /** Set if funding is paid. */
  readonly ledger: FundingLedger | undefined;
  /** The account's position after each price of the last time away, and before the first. */
  lotsWhileAway: number[] = [];
  /** The fills of that time. */
  fillsWhileAway: AtExchange[] = [];
  readonly #turns = new Map(MEMBERS.map((member) => [member, [] as (readonly Call[])[]]));
  readonly #views = new Map<Member, StrategyView>();
  readonly #lagsQuotes: boolean;

  constructor({ cancelsExcess = false, lagsQuotes = false, fundingSeed }: Omit<MemberCase, "steps"> = {}) {
    const Account = cancelsExcess ? TrimmingAccount : TroubledAccount;
    this.#lagsQuotes = lagsQuotes;
    this.desk = new SimulatedDesk({
      name: "book",
      symbols: [SYMBOL],
      kind: "contract",
      keepsResults: fundingSeed !== undefined,
      scenario: membersScenario(),
      strategy: (setup) => this.#puppetOf(memberOf(setup.name))(setup),
      openAccount: (...parts) => new Account(...parts),
      pass: (ms) => this.pass(ms),
    });
    this.ledger = fundingSeed === undefined ? undefined : new FundingLedger(this.desk, { seed: fundingSeed });
    this.desk.move(ticksOf(FIRST_PRICE)).start();
    this.pass(2 * BAR_MS);
  }

  get accountLots(): number {
    return this.desk.account.lots;
  }

  get fills(): AtExchange[] {
    return this.desk.account.fills.map(({ clientOrderId, qtyLots }) => this.#describe(clientOrderId, qtyLots));
  }

  get resting(): AtExchange[] {
    return this.desk.account.open.map((order) => this.#describe(order.clientOrderId, order.qtyLots - order.filledLots));
  }

  statusOf(member: Member): HoldingStatus | undefined {
    return holdingsOf(this.desk.desk).find(({ agent }) => agent === `${member}-1`);
  }

  /** What the strategy saw at its last close. */
  seenLots(member: Member): number {
    return lotsOf(this.#views.get(member)?.holdings[SYMBOL].qty ?? NaN);
  }

  pass(ms: number): void {
    for (let passedMs = 0; passedMs < ms; passedMs += TICK_MS) this.desk.tick();
  }

  play(step: MemberStep): void {
    if ("away" in step) return this.#stayAway(step.away, step.by);
    this.#amid(step.trouble, () => {
      if ("moveTo" in step) return this.#move(step.moveTo);
      for (const member of MEMBERS) {
        const calls = step.calls.filter((call) => call.member === member).map(callOf);
        if (calls.length > 0) this.#turns.get(member)?.push(calls);
      }
      return this.#nextClose();
    });
  }

  /** The member makes calls that no case has, at the next close. */
  call(member: Member, ...calls: Call[]): void {
    this.#turns.get(member)?.push(calls);
    this.#nextClose();
  }

  #amid(trouble: MemberTrouble | undefined, act: () => void): void {
    if (typeof trouble === "string") this.desk.setCondition(trouble);
    act();
    if (trouble === undefined) return;
    this.pass(typeof trouble === "string" ? TROUBLE_MS : trouble.crashAfterMs);
    if (typeof trouble === "string") this.desk.setCondition("normal");
    else this.desk.crash().run(1).start();
  }

  #stayAway(prices: readonly number[], by: "kill" | "ctrlC"): void {
    if (by === "kill") this.desk.crash();
    else this.desk.interrupt();
    const fillsBefore = this.fills.length;
    this.lotsWhileAway = [this.accountLots];
    for (const price of prices) {
      this.#move(price);
      this.pass(1_000);
      this.lotsWhileAway.push(this.accountLots);
    }
    this.fillsWhileAway = this.fills.slice(fillsBefore);
    this.desk.start();
  }

  #move(price: number): void {
    // The rig repeats its quotes twice a second.
    if (this.#lagsQuotes) this.desk.account.move(ticksOf(price));
    else this.desk.move(ticksOf(price));
  }

  /** Returns in the tick in which the first member has handled it. */
  #nextClose(): void {
    const before = this.#views.get(MEMBERS[0]);
    for (let ms = 0; ms < 4 * BAR_MS && this.#views.get(MEMBERS[0]) === before; ms += TICK_MS) this.desk.tick();
  }

  #puppetOf(member: Member): AgentFactory {
    return puppet({
      onRefusal: (text) => this.desk.said.push(`${member}: ${text}`),
      callsAt: (view) => {
        this.#views.set(member, view);
        return this.#turns.get(member)?.at(view.turns);
      },
    });
  }

  #describe(clientOrderId: string, qtyLots: number): AtExchange {
    const order = this.desk.account.orders.get(clientOrderId);
    const plan = this.desk.sent.get(clientOrderId);
    if (order === undefined || plan === undefined) throw new Error(`the desk has not sent ${clientOrderId}`);
    return {
      member: MEMBERS[plan.agent - 1],
      lots: order.side === Side.buy ? qtyLots : -qtyLots,
      price: (order.stop?.triggerTicks ?? order.limitTicks) / 100,
      isStop: order.stop !== undefined,
    };
  }
}

function callOf(call: MemberCall): Call {
  if ("close" in call) return ["close", SYMBOL];
  if ("newStop" in call) return ["setExits", SYMBOL, { stopPrice: call.newStop }];
  const { lots, member: _, ...exits } = call;
  const hasExits = Object.keys(exits).length > 0;
  return [lots > 0 ? "buy" : "sell", SYMBOL, { qty: rounded(Math.abs(lots) * LOT), ...(hasExits && { exits }) }];
}

function memberOf(agentName: string): Member {
  const [member] = MEMBERS.filter((name) => agentName.startsWith(name));
  return member;
}

function membersScenario(): Scenario {
  const instruments = [{ symbol: SYMBOL, base: "ETH", quote: "USDT", tick: 0.01, lot: LOT, minNotional: NOTIONAL_MIN }];
  const fields = {
    version: 1,
    name: "book",
    date: DATE,
    start: "00:00",
    venues: [{ name: "BINANCE", exchange: "binance", instruments }],
    desks: [{ name: "book", cash: { USDT: 50_000 }, budget: 50_000 }],
    agents: MEMBERS.map((name) => ({ name, strategy: name, file: AGENT_FILE, desk: "book", barInterval: "5s" })),
  };
  return parseScenario(JSON.stringify(fields), "book.yaml");
}
