import { statSync } from "node:fs";
import { decimalGrid } from "../../core/decimal.ts";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import { readDataset } from "../../store/columnar/recording-reader.ts";
import { gridRatio } from "../../venues/simulated/grid-ratio.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { WorldOptions } from "../../world/world.ts";
import { matchingNotes } from "../../model/matching-notes.ts";
import { printable } from "../../core/printable.ts";

/**
 * How many times finer than the scenario's a recording's lot may be. Venues make their lots coarser now and then, and old
 * orders keep what is finer; parts of a lot are left out and counted. Beyond this, most of the book would be.
 */
const LOT_PARTS_MAX = 100;

/** Reads the dataset that drives a scenario. @throws {UserError} where it is missing or its grids do not fit */
export function loadRecording(scenario: Scenario, dataPath: string | undefined): WorldOptions["recording"] {
  const { recorded } = scenario;
  if (recorded === undefined && dataPath === undefined) return undefined;
  if (recorded === undefined)
    throw new UserError(`${scenario.name} has no section "recorded", so --data has nothing to drive`);
  if (dataPath === undefined)
    throw new UserError(`${scenario.name} is driven by recorded order flow: name an imported file with --data`);
  if (statSync(dataPath, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UserError(`there is no file ${dataPath}`);
  const rows = readDataset(dataPath);
  const { tick, lot, bookTick, symbol, contract } = rows.header.instrument;
  const venues = scenario.venues.filter(({ name }) => recorded.venue === undefined || name === recorded.venue);
  const spec = venues.flatMap(({ instruments }) => instruments).find((listed) => listed.symbol === recorded.symbol);
  const ticks = gridRatio(decimalGrid(tick), decimalGrid(spec?.tick ?? "1"));
  const bookTicks = gridRatio(decimalGrid(bookTick), decimalGrid(spec?.tick ?? "1"));
  const lots = gridRatio(decimalGrid(lot), decimalGrid(spec?.lot ?? "1"));
  const problems: Problem[] = [];
  if (ticks === undefined || bookTicks?.over !== 1) {
    const message = `the recording's orders stand ${bookTick} apart, which is no multiple of the scenario's ${spec?.tick}`;
    problems.push({ path: `${recorded.symbol}.tick`, message });
  }
  if (lots === undefined || lots.over > LOT_PARTS_MAX) {
    const message = `the recording's lot is ${lot}, which is no multiple of the scenario's ${spec?.lot}, nor up to 1/${LOT_PARTS_MAX} of it`;
    problems.push({ path: `${recorded.symbol}.lot`, message });
  }
  if (contract?.kind === "future" && spec?.multiplier === undefined) {
    const message = `the recording is of a future: state the value of a point, as in instruments: { ${recorded.symbol}: { multiplier: ${contract.multiplier ?? "VALUE"} } }`;
    problems.push({ path: `${recorded.symbol}.multiplier`, message });
  }
  if (problems.length > 0) throw new UserError(`${dataPath} does not fit the scenario`, { problems });
  const notes = [
    ...(rows.header.source.damages ?? []).map((text) => printable(text)),
    ...matchingNotes(symbol, contract),
  ];
  if (contract?.multiplier !== undefined && Number(contract.multiplier) !== Number(spec?.multiplier))
    notes.push(
      `a point of the recorded contract is worth ${contract.multiplier}, but the scenario counts ${spec?.multiplier}`,
    );
  return { rows, tick, lot, symbol, notes };
}
