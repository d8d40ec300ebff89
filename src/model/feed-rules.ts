/** How a numbered message identifies its predecessor. */
export type GoesOn =
  /** It has the first change that it covers, and every change has a number: the predecessor ends one below. */
  | "first"
  /** It has the number of the message before it; numbers may jump. */
  | "previous"
  /** Each message is one number. */
  | "one"
  /** It has no numbers. */
  | "unnumbered";

/** How the messages of one stream are numbered. */
export interface SequenceRule {
  readonly goesOn: GoesOn;
  /**
   * A message may cover no change, or have a lower number than the predecessor that it names, and still be in
   * sequence.
   */
  readonly mayStay?: boolean;
  /** With this number the venue has restarted its count, and sends the whole book. */
  readonly restartsAt?: number;
}

/** How a venue numbers its market data, and how a book recovers from a gap. */
export interface FeedRules {
  /** Changes of the book, by levels or by orders. */
  readonly book: SequenceRule;
  readonly trades: SequenceRule;
  /**
   * Source of the whole book: `asked`: a separate request, while changes are buffered; `subscribed`: the start of
   * each subscription.
   */
  readonly start: "asked" | "subscribed";
  /** Whether a snapshot may arrive after newer changes; it is then older than the book, and ignored. */
  readonly isUnordered: boolean;
  /** Whether all messages of a connection share one count, which reveals a loss in any of its streams. */
  readonly countsFrames: boolean;
  /** The format of a book's checksum. */
  readonly checksum?: "okx" | "kraken";
}

/** The sequence rules of each venue, from its documentation. */
export const FEED_RULES = {
  /** firstSequence … lastSequence (market-data.ts); trades by their ids. */
  simulated: {
    book: { goesOn: "first", mayStay: true },
    trades: { goesOn: "one" },
    start: "subscribed",
    isUnordered: true,
    countsFrames: false,
  },
  /** U … u; the REST snapshot's lastUpdateId. */
  binanceSpot: {
    book: { goesOn: "first" },
    trades: { goesOn: "one" },
    start: "asked",
    isUnordered: true,
    countsFrames: false,
  },
  /** USD-M and COIN-M: ids jump, and `pu` is the last one of the previous event. */
  binanceFutures: {
    book: { goesOn: "previous" },
    trades: { goesOn: "one" },
    start: "asked",
    isUnordered: true,
    countsFrames: false,
  },
  /** `u` goes up by one; u = 1 after a restart of the service, with the whole book. Trades have a UUID. */
  bybit: {
    book: { goesOn: "one", restartsAt: 1 },
    trades: { goesOn: "unnumbered" },
    start: "subscribed",
    isUnordered: false,
    countsFrames: false,
  },
  /**
   * prevSeqId and seqId, which stay the same in a quiet minute and fall after maintenance. Trades come from the
   * channel `trades-all`: `trades` aggregates several ids, so a gap would not be visible.
   */
  okx: {
    book: { goesOn: "previous", mayStay: true },
    trades: { goesOn: "one" },
    start: "subscribed",
    isUnordered: false,
    countsFrames: false,
    checksum: "okx",
  },
  /** sequence_num counts the messages of the connection, trade_id a product's trades. */
  coinbase: {
    book: { goesOn: "unnumbered" },
    trades: { goesOn: "one" },
    start: "subscribed",
    isUnordered: false,
    countsFrames: true,
  },
  /** WebSocket v2: book changes have a checksum and no numbers; trade_id counts a book's trades. */
  kraken: {
    book: { goesOn: "unnumbered" },
    trades: { goesOn: "one" },
    start: "subscribed",
    isUnordered: false,
    countsFrames: false,
    checksum: "kraken",
  },
  /** prev_change_id and change_id; trade_seq counts an instrument's trades. */
  deribit: {
    book: { goesOn: "previous" },
    trades: { goesOn: "one" },
    start: "subscribed",
    isUnordered: false,
    countsFrames: false,
  },
} as const satisfies Record<string, FeedRules>;

/** Sequence numbers of a message; those that the venue does not send are ignored. */
export interface SequenceNumbers {
  /** The first change that it covers. */
  readonly firstSequence: number;
  /** The last change covered by the message before it, according to this message. */
  readonly previousSequence: number;
  /** The last change that it covers. */
  readonly sequence: number;
}

/** The number that a message continues from; -Infinity if it is always in sequence. */
export function goesOnFrom({ goesOn }: SequenceRule, numbers: SequenceNumbers): number {
  switch (goesOn) {
    case "first":
      return numbers.firstSequence - 1;
    case "previous":
      return numbers.previousSequence;
    case "one":
      return numbers.sequence - 1;
    case "unnumbered":
      return -Infinity;
  }
}

/**
 * Classifies a message: in sequence, already seen, or ahead, with something missing in between. A message that
 * overlaps the known changes and ends after them is in sequence, because its levels are absolute.
 *
 * @param from the number that the message continues from. @param to its last number. @param last the last known
 * number.
 */
export function stepOf(rule: SequenceRule, from: number, to: number, last: number): "follows" | "seen" | "ahead" {
  if (rule.goesOn === "unnumbered") return "follows";
  if (to <= last) return from === last && rule.mayStay === true ? "follows" : "seen";
  return from > last ? "ahead" : "follows";
}
