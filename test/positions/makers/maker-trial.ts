// Plays a maker's life, and judges its quotes by the exchange's own records.
import type { PlainBook, QuoteLadder } from "../../../src/agents/strategy/books/book-calls.ts";
import type { Intent } from "../../../src/desk/model/intent.ts";
import type { OrderRecord } from "../../../src/desk/model/order-record.ts";
import { Side } from "../../../src/model/side.ts";
import { type Call, LOTS, NOTIONAL_MIN, PERP, SPOT } from "../../hedges/pair-rig.ts";
import { MakerRig, OTHERS_QTY } from "../../makers/maker-rig.ts";
import { Dice } from "../dice.ts";
import { demand } from "../judge/evidence.ts";
import { type Failure, violationOf } from "../trial.ts";
import type { MakerAct, MakerCase, Shape } from "./random-makers.ts";

/** Long enough to learn of all fills and orders whose reports were lost. */
const SETTLE_SECONDS = 150;
/** The messages that a scramble meets. A line sends no request twice, and its submit is not overtaken. */
const SCRAMBLED_REQUESTS = new Set(["replace", "cancel", "query"]);
const SCRAMBLED_ANSWERS = new Set("accepted filled canceled replaced replaceRejected cancelRejected status".split(" "));
const SIDES = [Side.buy, Side.sell];

export interface MakerOutcome extends Failure<MakerCase> {
  readonly fills: number;
  /** How many quotes the exchange has moved. */
  readonly moves: number;
  /** The steps after which quotes rested. */
  readonly quotedSteps: number;
}

export async function tryMakerCase(played: MakerCase): Promise<MakerOutcome> {
  const trial = new MakerTrial(played);
  const violation = await violationOf(() => {
    for (const { acts } of played.steps) trial.step(acts);
    trial.leave();
  });
  const { rig, quotedSteps } = trial;
  const moves = rig.accounts[rig.venue].moves.filter(({ refusal }) => refusal === undefined).length;
  return { played, violation, said: [rig.notices.slice(-8)], quotedSteps, moves, fills: rig.script.heard.size };
}

function scrambled(dice: Dice): MakerRig["extraMsOf"] {
  const lateMs = (): number => dice.pick([0, 0, 0, 0, 20, 40, 100, 400, 3_000]);
  return ({ kind }) => {
    if (SCRAMBLED_REQUESTS.has(kind)) return dice.chance(0.05) ? [] : [lateMs()];
    return SCRAMBLED_ANSWERS.has(kind) ? Array.from({ length: dice.pick([0, 1, 1, 1, 1, 1, 1, 1, 2]) }, lateMs) : [0];
  };
}

