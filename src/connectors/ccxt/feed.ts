import { readFeedText } from "../feeds/feed-text.ts";
import type { LiveSource } from "../feeds/live-source.ts";
import type { CcxtVenue } from "./ccxt-venue.ts";
import { BOOK_LOST, CcxtFeedLine } from "./feed-line.ts";
import { StatisticsSocket } from "./statistics-socket.ts";

/** The public books and trades of any exchange of ccxt, and the statistics of perpetuals where its dialect has them. */
export function ccxtFeed(venue: CcxtVenue): LiveSource {
  const { spec, kind, dialect } = venue.options;
  const name = spec.address ?? spec.exchange;
  const streams = kind === "swap" ? (dialect.statistics ?? []) : [];
  const statistics = streams.map((stream) => new StatisticsSocket(venue, stream));
  return {
    rules: {
      book: { goesOn: "one", restartsAt: BOOK_LOST },
      trades: { goesOn: dialect.tradeIds === undefined ? "unnumbered" : "first" },
      start: "asked",
      isUnordered: false,
      countsFrames: false,
    },
    providers: [{ stream: name, snapshots: name }],
    createLines: (providers) => providers.map((options) => new CcxtFeedLine(venue, statistics, options)),
    read: readFeedText,
    explain: (text) => {
      const tick = /"tick":"([\d.]+)"/.exec(text)?.[1];
      return tick === undefined ? "" : `the prices do not fit the scenario's tick: the exchange's is ${tick}`;
    },
  };
}
