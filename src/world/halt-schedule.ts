import { writeHaltMarket } from "../model/phase.ts";
import { RECORD_WORDS } from "../model/record.ts";
import type { VenueActor } from "../venues/simulated/venue-actor.ts";
import { ruleOf } from "./scenario/rules-of.ts";
import type { Scenario } from "./scenario/schema.ts";

/** Schedules the scenario's market halts as commands of the venue's operator. */
export function scheduleMarketHalts(actor: VenueActor, scenario: Scenario, venue: number): void {
  const rules = scenario.venues[venue].instruments.map(
    (_, instrument) => ruleOf(scenario, { venue, instrument }, "marketHalt")?.spec,
  );
  // Instruments that are set by the same lines have one schedule.
  for (const spec of new Set(rules)) {
    if (spec === undefined) continue;
    for (const { at, halt = Infinity } of spec.schedule) {
      const command = new Int32Array(RECORD_WORDS);
      const doubles = new Float64Array(command.buffer);
      writeHaltMarket(command, doubles, 0, { untilNs: at + halt, reopeningNs: spec.reopening, venues: spec.venues });
      actor.schedule(at, command);
    }
  }
}
