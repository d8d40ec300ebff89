import { DecimalError, type DecimalGrid, decimalGrid, parseOnGrid } from "../../core/decimal.ts";
import { INT32_MAX } from "../../core/units.ts";
import type { DatasetHeader } from "../columnar/dataset-header.ts";
import type { ObservedGrid } from "./observed-grid.ts";
import { type LineFault, NUMBER_FAULTS } from "./quarantine.ts";

export interface ImportGrids {
  readonly tick: DecimalGrid;
  readonly lot: DecimalGrid;
}

/** Reads the grids that were given. @throws {DecimalError} where one is no step of a grid. */
export function givenGrids(options: { readonly tick?: string; readonly lot?: string }): Partial<ImportGrids> {
  return {
    ...(options.tick !== undefined && { tick: decimalGrid(options.tick) }),
    ...(options.lot !== undefined && { lot: decimalGrid(options.lot) }),
  };
}

/** The grids that were given, else the observed ones, and how the dataset's header describes them. */
export function chooseGrids(
  { given }: { readonly given: Partial<ImportGrids> },
  observed: Readonly<Record<"prices" | "bookPrices" | "qtys", ObservedGrid>>,
): { grids: ImportGrids; described: Omit<DatasetHeader["instrument"], "symbol" | "venue"> } {
  const tick = given.tick ?? observed.prices.grid ?? decimalGrid("1");
  const lot = given.lot ?? observed.qtys.grid ?? decimalGrid("1");
  return {
    grids: { tick, lot },
    described: {
      tick: tick.text,
      lot: lot.text,
      tickFrom: given.tick === undefined ? "observed" : "given",
      lotFrom: given.lot === undefined ? "observed" : "given",
      bookTick: (given.tick ?? observed.bookPrices.grid ?? tick).text,
    },
  };
}

export function readTicks(text: string, { tick }: ImportGrids): number | LineFault {
  const ticks = readSteps(text, tick);
  if (typeof ticks !== "number" || (ticks >= 0 && ticks <= INT32_MAX)) return ticks;
  return {
    code: "out-of-range",
    reason: `price ${text} is ${ticks} ticks of ${tick.text}, expected 0 to ${INT32_MAX}`,
  };
}

export function readLots(text: string, { lot }: ImportGrids): number | LineFault {
  const lots = readSteps(text, lot);
  return typeof lots !== "number" || lots >= 0
    ? lots
    : { code: "out-of-range", reason: `quantity ${text} is negative` };
}

export function levelsLeftOutWarning(levels: number): [applies: boolean, text: string] {
  return [
    levels > 0,
    `${levels} price levels were off the grid or out of range and were left out: see --tick and --lot`,
  ];
}

function readSteps(text: string, grid: DecimalGrid): number | LineFault {
  try {
    return parseOnGrid(text, grid);
  } catch (error) {
    if (!(error instanceof DecimalError)) throw error;
    return { code: NUMBER_FAULTS[error.code], reason: error.message };
  }
}
