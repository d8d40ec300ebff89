import { sum } from "../../../core/statistics/descriptive.ts";
import { NS_PER_SECOND, type Nanos } from "../../../core/units.ts";
import { BP, gainsOf, HORIZONS_PER_BLOCK, HORIZONS_SECONDS } from "../../../results/performance/maker/markouts.ts";
import { BLOCKS_MIN, type Part } from "../../../results/performance/statistics/block-ratio.ts";
import { compareRatios } from "./compare-ratios.ts";
import type { AfterFill, Block, Compared, Interval, RuleResult } from "./panel-result.ts";
import type { RuleTape, TapedFill, TapedOrder } from "./rule-tape.ts";

export const FILLED_ORDERS_MIN = 10;

export interface Measuring {
  readonly judged: readonly Block[];
  readonly endNs: Nanos;
  /** For an execution rule: the length of each task. */
  readonly taskNs?: Nanos | undefined;
}

/** Compares what a rule did in the judged blocks of two markets. */
export function measureRule(
  tapes: Readonly<Record<"real" | "twin", RuleTape>>,
  measuring: Measuring,
): Omit<RuleResult, "name" | "kind" | "description"> {
  const { judged, taskNs } = measuring;
  const inBoth = <Value>(of: (tape: RuleTape) => Value): Record<"real" | "twin", Value> => ({
    real: of(tapes.real),
    twin: of(tapes.twin),
  });
  const filledOrders = ({ fills }: RuleTape): number => new Set(within(fills, judged).map((fill) => fill.orderId)).size;
  const compare = (of: (tape: RuleTape) => Part[]): Compared =>
    compareRatios(inBoth((tape) => (filledOrders(tape) < FILLED_ORDERS_MIN ? [] : of(tape))));
  const afterFill = HORIZONS_SECONDS.flatMap((seconds): AfterFill[] => {
    const groups = groupsFor(seconds, measuring);
    if (groups.length < BLOCKS_MIN) return [];
    const since = (startOf: (tape: RuleTape, fill: TapedFill) => number): Compared =>
      compare((tape) => {
        const gainOf = (fill: TapedFill): number =>
          tape.midBefore(fill.timeNs + seconds * NS_PER_SECOND) - startOf(tape, fill);
        return groups.map((blocks) => gainsOf(within(tape.fills, blocks), gainOf));
      });
    const moveBp = since((tape, { timeNs }) => tape.midBefore(timeNs));
    return [{ seconds, moveBp, markoutBp: since((_, { priceTicks }) => priceTicks) }];
  });
  const rate = compareRatios(
    inBoth(({ fills, orders }) =>
      judged.map((block) => ({ amount: lotsIn(fills, block), weight: lotsIn(orders, block) })),
    ),
  );
  return {
    filledOrders: inBoth(filledOrders),
    fillRate: { ...rate, real: asShare(rate.real), twin: asShare(rate.twin) },
    afterFill,
    profitBp: compare((tape) =>
      judged.map((block) => (taskNs === undefined ? profitIn(tape, block) : savingIn(tape, block, taskNs))),
    ),
  };
}

/**
 * Joins short blocks into groups that begin at least two horizons apart: fills that share most of their future are not
 * independent. It leaves out the time whose horizon lies past the end.
 */
function groupsFor(seconds: number, { judged, endNs }: Measuring): Block[][] {
  const horizonNs = seconds * NS_PER_SECOND;
  const groups: Block[][] = [];
  for (const { fromNs, toNs } of judged) {
    const block = { fromNs, toNs: Math.min(toNs, endNs - horizonNs) };
    if (block.toNs <= fromNs) break;
    const last = groups.at(-1);
    if (last !== undefined && fromNs < last[0].fromNs + HORIZONS_PER_BLOCK * horizonNs) last.push(block);
    else groups.push([block]);
  }
  return groups;
}

/** The change of equity at the mid, which includes that of the position brought into the block. */
function profitIn(tape: RuleTape, block: Block): Part {
  const endTicks = tape.midBefore(block.toNs);
  const heldLots = sum(within(tape.fills, [{ fromNs: 0, toNs: block.fromNs }]).map(({ lots }) => lots));
  const { amount, weight } = gainsOf(within(tape.fills, [block]), ({ priceTicks }) => endTicks - priceTicks);
  return { amount: amount + BP * heldLots * (endTicks - tape.midBefore(block.fromNs)), weight };
}

/** The implementation shortfall, with the sign of a profit. */
function savingIn(tape: RuleTape, block: Block, taskNs: Nanos): Part {
  const gainOf = ({ timeNs, priceTicks }: TapedFill): number => tape.midBefore(timeNs - (timeNs % taskNs)) - priceTicks;
  return gainsOf(within(tape.fills, [block]), gainOf);
}

function lotsIn(events: readonly TapedOrder[], block: Block): number {
  return sum(within(events, [block]).map(({ lots }) => Math.abs(lots)));
}

function within<Event extends TapedOrder>(events: readonly Event[], blocks: readonly Block[]): Event[] {
  return blocks.flatMap(({ fromNs, toNs }) => events.filter(({ timeNs }) => timeNs >= fromNs && timeNs < toNs));
}

function asShare(found: Interval | null): Interval | null {
  return found && { ...found, low: Math.max(0, found.low), high: Math.min(Math.max(1, found.mean), found.high) };
}
