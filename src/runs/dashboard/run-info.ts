import { NS_PER_SECOND } from "../../core/units.ts";
import { obstacleToChange } from "../../world/change.ts";
import { instrumentsOf } from "../../world/markets.ts";
import { populationKind } from "../../world/population-kinds.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { Group } from "../../world/world.ts";
import { formatDuration } from "../../core/duration.ts";
import type { z } from "zod";
import { ROWS_MAX } from "./reduce.ts";
import type { RunInfo } from "./state.ts";

const BAR_SECONDS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 900, 3_600];
const BARS_PER_MARKET = 800;

export function runInfo(scenario: Scenario, groups: readonly Group[], barsMax: number = BARS_PER_MARKET): RunInfo {
  const { name, seed, start, duration, venues, desks, recorded } = scenario;
  const markets = instrumentsOf(scenario).flatMap((instruments, venue) =>
    instruments.map(({ symbol, quote, tick, lot, multiplier }) => ({
      venue: venues[venue].name,
      symbol,
      quote,
      tick: tick.text,
      lot: lot.text,
      ...(multiplier !== undefined && { multiplier }),
    })),
  );
  // Bars are wide enough for the whole run to fit into their table.
  const secondsMin = duration / NS_PER_SECOND / Math.min(barsMax, ROWS_MAX.bars / markets.length);
  return {
    name,
    mode: desks.some(({ remote }) => remote) ? "PAPER" : recorded === undefined ? "SIM" : "BACKTEST",
    seed,
    agents: groupsOf(scenario).reduce((sum, { spec }) => sum + spec.count, 0),
    startNs: start,
    durationNs: duration,
    barNs: (BAR_SECONDS.find((seconds) => seconds >= secondsMin) ?? Math.ceil(secondsMin)) * NS_PER_SECOND,
    markets,
    parameters: Object.fromEntries(groups.flatMap(changeableParameters)),
  };
}

/** Only numbers and switches, since a text may hold a secret. */
function changeableParameters(group: Group): [path: string, value: string][] {
  const kind = populationKind(group.kind);
  const fields: Readonly<Record<string, z.ZodType | undefined>> = kind?.parameters.shape ?? {};
  return Object.entries(group.parameters)
    .filter(
      ([name, value]) => ["number", "boolean"].includes(typeof value) && obstacleToChange(group, name) === undefined,
    )
    .map(([name, value]) => {
      const duration = Number.isSafeInteger(value) && Number(value) >= 0 ? formatDuration(Number(value)) : "";
      return [`${group.name}.${name}`, fields[name]?.safeParse(duration).success === true ? duration : String(value)];
    });
}
