import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { openDataset } from "../../store/columnar/recording-reader.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

/** Sets `recorded.startsAt` from the data, for AI traders and results. The manifest keeps it for replays and reports. */
export function withRecordingDate(scenario: Scenario, dataPath: string | undefined): Scenario {
  const { recorded, desks, agents } = scenario;
  if (recorded === undefined || dataPath === undefined || desks.length + agents.length === 0) return scenario;
  const reader = openDataset(dataPath);
  try {
    const unixNs = BigInt(reader.header.startUnixNs) + BigInt(reader.nextChunk()?.receiveTime[0] ?? 0);
    const startsAt = new Date(Number(unixNs / BigInt(NS_PER_MILLISECOND))).toISOString();
    return { ...scenario, recorded: { ...recorded, startsAt } };
  } finally {
    reader.close();
  }
}
