import { assert } from "../core/assert.ts";
import { decimalGrid } from "../core/decimal.ts";
import type { Ledger } from "../market/ledger.ts";
import type { Listed } from "../model/listing.ts";
import { TradeWord } from "../model/report.ts";
import type { DatasetHeader } from "../store/columnar/dataset-header.ts";
import type { RecordingChunk } from "../store/columnar/recording-chunk.ts";
import { LiveFlow } from "../venues/paper/live-flow.ts";
import { gridRatio } from "../venues/simulated/grid-ratio.ts";
import { RecordedFlow } from "../venues/simulated/recorded-flow.ts";
import type { VenueActor } from "../venues/simulated/venue-actor.ts";
import type { TwinFlowOptions } from "../venues/twin/twin-flow.ts";
import { TwinFlow } from "../venues/twin/twin-flow.ts";
import { RECORDED_CREDIT_UNITS } from "./scenario/amounts.ts";
import type { DrivenSection } from "./scenario/driven-sections.ts";

/** Recorded order flow, and the grids that it is counted in. */
export interface DrivingRecording {
  /** Rows that were read from a file come with its header. */
  readonly rows: RecordingChunk & { readonly header?: DatasetHeader };
  readonly tick: string;
  readonly lot: string;
  readonly symbol?: string;
  /** What the run's summary should say about it. */
  readonly notes?: readonly string[];
}

/** A book that a market elsewhere drives. */
export interface DrivenBook {
  readonly actor: VenueActor;
  readonly listed: Listed;
  readonly ledger: Ledger;
}

/** A book that a recording or a twin drives in this run. */
export interface Driven extends DrivenSection {
  /** Its place among the world's markets. */
  readonly market: number;
  readonly accounts: { readonly maker: number; readonly taker: number };
}

/** Lets a recording drive a book. */
export function driveByRecording(book: DrivenBook, { rows, tick, lot }: DrivingRecording, speed: number): RecordedFlow {
  const { instrument, index } = book.listed;
  const ticksPerTick = gridRatio(decimalGrid(tick), instrument.tick);
  const lotsPerLot = gridRatio(decimalGrid(lot), instrument.lot);
  assert(ticksPerTick !== undefined && lotsPerLot !== undefined, "a recording's grids are checked when it is loaded");
  const flow = new RecordedFlow({ rows, instrument: index, ...openAccounts(book), ticksPerTick, lotsPerLot, speed });
  book.actor.drive(index, flow);
  return flow;
}

/** Lets a live feed drive a book, which is empty until the feed comes in from outside. Live books share one credit. */
export function driveLive(book: DrivenBook, books: number): LiveFlow {
  const { index } = book.listed;
  const flow = new LiveFlow({ instrument: index, ...openAccounts(book, Math.floor(RECORDED_CREDIT_UNITS / books)) });
  book.actor.drive(index, flow);
  return flow;
}

/** Lets a model of a market drive a book. */
export function driveByTwin(book: DrivenBook, options: Pick<TwinFlowOptions, "model" | "stress" | "seed">): TwinFlow {
  const { actor, listed, ledger } = book;
  const accounts = openAccounts(book);
  const flow = new TwinFlow({ ...options, accounts, book: actor.venue.books[listed.index] });
  // A twin has no end, so what its takers owe its makers, or the reverse, would outgrow any credit.
  const lend = (from: number, to: number, asset: number): void => {
    const excess = ledger.free(from, asset) - ledger.free(to, asset);
    if (excess > RECORDED_CREDIT_UNITS / 2) ledger.transfer(from, to, asset, Math.floor(excess / 2));
  };
  const assets = [listed.baseAsset, listed.quoteAsset];
  actor.drive(listed.index, flow);
  actor.listeners.add({
    trade: (words, _doubles, at) => {
      if (words[at + TradeWord.instrument] !== listed.index) return;
      flow.onTrade(words, at);
      for (const asset of assets) {
        lend(accounts.maker, accounts.taker, asset);
        lend(accounts.taker, accounts.maker, asset);
      }
    },
  });
  return flow;
}

/** The market elsewhere has an account for the orders that rest, and one for those that take. */
function openAccounts(
  { ledger, listed }: DrivenBook,
  creditUnits = RECORDED_CREDIT_UNITS,
): { readonly maker: number; readonly taker: number } {
  const open = (): number => {
    const account = ledger.openAccount();
    ledger.grantCredit(account, listed.quoteAsset, creditUnits);
    ledger.grantCredit(account, listed.baseAsset, creditUnits);
    return account;
  };
  return { maker: open(), taker: open() };
}
