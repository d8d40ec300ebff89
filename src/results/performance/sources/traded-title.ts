import type { TrackRecord } from "../track-record.ts";

/** The instruments that fit into a title. */
const NAMED_MAX = 3;

/** Names what was traded, unless that is the benchmark alone. */
export function tradedTitle(symbols: ReadonlySet<string>, benchmark: string): Pick<TrackRecord, "market"> {
  if ([...symbols].every((symbol) => symbol === benchmark)) return {};
  return { market: symbols.size > NAMED_MAX ? `${symbols.size} instruments` : [...symbols].join(", ") };
}