export function ladderOf({ bids = [], asks = [], toleranceBp = 0 }: Shape, book: Pick<PlainBook, "bid" | "ask">) {
  return {
    bids: bids.map(([cents, qty]) => ({ price: book.bid - cents / 100, qty })),
    asks: asks.map(([cents, qty]) => ({ price: book.ask + cents / 100, qty })),
    tolerance: `${toleranceBp}bp`,
  };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

function openLots(orders: readonly { qtyLots: number; filledLots: number }[]): number {
  return sum(orders.map(({ qtyLots, filledLots }) => qtyLots - filledLots));
}

class MakerTrial {
  readonly rig: MakerRig;
  quotedSteps = 0;
  readonly #played: MakerCase;
  #shape: Shape | "silent" = "silent";
  /** The last ladder, and how many fills the strategy had heard of by then. */
  #stated = { ladder: {} as QuoteLadder, heard: 0 };
  /** The present desk's quotes that have not reached the exchange. */
  #onTheWay: OrderRecord[] = [];
  /** By id: each quote's last move. */
  readonly #moved = new Map<string, { revision: number; qtyLots: number; atNs: number }>();
  readonly #excesses: object[] = [];
  readonly #crossings: object[] = [];
  /** In ticks: every best bid that the others have had. */
  readonly #othersBids = new Set([300_000]);

  constructor(played: MakerCase) {
    this.#played = played;
    const supervise = { orders: "keep", pause: "2s", pauseMax: "2s", failures: 100 };
    const desk = { supervise, ...(played.holds > 0 && { holds: { ETH: played.holds } }) };
    const rig = new MakerRig({ ...played, desk, coins: played.holds, cash: [90_000, 90_000] });
    this.rig = rig;
    rig.faults.delayMs = played.delayMs;
    rig.frameLagMs = played.frameLagMs;
    rig.script.onStated = (ladder) => void (this.#stated = { ladder, heard: rig.script.heard.size });
    const { onPrepared } = rig;
    rig.onPrepared = (prepared) => {
      onPrepared?.(prepared);
      this.#watchDecisions();
    };
    this.#watchDecisions();
  }

  step(acts: readonly MakerAct[]): void {
    const { rig } = this;
    for (const act of acts) this.#act(act);
    if (!rig.isRunning) rig.start();
    const { isUnreachable, losesAnswers } = rig.faultsAt[rig.venue];
    const isScrambled = acts.some((act) => "scramble" in act);
    rig.extraMsOf = () => [0];
    if (!isUnreachable && !losesAnswers && !isScrambled) this.#judgeWithdrawal(acts);

    rig.plan(undefined).trouble(SPOT, "none").trouble(PERP, "none").kill("release").run(1);
    this.#within(SETTLE_SECONDS, () => this.#flaw());
    if (rig.quotes.length > 0) this.quotedSteps++;
    this.#judgeRecords();
  }

  leave(): void {
    const { rig } = this;
    demand(rig.standbyHash() === rig.desk.memory.hash(), "a standby has the same state", {});
    rig.kill("flatten");
    const isOut = (): boolean => rig.rests.length === 0 && Math.abs(rig.position) < 0.002 && rig.holds[PERP] === 0;
    this.#within(SETTLE_SECONDS, () => (isOut() ? undefined : "a flatten leaves nothing"));
  }

  get #account() {
    return this.rig.accounts[this.rig.venue];
  }

  #lots(qty: number): number {
    return Math.round(qty * LOTS[this.rig.venue]);
  }

  #watchDecisions(): void {
    this.#onTheWay = [];
    this.rig.desk.observers.add({
      onDecided: (intent, outcome) => {
        if (intent.postOnly !== true) return;
        if (outcome.kind !== "denied") this.#judgeNewQuote(outcome.order);
        else if (outcome.reason === "selfCross") this.#judgeCrossing(intent);
      },
    });
  }

  /** All that can still fill, and all that has filled unknown to the strategy, must fit the ladder that it has stated. */
  #judgeNewQuote(order: OrderRecord): void {
    const { side } = order.plan;
    const { orders, fills } = this.#account;
    const { ladder, heard } = this.#stated;
    if (order.replace === undefined) this.#onTheWay.push(order);
    else this.#moved.set(order.clientOrderId, { ...order.replace, atNs: this.rig.nowNs });
    this.#onTheWay = this.#onTheWay.filter(
      ({ clientOrderId, closedNs }) => !orders.has(clientOrderId) && closedNs === Infinity,
    );
    const quotes = this.rig.quotes
      .filter((quote) => quote.side === side)
      .map(({ clientOrderId, qtyLots, filledLots }) => {
        const comingLots = this.#comingLots(clientOrderId);
        return { filledLots, qtyLots: Math.max(comingLots, clientOrderId === order.clientOrderId ? 0 : qtyLots) };
      });
    // A move that its order's fills have overtaken brings no lots to the new price.
    const { filledLots = 0, isOpen = true } = orders.get(order.clientOrderId) ?? {};
    if (order.replace !== undefined && (!isOpen || filledLots >= order.replace.qtyLots)) return;
    const known = new Set([...this.rig.script.heard].slice(0, heard));
    const unknown = fills.filter((fill) => orders.get(fill.clientOrderId)?.postOnly && !known.has(Number(fill.fillId)));
    const lots = {
      coming: sum(this.#onTheWay.map(({ plan }) => (plan.side === side ? plan.qtyLots : 0))),
      resting: openLots(quotes),
      filled: sum(unknown.map((fill) => (fill.side === side ? fill.qtyLots : 0))),
    };
    const wanted = sum((ladder[side === Side.buy ? "bids" : "asks"] ?? []).map(({ qty }) => this.#lots(qty)));
    if (sum(Object.values(lots)) > wanted) this.#excesses.push({ ...lots, wanted, side, atNs: this.rig.nowNs });
  }

  /** The risk checks would hide a ladder that crosses its own other side. */
  #judgeCrossing({ side, limitTicks = 0 }: Intent): void {
    const sign = side === Side.buy ? 1 : -1;
    const met = this.rig.quotes.find((quote) => quote.side !== side && sign * (limitTicks - quote.limitTicks) >= 0);
    if (met !== undefined) this.#crossings.push({ limitTicks, met });
  }

  /** The size that an order gets from a move that may still reach the exchange; 0 if there is none. */
  #comingLots(id: string): number {
    const { revision, qtyLots = 0, atNs = -Infinity } = this.#moved.get(id) ?? {};
    const hasArrived = this.#account.moves.some(({ move }) => move.clientOrderId === id && move.revision === revision);
    return hasArrived || this.rig.nowNs - atNs > 4e9 ? 0 : qtyLots;
  }

  #judgeWithdrawal(acts: readonly MakerAct[]): void {
    const { rig } = this;
    const gone = (rule: string) => () => (rig.quotes.length === 0 ? undefined : rule);
    // An order whose answer was lost is canceled once the desk has asked about it again.
    const wasCutOff = acts.some((act) => "at" in act && act.at === rig.venue && /outage|Answers/.test(act.trouble));
    const slack = wasCutOff ? 30 : 0;
    if (rig.faultsAt.some(({ isFeedLost }) => isFeedLost)) this.#within(2 + slack, gone("quotes go with their data"));
    else if (this.#played.isHedged && rig.faultsAt[PERP].isStreamDown)
      this.#within(2 + slack, gone("quotes go with their hedge"));
    else if (this.#shape === "silent") this.#within(12 + slack, gone("quotes that are not renewed go"));
  }

  /** The rule that a calm market's present state breaks. */
  #flaw(): string | undefined {
    const { rig } = this;
    const { isHedged, books } = this.#played;
    const member = rig.desk.agents.members[1];
    const { stopPrice, stopQty = 0, qty = 0 } = member?.holding(rig.desk.options.markets[rig.venue]) ?? {};
    const houseQty = rig.desk.path.portfolio.subAccounts[0].positions[rig.venue].lots / LOTS[rig.venue];
    if (Math.abs(rig.holds[rig.venue] - houseQty - qty) > 0.0002) return "the strategy has the account's position";
    if (isHedged && Math.abs(qty + rig.holds[PERP]) > 0.008) return "the legs end equal";
    const waiting = member?.orders.filter(({ orderType }) => orderType === "market") ?? [];
    // The close of a position that has fallen below the minimum waits for a better price, with an alert.
    const isUnsellable = rig.venue === SPOT && qty * this.#account.bidTicks < 100 * NOTIONAL_MIN[SPOT];
    const mayWait = isUnsellable && qty > 0 && rig.alerts.includes("exitBlocked");
    if (waiting.some(({ side }) => side === "buy" || !mayWait)) return "a market order gets through";

    const mid = this.#account.bidTicks / 100 + 0.5;
    const hasStop = stopPrice !== undefined && stopQty > 0.002;
    if (hasStop && Math.sign(qty) * (stopPrice - mid) > 1) return "a stop that is passed closes the position";
    const locksCoins = rig.venue === SPOT && !isHedged && books.stopsAtDesk !== true;
    const restingLots = openLots(this.#account.open.filter(({ stop }) => stop !== undefined));
    if (hasStop && (locksCoins || rig.venue === PERP) && restingLots < this.#lots(stopQty))
      return "a stop rests beside the quotes";

    const sellableLots = rig.venue === PERP ? Infinity : this.#lots(qty - (locksCoins ? stopQty : 0));
    const isTrue = SIDES.every((side) => this.#isTrue(side, side === Side.buy ? Infinity : sellableLots));
    if (!isTrue) return "the ladder comes true";
    const book = rig.script.books.at(-1);
    const levels = book === undefined ? [] : [...book.bids, ...book.asks];
    const isOthers = levels.length === 6 && levels.every((level) => level.qty === OTHERS_QTY);
    return isOthers ? undefined : "a calm book shows exactly the others' orders";
  }

  /** Each order is near a level, and each level lacks less than a smallest order. */
  #isTrue(side: Side, lotsMax: number): boolean {
    const { bidTicks } = this.#account;
    const shape = this.#shape === "silent" ? {} : this.#shape;
    const ladder = ladderOf(shape, { bid: bidTicks / 100, ask: bidTicks / 100 + 1 });
    const orders = this.rig.quotes.filter((order) => order.side === side);
    const levels = side === Side.buy ? ladder.bids : ladder.asks;
    const toleranceTicks = ((shape.toleranceBp ?? 0) / 10_000) * (bidTicks + 500) + 0.01;
    const isNear = (ticks: number, price: number): boolean => Math.abs(ticks - 100 * price) <= toleranceTicks;
    const leastLots = this.#lots((100 * NOTIONAL_MIN[this.rig.venue]) / bidTicks) + 1;
    let wantedLots = 0;
    for (const { price, qty } of levels) {
      const lots = Math.min(this.#lots(qty), lotsMax - wantedLots);
      wantedLots += lots;
      if (openLots(orders.filter(({ limitTicks }) => isNear(limitTicks, price))) < lots - leastLots) return false;
    }
    const lackingLots = wantedLots - openLots(orders);
    const areNear = orders.every(({ limitTicks }) => levels.some(({ price }) => isNear(limitTicks, price)));
    return areNear && lackingLots >= 0 && lackingLots <= levels.length * leastLots;
  }

  #judgeRecords(): void {
    const { rig } = this;
    const { arrivals, moves, repeated } = this.#account;
    demand(this.#excesses.length === 0, "no more than the wanted quantity can fill", { first: this.#excesses[0] });
    demand(repeated.length === 0, "no order is sent twice", { repeated });
    const placed = arrivals.filter(({ order, refusal }) => order.postOnly && refusal !== "rateLimited");
    const times = [...placed, ...moves].sort((one, other) => one.atNs - other.atNs);
    const crossed = times.find(({ meetsOwn, refusal }) => meetsOwn && refusal === undefined) ?? this.#crossings.at(0);
    demand(crossed === undefined, "no quote meets one of the other side", { crossed });
    const revisions = new Set(moves.map(({ move }) => `${move.clientOrderId} ${move.revision}`));
    demand(revisions.size === moves.length, "no move is sent twice", {});
    const { ordersMax } = this.#played;
    const rushed = times.find(({ atNs }, at) => at >= ordersMax && atNs - times[at - ordersMax].atNs < 10e9);
    demand(rushed === undefined, "quotes keep to the exchange's rate", { atNs: rushed?.atNs });
    for (const { bid, ask, bids, asks } of rig.script.books.splice(0)) {
      const isOthers = [bid, ask - 1].every((price) => this.#othersBids.has(Math.round(100 * price)));
      const isThin = [...bids, ...asks].some(({ qty }) => qty < OTHERS_QTY / 2);
      demand(isOthers && !isThin, "no price of the book is only the desk's own", { bids, asks });
    }
  }

  #within(seconds: number, brokenRule: () => string | undefined): void {
    const { rig } = this;
    for (let waited = 0; waited < seconds && brokenRule() !== undefined; waited++) rig.run(1);
    const rule = brokenRule();
    const { holds, position, rests, alerts } = rig;
    const refusals = rig.script.refusals.slice(-3);
    demand(rule === undefined, rule ?? "", { holds, position, rests, alerts, refusals, bid: this.#account.bidTicks });
  }

  #act(act: MakerAct): void {
    const { rig } = this;
    if ("shape" in act) {
      const { shape } = act;
      this.#shape = shape;
      rig.script.ladder = shape === "silent" ? undefined : (book) => ladderOf(shape, book);
      if ("race" in act) this.#race(act.race, act.qty);
    } else if ("moves" in act) for (const move of act.moves) this.#move(move);
    else if ("hit" in act) rig.hit(act.hit, act.qty);
    else if ("call" in act) rig.plan(this.#callOf(act.call)).run(0.5);
    else if ("trouble" in act) rig.trouble(act.at, act.trouble);
    else if ("lostStream" in act) rig.stream("down", act.lostStream);
    else if ("waitMs" in act) rig.run(act.waitMs / 1_000);
    else if ("scramble" in act) rig.extraMsOf = scrambled(new Dice(act.scramble));
    else if ("kill" in act) rig.kill(act.kill);
    else if (act.desk === "crash") rig.crash();
    else if (!rig.isRunning) rig.start();
  }

  #race(side: "buy" | "sell", qty: number): void {
    const before = this.#stated;
    for (let step = 0; step < 30 && this.#stated === before; step++) this.rig.run(0.02);
    this.rig.hit(side, qty);
  }

  #move(by: number): void {
    const bidTicks = this.#account.bidTicks + Math.round(100 * by);
    this.#othersBids.add(bidTicks);
    this.rig.price(bidTicks / 100).run(0.1);
  }

  #callOf(name: Extract<MakerAct, { call: string }>["call"]): Call {
    return (agent, ...markets) => {
      const market = markets[this.rig.venue];
      const { qty } = agent.holding(market);
      if (name === "stop") agent.setExits(market, { stopPrice: agent.book(market).mid - 3 * (Math.sign(qty) || 1) });
      else if (name === "close") agent.close(market);
      else if (name === "buy") agent.buy(market, { qty: 0.05 });
      else if (name === "cancelAll") agent.cancelAll(market);
      else if (name === "cancelOne") for (const { id } of agent.orders.slice(-1)) agent.cancel(market, id);
      else throw new Error("a bug of the strategy's");
    };
  }
}
