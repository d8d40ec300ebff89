import { MINUTE_MS, WEEK_MS } from "../../core/bar-interval.ts";

/** From each Unix time on, local time less UTC. Both are in milliseconds. */
export type ZoneOffsets = readonly (readonly [fromMs: number, offsetMs: number])[];

/** The start of 2070, from which the last offset stays. */
const END_MS = 3_155_760_000_000;

/**
 * Asks this machine for a zone's rules while a scenario is read. The scenario keeps them, so that its runs and replays
 * are the same on a machine with other rules.
 * @returns undefined if the zone is unknown
 */
export function zoneOffsets(timeZone: string): ZoneOffsets | undefined {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  } catch {
    return undefined;
  }
  const offsetAt = (timeMs: number): number => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(timeMs)) ?? [];
    return (sign === "-" ? -MINUTE_MS : MINUTE_MS) * (Number(hours) * 60 + Number(minutes));
  };
  const offsets: [number, number][] = [[0, offsetAt(0)]];
  for (let timeMs = WEEK_MS; timeMs < END_MS; timeMs += WEEK_MS) {
    const offsetMs = offsetAt(timeMs);
    if (offsetMs === offsets[offsets.length - 1][1]) continue;
    let fromMs = timeMs;
    for (let stepMs = 8_192 * MINUTE_MS; stepMs >= MINUTE_MS; stepMs /= 2)
      if (offsetAt(fromMs - stepMs) === offsetMs) fromMs -= stepMs;
    offsets.push([fromMs, offsetMs]);
  }
  return offsets;
}

/** Local time less UTC at an instant. The first offset holds before 1970 too. */
export function offsetIn(offsets: ZoneOffsets, timeMs: number): number {
  let low = 0;
  let high = offsets.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >> 1;
    if (offsets[middle][0] <= timeMs) low = middle;
    else high = middle - 1;
  }
  return offsets[low][1];
}
