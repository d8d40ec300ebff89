import { formatDuration } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_DAY, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import { RowKind } from "../../store/columnar/recording-chunk.ts";
import type { readDataset } from "../../store/columnar/recording-reader.ts";
import { remedyAdverseSelection } from "./adverse-selection.ts";
import type { Halves } from "./blocks.ts";
import { allBlocks, halvesOf } from "./blocks.ts";
import type { EventTape } from "./event-tape.ts";
import { figuresOf } from "./figures.ts";
import { correctModel } from "./correct-model.ts";
import { fitModel } from "./fit-model.ts";
import { judgeTwin } from "./judge-twin.ts";
import { lacksSnapshot, withOpeningBook } from "./recorded-book.ts";
import { CHANGES_MAX, tapeRecording } from "./tape-markets.ts";
import { tuneModel } from "./tune-model.ts";
import type { TwinMarket } from "./twin-scenario.ts";
import { coarser, instrumentNotes, scenarioOf, scenarioText } from "./twin-scenario.ts";
import type { Twin, TwinOptions } from "./twin.ts";

type Dataset = ReturnType<typeof readDataset>;

/** What a fit needs of a recording, both halves together. */
const NEEDED = { seconds: 120, events: 4_000, trades: 100 } as const;
const CHANGES_ENOUGH = 30_000;
/** What the levels in view may hold on average, in lots and in ticks times lots, for the whole book to be counted exactly. */
const VIEW_LOTS_MAX = 2e8;
const VIEW_VALUE_MAX = 5e13;

/** @throws {UserError} where the recording is too short, with the length needed */
export async function twinOfRecording(
  rows: Dataset,
  file: string,
  options: TwinOptions & { readonly lot?: string | undefined } = {},
): Promise<Twin> {
  const { symbol, venue, tick, bookTick, lot: recordedLot, contract } = rows.header.instrument;
  const { onProgress, lot = recordedLot } = options;
  const recording = { rows: withOpeningBook(rows), tick, lot: recordedLot };
  onProgress?.(0, "reading the book");
  const tape = tapeRecording(recording, { tick: bookTick, lot }, file);
  const halves = halvesOf(tape);
  checkLength(tape, halves, file);
  const wanted = figuresOf(tape, halves.fitted);
  const priceTicks = Math.round(wanted.midTicks);
  const viewLots = wanted.depthLots + wanted.behindLots;
  const countable = coarser(
    lot,
    Number(lot) * Math.max(viewLots / VIEW_LOTS_MAX, (viewLots * priceTicks) / VIEW_VALUE_MAX),
  );
  if (countable !== lot) return twinOfRecording(rows, file, { ...options, lot: countable });
  const market: TwinMarket = { symbol, venue, tick: bookTick, lot, contract, priceTicks, startNs: startOf(rows) };
  onProgress?.(0.1, "counting");
  const tuning = { market, wanted, blockNs: halves.fitted.lengthNs, eventsPerRound: 100_000, correct: correctModel };
  const tuned = await tuneModel(fitModel(tape, halves, wanted), {
    ...tuning,
    onProgress: (share) => onProgress?.(0.2 + 0.35 * share, "flying the twin"),
  });
  const { model, note } = await remedyAdverseSelection(tuned, {
    ...tuning,
    onProgress: (share) => onProgress?.(0.6 + 0.4 * share, "tuning adverse selection"),
  });
  const scenario = scenarioOf(market, model);
  return {
    source: tape.hasOrders ? "orders" : "levels",
    symbol,
    text: scenarioText(market, model),
    notes: [
      ...instrumentNotes(market),
      ...(lot === recordedLot
        ? []
        : [`The lot is ${lot}: in lots of ${recordedLot} the book is too large to count exactly.`]),
      ...notesOf(rows, tape, halves),
      note,
    ],
    judge: (judging) => judgeTwin({ scenario, recording, tape, halves }, judging),
  };
}

function checkLength(tape: EventTape, { fitted, judged, silentNs }: Halves, file: string): void {
  const whole = figuresOf(tape, allBlocks(tape.endNs + 1, tape.endNs + 1));
  const [events, trades] = [whole.eventsPerSecond, whole.tradesPerSecond].map((rate) =>
    Math.round(rate * whole.seconds),
  );
  const seconds = Math.max(1, (tape.endNs - silentNs) / NS_PER_SECOND);
  const times = Math.max(NEEDED.seconds / seconds, NEEDED.events / events, NEEDED.trades / trades);
  if (times <= 1 && fitted.numbers.size > 0 && judged.numbers.size > 0) return;
  const needed = Number.isFinite(times)
    ? `At this pace that takes about ${formatDuration(Math.ceil((Math.max(1, times) * seconds) / 60 - 1e-9) * NS_PER_MINUTE)}`
    : "Record the trades, with their sides, as well as both sides of the book";
  throw new UserError(
    `${file} is too short to fit a twin: it has ${secondsText(seconds * NS_PER_SECOND)} with ${events} events and ${trades} trades near the best prices. ` +
      `A fit needs ${secondsText(NEEDED.seconds * NS_PER_SECOND)}, ${NEEDED.events} events and ${NEEDED.trades} trades. ${needed}`,
  );
}

/** A LOBSTER day counts from midnight in New York, and all others in UTC. */
function startOf({ header, receiveTime }: Dataset): Nanos {
  const originNs = header.source.kind === "lobster" ? 0 : Number(BigInt(header.startUnixNs) % BigInt(NS_PER_DAY));
  return (originNs + receiveTime[0]) % NS_PER_DAY;
}

function notesOf(dataset: Dataset, tape: EventTape, { silentNs, hasPattern }: Halves): string[] {
  const { header, kind, rows } = dataset;
  const unseen = kind.subarray(0, rows).filter((each) => each === RowKind.hiddenExecute || each === RowKind.crossTrade);
  return [
    ...(header.source.damages ?? []).map((text) => printable(text)),
    `Events are fitted ${tape.levels === 1 ? "at the best prices" : `in the best ${tape.levels} levels`}. Deeper levels are drawn like those that came into view.`,
    lacksSnapshot(dataset) &&
      "The recording has no snapshot, so the book is built from its changes. Whatever rested before it began and never changed is missing, and the twin may be too thin.",
    !tape.hasOrders && "The recording has no single orders, so cancels are taken from the end of a queue.",
    tape.levels === 1 &&
      "Trades beyond the best price may meet no recorded order. Those are left out, so the volume may be too low.",
    unseen.length > 0 &&
      `${unseen.length.toLocaleString("en-US")} trades of hidden orders and auctions are left out: the twin has neither.`,
    tape.changes.length < CHANGES_ENOUGH && "The recording has few events, so both the twin and its scores are noisy.",
    !hasPattern && "The recording is too short for a daily pattern: the twin always behaves as these minutes did.",
    silentNs > 0 && `${secondsText(silentNs)} without events or without a whole book are left out.`,
    tape.changes.length >= CHANGES_MAX &&
      `Only the first ${secondsText(tape.endNs)} are used: a fit reads at most ${CHANGES_MAX.toLocaleString("en-US")} changes of the best levels.`,
  ].filter((note) => note !== false);
}

function secondsText(ns: Nanos): string {
  return formatDuration(Math.round(ns / NS_PER_SECOND) * NS_PER_SECOND);
}
