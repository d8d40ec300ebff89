import { z } from "zod";
import { ExitCode, UserError } from "../../core/errors.ts";
import { abridged, feedbackOf } from "./brief.ts";
import { chooseCandidate, eligibleTrials } from "./candidate.ts";
import { askModel, type ModelResearcher } from "./model-researcher.ts";
import type { Search } from "./search.ts";

const OFFERED_MAX = 10;
const CHOICE = z.strictObject({ trial: z.int().describe("The number of the trial to test on the sealed data") });

/**
 * Lets the model choose, if several trials have earned the hold-out.
 * @returns a sentence on what came of it
 * @throws {UserError} if the model is down
 */
export async function modelChoice(search: Search, researcher: ModelResearcher): Promise<string | undefined> {
  const { chosen, opened, verdict } = search.state;
  if ((chosen ?? opened ?? verdict) !== undefined) return undefined;
  const offered = eligibleTrials(search).slice(0, OFFERED_MAX);
  if (offered.length < 2) return undefined;

  const text = [
    "No trials are left. These have earned the test on the sealed data, and only one gets it.",
    ...offered.map((trial) => `${abridged(trial.hypothesis)}\n${feedbackOf(trial, search)}`),
    "Choose the one that is most likely to hold, as JSON with its number in trial.",
  ].join("\n\n");
  const reading = await askModel(search, researcher, { text, schema: CHOICE, needs: "trial" }).catch(lackOfBudget);
  const problem = "answer" in reading ? chooseCandidate(search, reading.answer.trial) : reading.problem;
  if (problem === undefined) return `The model chose trial ${search.state.chosen}.`;
  search.save();
  return `The highest edge is the candidate, since the model made no usable choice: ${problem}`;
}

/** A search must be able to conclude with a spent budget. */
function lackOfBudget(error: unknown): { readonly problem: string } {
  if (error instanceof UserError && error.exitCode === ExitCode.inconclusive) return { problem: "the budget is spent" };
  throw error;
}
