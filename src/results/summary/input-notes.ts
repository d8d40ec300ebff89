import { readGmlGraph } from "../../network/gml/gml-graph.ts";
import { type RecordingChunk, RowKind } from "../../store/columnar/recording-chunk.ts";
import { deadlineWarnings } from "../../world/deadline-warnings.ts";
import type { DrivingRecording } from "../../world/driven-books.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { unitWarnings } from "../../world/scenario/unit-warnings.ts";
import { describedWarnings } from "../../world/scenario/check-described.ts";

/** Most stretches without a book or without data that are listed. */
const STRETCHES_LISTED_MAX = 5;
/** Recordings begin and end a little off the run: less than this is not worth a note. */
const MARGIN_NS = 1e9;
const SILENCE_NS = 60e9;

/** Where a run's files are not what its scenario suggests, and what was assumed in reading them; a sentence each. */
export function inputNotes(scenario: Scenario, recording: DrivingRecording | undefined): string[] {
  const { network, recorded, duration } = scenario;
  const graph = network.kind === "routed" && network.topology.kind === "gml" ? network.topology.text : undefined;
  const notes = [
    ...unitWarnings(scenario),
    ...describedWarnings(scenario),
    ...deadlineWarnings(scenario),
    ...twinWarnings(scenario),
    ...(graph === undefined ? [] : readGmlGraph(graph).assumptions),
  ];
  if (recorded === undefined || recording === undefined) return notes;
  const { symbol = recorded.symbol, rows } = recording;
  if (bare(symbol) !== bare(recorded.symbol)) {
    notes.push(
      `the recording is of ${symbol}, but the scenario calls it ${recorded.symbol}: all prices are those of ${symbol}`,
    );
  }
  return [
    ...notes,
    ...(recording.notes ?? []),
    ...coverageNotes(rows, { speed: recorded.speed, durationNs: duration }),
  ];
}

export function twinWarnings({ twin }: Scenario): string[] {
  if (twin?.model.version !== 1) return [];
  return [
    "this twin has model version 1, in which a tiny order can steer the market and a crash is a straight line: run tradeswarm calibrate again",
  ];
}

function coverageNotes(
  { rows, kind, receiveTime }: RecordingChunk,
  { speed, durationNs }: { speed: number; durationNs: number },
): string[] {
  const notes: string[] = [];
  let stretches = 0;
  const add = (note: string): void => {
    if (stretches++ < STRETCHES_LISTED_MAX) notes.push(note);
  };
  let book: "none" | "whole" | "lost" = "none";
  let [lostNs, lastNs] = [0, 0];
  for (let row = 0; row < rows && lastNs <= durationNs; row++) {
    const nowNs = Math.max(lastNs, (receiveTime[row] - receiveTime[0]) / speed);
    if ((nowNs - lastNs) * speed > SILENCE_NS) add(`the recording has no data from ${at(lastNs)} to ${at(nowNs)}`);
    lastNs = nowNs;
    if (nowNs > durationNs) break;
    if (kind[row] === RowKind.gap && book === "whole") [book, lostNs] = ["lost", nowNs];
    else if (kind[row] === RowKind.orderAdd && book === "none") {
      add("the recording has no opening book: only the orders added within it are played");
      book = "whole";
    } else if (kind[row] === RowKind.clear) {
      if (book === "lost") add(`the recording has a gap: no book from ${at(lostNs)} to ${at(nowNs)}`);
      if (book === "none" && nowNs > MARGIN_NS) add(`the recording has no book until ${at(nowNs)}`);
      book = "whole";
    }
  }
  if (stretches > STRETCHES_LISTED_MAX) notes.push(`and ${stretches - STRETCHES_LISTED_MAX} more such stretches`);
  if (book === "none") notes.push("the recording has no book in this run: all resting orders are the agents' own");
  if (book === "lost") notes.push(`the recording has a gap: no book from ${at(lostNs)} on`);
  if (durationNs - lastNs > Math.min(MARGIN_NS, durationNs / 10)) {
    notes.push(
      `the recording ends at ${at(lastNs)} of the run's ${at(durationNs)}: after that only agents change the book`,
    );
  }
  return notes;
}

function at(ns: number): string {
  return `${(ns / 1e9).toFixed(1)} s`;
}

/** `BTC-USDT` and `btcusdt` are the same symbol. */
function bare(symbol: string): string {
  return symbol.toUpperCase().replaceAll(/[-_/.]/g, "");
}
