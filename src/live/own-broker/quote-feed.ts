// A user's broker has no stream, so its quotes are polled, and each one is a whole book of one level.
import type { FeedLine, FeedLineOptions, LiveSource } from "../../connectors/feeds/live-source.ts";
import { FINEST_DECIMALS, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import type { DecimalGrid } from "../../core/decimal.ts";
import { errorMessage } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import type { PriceLevel } from "../../desk/model/market-event.ts";
import { type Quote, quoteAnswer } from "./answers.ts";
import type { BrokerFile } from "./broker-file.ts";
import type { BrokerListing } from "./broker-listing.ts";

/** The size of a price that comes without one. */
const AMPLE_LOTS = 1e9;

/** A closed market has no quote. */
interface Polled {
  readonly sequence: number;
  readonly quote?: Quote | null | undefined;
}

export function quoteFeed(file: BrokerFile, listing: BrokerListing): LiveSource {
  const readQuote = async (symbol: string): Promise<Polled["quote"]> =>
    (await listing.isWithinHours(symbol)) ? await file.ask("quote", [symbol], quoteAnswer) : undefined;
  return {
    rules: {
      book: { goesOn: "one" },
      trades: { goesOn: "unnumbered" },
      start: "subscribed",
      isUnordered: false,
      countsFrames: false,
    },
    providers: [{ stream: file.name, snapshots: file.name }],
    createLines: (providers) => providers.map((options) => pollingLine(options, readQuote, file.pollMs)),
    read: messagesOf,
  };
}

function pollingLine(
  { symbol, onUp, onDown, onText, log }: FeedLineOptions,
  readQuote: (symbol: string) => Promise<Polled["quote"]>,
  pollMs: number,
): FeedLine {
  let sequence = 0;
  /** Counts the openings and closings, so that an answer to an earlier opening is dropped. */
  let turn = 0;
  let timer: NodeJS.Timeout | undefined;
  let lastFailure = "";

  const close = (): void => {
    turn++;
    clearTimeout(timer);
  };
  const poll = async (own: number, isFirst: boolean): Promise<void> => {
    const [answer] = await Promise.allSettled([readQuote(symbol)]);
    if (own !== turn) return;
    if (answer.status === "rejected") {
      const failure = printable(errorMessage(answer.reason));
      if (failure !== lastFailure) log(failure);
      lastFailure = failure;
      if (!isFirst) return onDown();
      // The desk would wait longer after each failure, and stops are blind until the quotes are back.
      timer = setTimeout(() => void poll(own, true), pollMs);
      return;
    }
    lastFailure = "";
    timer = setTimeout(() => void poll(own, false), pollMs);
    if (isFirst) onUp();
    onText(JSON.stringify({ sequence: ++sequence, quote: answer.value } satisfies Polled));
  };
  return {
    open: () => {
      close();
      void poll(turn, true);
    },
    close,
    end: close,
    tick: () => undefined,
    // The next poll brings one.
    requestSnapshot: () => Promise.resolve(),
  };
}

function messagesOf(
  ...[text, { market, tick, lot }, { receiveNs }]: Parameters<LiveSource["read"]>
): readonly FeedMessage[] {
  const { sequence, quote } = JSON.parse(text) as Polled;
  const times = { market, eventNs: receiveNs, receiveNs };
  const head = { ...times, sequence, firstSequence: sequence, previousSequence: 0, checksum: undefined };
  // A desk outlives this feed and its numbers, so a status goes by its time.
  const status = { ...head, kind: "status", sequence: 0 } as const;
  if (quote === undefined || quote === null) return [{ ...status, status: "closed" }];

  // A price between two ticks moves outwards, so that an order at it trades. A book needs a spread of a tick.
  const askTicks = stepsIn(quote.ask, tick, "up");
  const bidTicks = Math.min(stepsIn(quote.bid, tick, "down"), askTicks === 0 ? Infinity : askTicks - 1);
  const levelsOf = (priceTicks: number, qty: Quote["bidQty"]): PriceLevel[] => {
    const lots = Math.min(AMPLE_LOTS, stepsIn(qty ?? "0", lot, "up")) || AMPLE_LOTS;
    return priceTicks === 0 ? [] : [{ priceTicks, lots }];
  };
  return [
    { ...status, status: "trading" },
    { ...head, kind: "bookSnapshot", bids: levelsOf(bidTicks, quote.bidQty), asks: levelsOf(askTicks, quote.askQty) },
  ];
}

function stepsIn(amount: string, grid: DecimalGrid, rounding: "up" | "down"): number {
  const step = nearestUnits(FINEST_DECIMALS, grid.text);
  return Number((nearestUnits(FINEST_DECIMALS, amount) + (rounding === "up" ? step - 1n : 0n)) / step);
}
