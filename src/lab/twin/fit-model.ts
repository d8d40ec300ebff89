import { NS_PER_SECOND } from "../../core/units.ts";
import type { TableName, TwinModel } from "../../venues/twin/model.ts";
import { CHOICES, TABLE_NAMES } from "../../venues/twin/model.ts";
import type { Blocks, Halves } from "./blocks.ts";
import { blockAt } from "./blocks.ts";
import { rounded } from "./classes.ts";
import { collectDraws } from "./collect-draws.ts";
import { withBrakes, withCeilings } from "./correct-model.ts";
import type { Draws } from "./draws.ts";
import type { EventTape } from "./event-tape.ts";
import { midOf, playTape } from "./event-tape.ts";
import type { Figures } from "./figures.ts";
import { HORIZONS_S } from "./figures.ts";
import { fitTable } from "./fit-table.ts";

/** The value moves this often, out of step with any bar, or several times a block if that is sooner. */
const MOVE_NS = 17 * NS_PER_SECOND;
const MOVES_PER_BLOCK_MIN = 8;
/** Impact is linear for at most the volume of so many seconds, which is 2% of a day at a stock exchange. */
const LINEAR_SECONDS_MAX = 468;

/** Counts a model out of the fitted blocks. @param figures theirs */
export function fitModel(tape: EventTape, halves: Halves, figures: Figures): TwinModel {
  const moveNs = Math.ceil(Math.min(MOVE_NS, halves.fitted.lengthNs / MOVES_PER_BLOCK_MIN));
  const draws = collectDraws(tape, halves, moveNs);
  const choices: Partial<Record<TableName, number>> = CHOICES;
  const fitted = TABLE_NAMES.map((name) => [name, fitTable(draws[name], choices[name])]);
  const tables = Object.fromEntries(fitted) as TwinModel["tables"];
  const { takeLotsMax, impact } = tradesOf(tape, halves.fitted, moveNs);
  // With more than half of what an order walks through the book, buying fast and selling later would pay.
  const impactMax = meanOf(draws.revealTicks) / Math.max(meanOf(draws.revealLots), figures.depthLots) / 2;
  return {
    version: 2,
    levels: tape.levels,
    hasOrders: tape.hasOrders,
    dayNs: halves.dayNs,
    spreadTicks: rounded(figures.spreadTicks),
    takeLotsMax,
    moveNs,
    dayScales: "1",
    reachTicks: draws.move.all.reduce((most, { value }) => Math.max(most, value), 1),
    ...sizesOf(figures, Math.max(0, Math.min(impact, impactMax))),
    tables: { ...tables, kind: withBrakes(withCeilings(tables.kind)) },
  };
}

/** What an agent's size is measured by. @param ticksPerLot the impact of a small amount */
export function sizesOf(
  figures: Figures,
  ticksPerLot: number,
): Pick<TwinModel, "impactTicksPerLot" | "impactTicksPerRootLot" | "tradeLots"> {
  const { moveTicks, lotsPerSecond, tradesPerSecond } = figures;
  const longest = moveTicks.length - 1;
  // The square-root law: volatility over the root of volume, which is the same for a minute as for a day.
  const ticksPerRootLot = moveTicks[longest] / Math.sqrt(Math.max(1, HORIZONS_S[longest] * lotsPerSecond));
  const linearLotsMax = LINEAR_SECONDS_MAX * lotsPerSecond;
  return {
    impactTicksPerLot: rounded(ticksPerLot),
    impactTicksPerRootLot: rounded(Math.min(ticksPerRootLot, ticksPerLot * Math.sqrt(linearLotsMax))),
    tradeLots: rounded(Math.max(1, lotsPerSecond / tradesPerSecond || 1)),
  };
}

/** The largest trade, and Kyle's lambda: the slope of the mid's move on the net lots that takers bought. */
function tradesOf(tape: EventTape, blocks: Blocks, spanNs: number): { takeLotsMax: number; impact: number } {
  let [takeLotsMax, products, squares] = [1, 0, 0];
  let span = { block: -1, mid: 0, bought: 0, endNs: 0 };
  playTape(tape, ({ timeNs, what, side, lots }, _kind, ladders) => {
    const block = blockAt(blocks, timeNs);
    if (block < 0) return;
    if (block === span.block && timeNs >= span.endNs) {
      products += span.bought * (midOf(ladders) - span.mid);
      squares += span.bought ** 2;
    }
    if (block !== span.block || timeNs >= span.endNs)
      span = { block, mid: midOf(ladders), bought: 0, endNs: timeNs + spanNs };
    if (what !== "take") return;
    span.bought -= ladders[side].sign * lots;
    takeLotsMax = Math.max(takeLotsMax, lots);
  });
  return { takeLotsMax, impact: products / Math.max(1, squares) };
}

function meanOf({ all }: Draws): number {
  return all.length === 0 ? 1 : all.reduce((sum, { value }) => sum + value, 0) / all.length;
}
