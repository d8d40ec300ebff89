import type { Bar } from "../../agents/bar.ts";
import type { PlainHolding } from "../../agents/strategy/plain-holding.ts";
import type { BarListener, ClosedBars } from "../../agents/strategy/strategy-port.ts";
import { numberOnGrid, powerOfTen, stepsPerUnit } from "../../core/decimal.ts";
import type { Ticks } from "../../core/units.ts";
import type { ByLeg } from "../../desk/model/hedge.ts";
import type { MarginAccount } from "../bars/margin-account.ts";
import type { BarLoop } from "../engine/bar-loop.ts";
import type { Lane } from "../host/bar-port.ts";
import type { BarRisk } from "../orders/bar-risk.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Ticker } from "../engine/ticker.ts";
import { TiledCursor } from "./tiled-cursor.ts";

/** What the value of a position in the account's currency depends on, beside the price. The margin is that to keep a lot. */
export type Stake = Record<"lots" | "dustLots" | "earnedUnits" | "tickLotUnits" | "marginRate" | "marginUnits", number>;

/** One instrument's part of a shared account. */
export class Holding implements ClosedBars {
  readonly sleeve: Sleeve;
  readonly venueAt: number;
  /** Whether it is the last market of an agent that has several. */
  readonly completesBars: boolean;
  readonly account: MarginAccount;
  readonly risk: BarRisk;
  readonly loop: BarLoop;
  readonly lane: Lane;
  readonly ticker: Ticker;
  /** Whether it has days outside of the universe. */
  readonly hasMembership: boolean;
  readonly hasCarry: boolean;
  readonly cursor: TiledCursor;
  readonly unitsPerMoney: number;
  readonly ticksPerUnit: number;
  /** When the row that has opened closes; Infinity between rows. */
  closeMs = Infinity;
  /** In that row: whether it sleeps without anything that could wake it, sleeps with orders or carry, or trades. */
  state: "idle" | "resting" | "awake" = "awake";
  /** In that row: whether it would be idle, if markets slept. */
  isKeptAwake = false;
  /** Set by a portfolio that lets it doze. */
  wakeUp: (() => void) | undefined;
  /** The hedged pair of which it is a leg. */
  pair: ByLeg<Holding> | undefined;
  isDozing = false;
  /** Takes its bars while it dozes, if its agent has no other market. Otherwise they go through the host. */
  dozer: BarListener | undefined;
  /** While it dozes: how many rows have closed, when the last did, and whether the agent is still to get that one. */
  dozedRows = 0;
  closedMs = NaN;
  isBarDue = false;
  /** Copied from its account when it begins to doze. */
  readonly stake: Stake = { lots: 0, dustLots: 0, earnedUnits: 0, tickLotUnits: 0, marginRate: 0, marginUnits: 0 };
  /** While its strategy waits in a round: its position as the copies that decide earlier must see it. */
  beforeTurn: PlainHolding | undefined;
  readonly bearsInterest: boolean;
  /** The share of a position's value that its maintenance margin takes. */
  readonly maintenanceRate: number;
  /** As of its last valuation. Without a position or an order, a new price changes nothing. */
  isFlat = true;
  hasPrice = false;
  markTicks: Ticks = 0;
  rate = 1;
  /** In the account's currency, at the mark. */
  profit = 0;
  value = 0;
  exposure = 0;
  maintenance = 0;
  /** The buying power that its resting orders tie up. */
  tied = 0;
  /** The index of its next corporate action. */
  actions: number;
  /** When that is due. */
  actionMs: number;

  constructor(sleeve: Sleeve, fromMs: number) {
    const { terms, desk } = sleeve;
    this.sleeve = sleeve;
    this.venueAt = sleeve.venueAt;
    const { lanes } = sleeve.host.port;
    this.completesBars = lanes.length > 1 && lanes.at(-1) === sleeve.lane;
    this.account = desk.account;
    this.risk = desk.risk;
    this.bearsInterest = desk.account.terms.bearsInterest;
    this.maintenanceRate = desk.account.terms.maintenance.rate;
    this.loop = sleeve.loop;
    this.lane = sleeve.lane;
    this.ticker = desk.ticker;
    this.hasMembership = terms.membership !== undefined;
    this.hasCarry = sleeve.books.hasCarry;
    this.cursor = new TiledCursor(desk.market, terms.bars, fromMs);
    this.unitsPerMoney = powerOfTen(desk.market.instrument.quoteDecimals);
    this.ticksPerUnit = stepsPerUnit(desk.market.instrument.tick);
    this.actions = terms.actions.filter(({ timeMs }) => timeMs < this.cursor.openMs).length;
    this.actionMs = terms.actions.at(this.actions)?.timeMs ?? Infinity;
  }

  /** A leg may have to follow the other at any time, and so never sleeps. */
  get isPaired(): boolean {
    return this.pair !== undefined;
  }

  /** Of the bars that its agent has had while it dozes. */
  closedBar(back: number): Bar {
    return this.cursor.closedBar(this.isBarDue ? back + 1 : back);
  }

  ticksOf(price: number): Ticks {
    return Math.round(price * this.ticksPerUnit);
  }

  /** NaN before its first. */
  get price(): number {
    return this.hasPrice ? numberOnGrid(this.markTicks, this.sleeve.desk.market.instrument.tick) : NaN;
  }
}
