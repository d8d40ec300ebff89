import { type AtVenues, withPairsJoined } from "./hedged-trades.ts";
import type { RoundTrip, TrackRecord } from "./track-record.ts";

/** A run's trades as `trades.json` and the dashboard have them: the closed ones, then the open ones. A hedged pair is one. */
export function wholeTradesOf(record: TrackRecord & AtVenues): readonly RoundTrip[] {
  const { trades, openTrades } = withPairsJoined(record);
  return withMembers(trades.concat(openTrades), membersByAgent(record.members));
}

export function membersByAgent(
  members: readonly { readonly name: string; readonly agents: readonly string[] }[] = [],
): ReadonlyMap<string, string> {
  return new Map(members.flatMap(({ name, agents }) => agents.map((agent) => [agent, name] as const)));
}

export function withMembers(trades: readonly RoundTrip[], byAgent: ReadonlyMap<string, string>): readonly RoundTrip[] {
  return byAgent.size === 0 ? trades : trades.map((trade) => ({ ...trade, member: byAgent.get(trade.agent) }));
}

/** Its trade in each market. */
export function legsOf(trade: RoundTrip): readonly RoundTrip[] {
  return trade.legs ?? [trade];
}
