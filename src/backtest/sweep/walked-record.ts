// What a walk-forward reads of a run. A sweep keeps it of each variant, so that the chosen ones need not run again.
import { deserialize, serialize } from "node:v8";
import type { TrackRecord } from "../../results/performance/track-record.ts";

type Named = "name" | "mode" | "instrument" | "currency" | "calendar";
type Traded = "timeMs" | "agent" | "instrument" | "side" | "price" | "qty" | "splitFactor" | "pointValue";

export interface WalkedRecord extends Pick<TrackRecord, Named | "startingCash" | "cashRate" | "costs" | "daily"> {
  readonly fills: readonly Pick<TrackRecord["fills"][number], Traded>[];
  readonly limitsBroken?: TrackRecord["limitsBroken"];
  /** Set for a swarm. */
  readonly members?: readonly { readonly name: string }[] | undefined;
}

export function packWalked(record: TrackRecord): Uint8Array {
  const { name, mode, instrument, currency, calendar, startingCash, cashRate, costs, daily, limitsBroken = 0 } = record;
  const members = record.members?.map((member) => ({ name: member.name }));
  const fills = record.fills.map((fill) => {
    const { timeMs, agent, side, price, qty, splitFactor, pointValue } = fill;
    return { timeMs, agent, instrument: fill.instrument, side, price, qty, splitFactor, pointValue };
  });
  return serialize({
    name,
    mode,
    instrument,
    currency,
    calendar,
    startingCash,
    cashRate,
    costs,
    daily,
    limitsBroken,
    members,
    fills,
  });
}

export function unpackWalked(packed: Uint8Array): WalkedRecord {
  return deserialize(packed) as WalkedRecord;
}
