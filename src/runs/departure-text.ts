import { changedRulesText, type Stamped } from "../core/edition.ts";
import { ExitCode, UserError } from "../core/errors.ts";
import type { Nanos } from "../core/units.ts";
import type { Departure } from "./replay-run.ts";
import { grouped } from "../core/grouped.ts";

/** Where the replay of an earlier edition's run first differs, why it may, and how far it holds. One line for each. */
export function departureText(departure: Departure, manifest: Stamped): string {
  const { sequence, timeNs, reason, provenEvents, provenNs } = departure;
  const difference =
    sequence === undefined
      ? `The replay cannot go beyond ${secondsText(timeNs)}: ${reason}`
      : `The replay first differs at entry ${sequence} of the journal (${secondsText(timeNs)}): ${reason}`;
  const proof =
    provenEvents === 0
      ? "No hash matches before that."
      : `The last matching hash is at ${secondsText(provenNs)}, after ${grouped(String(provenEvents))} events.`;
  return [difference.replace(/\.?$/, "."), proof, changedRulesText(manifest)].join("\n");
}

/** For a command that needs more of a run than today's rules repeat. @param what cannot be done */
export function departed(what: string, departure: Departure, manifest: Stamped): UserError {
  return new UserError(`${what}\n${departureText(departure, manifest)}`, { exitCode: ExitCode.inconclusive });
}

function secondsText(timeNs: Nanos): string {
  return `${(timeNs / 1e9).toFixed(3)} s`;
}
