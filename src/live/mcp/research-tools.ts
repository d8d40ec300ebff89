import { z } from "zod";
import type { ClientCall, ClientOffer } from "../../agents/ai/client-loop.ts";
import { issuesText, jsonSchemaOf } from "../../agents/ai/closed-schema.ts";
import type { Facts } from "../../agents/decision-event.ts";
import { briefOf, feedbackOf, progressOf } from "../../lab/research/brief.ts";
import { chooseCandidate } from "../../lab/research/candidate.ts";
import { READ_IT, writeResearch } from "../../lab/research/research-report.ts";
import { PROPOSAL, type Verdict } from "../../lab/research/search-files.ts";
import type { Search } from "../../lab/research/search.ts";
import { headlineOf, hindsightText } from "../../lab/research/verdict.ts";

export const CLIENT_CAUTIONS: readonly string[] = [
  "An MCP client did this research. It could have read the hold-out by itself, or run trials that were not counted.",
  "The hold-out may be in the training data of the client's model, which may remember the period: confirm any edge on paper.",
];

const CONCLUSION = z.strictObject({
  trial: z.int().nullish().describe("The number of the trial to test; by default the one with the highest edge"),
});
const NOTHING = jsonSchemaOf(z.strictObject({}));

export const RESEARCH_OFFER: ClientOffer = {
  instructions:
    "Research a trading idea: call get_brief, then run_trial for each hypothesis, then conclude. Do not read the data files or backtest them in another way: that would void the result.",
  tools: [
    {
      name: "get_brief",
      description: "The idea, the rules, the API and the trials so far.",
      schema: NOTHING,
      acts: false,
    },
    {
      name: "run_trial",
      description:
        "Backtests a strategy on the data before the hold-out. Once it has seen a bar, it counts even if it fails.",
      schema: jsonSchemaOf(PROPOSAL),
      acts: true,
    },
    {
      name: "conclude",
      description:
        "Gives the verdict. If the candidate is good enough, this uses up the hold-out and ends the search. It may take minutes: after a timeout, call it again.",
      schema: jsonSchemaOf(CONCLUSION),
      acts: true,
    },
  ],
};

/** The steps of a search as tools. Calls take turns, so that parallel ones cannot exceed the number of trials. */
export class ResearchTools {
  /** Settles when all calls so far have ended. */
  idle: Promise<unknown> = Promise.resolve();
  readonly #search: Search;
  readonly #cautions: readonly string[];

  constructor(search: Search, cautions = CLIENT_CAUTIONS) {
    this.#cautions = cautions;
    this.#search = search;
  }

  call(call: ClientCall): Promise<Facts> {
    const result = this.idle.then(() => this.#answer(call));
    this.idle = result.catch(() => undefined);
    return result;
  }

  async #answer({ name, input }: ClientCall): Promise<Facts> {
    const search = this.#search;
    if (name === "get_brief") return { status: "ok", brief: briefOf(search), progress: progressOf(search) };
    if (name === "conclude") return this.#conclude(input);
    if (name !== "run_trial") return { status: "invalid", message: "expected get_brief, run_trial or conclude" };
    if (search.trialsLeft === 0) return { status: "denied", message: "no trials are left: call conclude" };
    const { data, error } = PROPOSAL.safeParse(input);
    if (data === undefined) return { status: "invalid", message: issuesText(error) };
    const trial = await search.runTrial(data);
    return { status: "ok", result: feedbackOf(trial, search), trialsLeft: search.trialsLeft };
  }

  async #conclude(input: unknown): Promise<Facts> {
    const search = this.#search;
    const { data, error } = CONCLUSION.safeParse(input);
    if (data === undefined) return { status: "invalid", message: issuesText(error) };
    const obstacle = typeof data.trial === "number" ? chooseCandidate(search, data.trial) : undefined;
    if (obstacle !== undefined) return { status: "denied", message: obstacle };

    const verdict = await search.conclude();
    const { report, strategy } = writeResearch(search, this.#cautions);
    return {
      status: "ok",
      isFound: verdict.isFound,
      verdict: search.state.opened === undefined ? verdict.sentence : withoutFigures(verdict),
      report,
      strategy: strategy ?? null,
      tellTheUser: strategy === undefined ? this.#cautions : [...this.#cautions, READ_IT],
    };
  }
}

/** The hold-out's figures and errors are for the person. */
function withoutFigures(verdict: Verdict): string {
  const outcome = verdict.isFound ? "passed" : "did not pass";
  const test = verdict.luck === undefined ? "on the hold-out" : "the luck test on the hold-out";
  return `${headlineOf(verdict)}: the candidate ${outcome} ${test}. The search has ended; the report tells the user why.${hindsightText(verdict.dependsOn)}`;
}
