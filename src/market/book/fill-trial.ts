import { FlagBits, SelfTradePrevention, selfTradePreventionOf } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { BookMemory } from "./book-memory.ts";
import { ExtraWord, LevelWord, OrderWord, visibleLotsOf } from "./book-memory.ts";
import type { BookSide } from "./book-side.ts";
import type { OwnerTable } from "./owner-table.ts";
import { NO_KEY } from "./price-ladder.ts";

const Order = { ...OrderWord };
const Flag = { ...FlagBits };

/** The rules that a trial shares with real matching. */
interface MatchingRules {
  areOne(owner: number, other: number): boolean;
  reducible(flags: number, owner: number): number;
}

/**
 * A dry run of matching, for fill-or-kill orders. It meets the makers in the order of real matching, icebergs part by
 * part, and moves positions as trades would, since reduce-only makers depend on them. Then it moves them back.
 */
export class FillTrial {
  declare private readonly memory: BookMemory;
  declare private readonly owners: OwnerTable;
  declare private readonly rules: MatchingRules;
  /** The makers met so far, and the lots taken from each. All arrays are reused. */
  private readonly makers: number[] = [];
  private readonly takenLots: number[] = [];
  private met = 0;
  /** The current level's icebergs that have a reserve left, as indexes into `makers`. */
  private readonly icebergs: number[] = [];
  private taker = 0;
  private missingLots = 0;

  constructor(memory: BookMemory, owners: OwnerTable, rules: MatchingRules) {
    this.memory = memory;
    this.owners = owners;
    this.rules = rules;
  }

  /** Whether matching would fill all of an incoming order. */
  fills(taker: number, { ladder }: BookSide, limitKey: number): boolean {
    const { words } = this.memory;
    this.taker = taker;
    this.missingLots = words[taker | Order.leavesLots];
    this.met = 0;
    for (let key = ladder.bestKey; key <= limitKey && key !== NO_KEY; key = ladder.nextKey(key)) {
      const level = ladder.find(key);
      const hidden = words[level | LevelWord.hidden];
      if (!this.walk(level) || (hidden !== 0 && !this.walk(hidden))) break;
    }
    for (let index = 0; index < this.met; index++) this.move(this.makers[index], 0 - this.takenLots[index]);
    return this.missingLots === 0;
  }

  /** @returns whether matching would go on after this queue */
  private walk(queue: number): boolean {
    const { words } = this.memory;
    const owner = words[this.taker | Order.owner];
    const prevention = selfTradePreventionOf(words[this.taker | Order.flags]);
    let icebergs = 0;
    for (let maker = words[queue]; maker !== queue && this.missingLots > 0; maker = words[maker]) {
      if (prevention !== SelfTradePrevention.none && this.rules.areOne(words[maker | Order.owner], owner)) {
        if (prevention === SelfTradePrevention.cancelMaker) continue;
        return false;
      }
      const index = this.met++;
      this.makers[index] = maker;
      this.takenLots[index] = 0;
      const isHidden = (words[maker | Order.flags] & Flag.hidden) !== 0;
      const shownLots = isHidden ? words[maker | Order.leavesLots] : visibleLotsOf(words, maker);
      if (this.take(index, shownLots)) this.icebergs[icebergs++] = index;
    }
    while (icebergs > 0 && this.missingLots > 0) icebergs = this.refresh(icebergs);
    return this.missingLots > 0;
  }

  /** Takes the next part of each iceberg. @returns how many still have a reserve */
  private refresh(icebergs: number): number {
    const { words } = this.memory;
    let left = 0;
    for (let place = 0; place < icebergs; place++) {
      const index = this.icebergs[place];
      const displayLots = words[words[this.makers[index] | Order.extra] | ExtraWord.displayLots];
      if (this.take(index, displayLots)) this.icebergs[left++] = index;
    }
    return left;
  }

  /** @returns whether the maker would show another part */
  private take(index: number, shownLots: number): boolean {
    const { words } = this.memory;
    const maker = this.makers[index];
    const flags = words[maker | Order.flags];
    const owner = words[maker | Order.owner];
    const leavesLots = words[maker | Order.leavesLots] - this.takenLots[index];
    let lots = Math.min(this.missingLots, shownLots, leavesLots);
    if ((flags & Flag.reduceOnly) !== 0) {
      const reducible = this.rules.reducible(flags, owner);
      // A self-trade does not use up the position.
      if (reducible === 0 || owner !== words[this.taker | Order.owner]) lots = Math.min(lots, reducible);
    }
    this.takenLots[index] += lots;
    this.missingLots -= lots;
    this.move(maker, lots);
    return lots === shownLots && lots < leavesLots;
  }

  private move(maker: number, lots: number): void {
    const { words } = this.memory;
    const bought = (words[maker | Order.flags] & Flag.side) === Side.buy ? lots : 0 - lots;
    this.owners.move(words[maker | Order.owner], bought);
    this.owners.move(words[this.taker | Order.owner], 0 - bought);
  }
}
