import { issuesText } from "../../agents/ai/closed-schema.ts";
import { historyStamp } from "../../agents/ai/history.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { loadData } from "../../backtest/inputs/backtest-data.ts";
import { dayOf } from "../../lab/research/hold-out.ts";
import { modelChoice } from "../../lab/research/model-choice.ts";
import { expectedCostText, modelTrial, usdText } from "../../lab/research/model-researcher.ts";
import type { ModelResearcher } from "../../lab/research/model-researcher.ts";
import { READ_IT, writeResearch } from "../../lab/research/research-report.ts";
import { Search } from "../../lab/research/search.ts";
import { standInProposal } from "../../lab/research/stand-in.ts";
import { TrialRunner } from "../../lab/research/trial-runner.ts";
import { outcomeText } from "../../lab/research/verdict.ts";
import { CLIENT_CAUTIONS, RESEARCH_OFFER, ResearchTools } from "../../live/mcp/research-tools.ts";
import { aiTraderParameters } from "../../world/scenario/ai-trader-schema.ts";
import { carriedPlan } from "./carried-plan.ts";
import { stepToRealData } from "./step-by-verdict.ts";
import { stepToDesk } from "./desk-step.ts";
import { ProgressBar } from "../shell/progress.ts";
import { createTerminal } from "../shell/terminal.ts";
import { pairs, requestOfFlags } from "./backtest-options.ts";
import type { BacktestFlags } from "./backtest-options.ts";
import { makingText, ownNotes } from "../../backtest/inputs/extra-data.ts";
import { isVendorColumn } from "../../data/own/further-table.ts";
import { madeUpOf } from "../../data/samples/made-up.ts";

export interface ResearchOptions extends BacktestFlags {
  readonly trials: number;
  readonly model?: string;
  readonly modelOption: readonly string[];
  readonly budget: number;
  readonly holdOut?: number;
  readonly luck: number;
  readonly openHoldOut?: boolean;
  readonly trialTimeout?: number;
  readonly check: boolean;
  readonly dryRun?: boolean;
  readonly mcp?: boolean;
  readonly runs: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

const IDEA_CHARS_MAX = 4_000;
const STAND_IN_CAUTION =
  "No model was used: a scripted stand-in tries five templates, and does not read the idea. Choose a model with --model, or use --mcp.";

/** `tradeswarm research <idea>`. @returns the exit code, which is 0 for "nothing found" too */
export async function researchCommand(idea: string, options: ResearchOptions): Promise<number> {
  if (idea.trim() === "" || idea.length > IDEA_CHARS_MAX)
    throw new UserError(`expected an idea of 1 to ${IDEA_CHARS_MAX} characters, found ${idea.trim().length}`);
  const terminal = createTerminal(options);
  const paid = researcherOf(options);
  const { sources, settings } = await requestOfFlags("", options);
  const data = await loadData(sources);
  const progress = new ProgressBar({ isQuiet: terminal.isQuiet });
  await using runner = new TrialRunner(options.trialTimeout ?? 300_000);
  using search = new Search({
    idea,
    researcher: paid?.model.name ?? (options.mcp === true ? "MCP client" : "stand-in"),
    data,
    settings,
    trialsMax: options.trials,
    holdOutShare: options.holdOut ?? 1 / 3,
    isChecked: options.check,
    runs: options.runs,
    runner,
    keepsSealed: paid === undefined && options.mcp !== true && options.openHoldOut !== true,
    luckHistories: options.luck,
    onLuckProgress(done, histories) {
      progress.update(done / histories, `luck test: ${done} of ${histories} copies of the hold-out`);
      if (done === histories) progress.clear();
    },
  });
  const { state } = search;
  const own = search.columns.names.filter((name) => !isVendorColumn(name));
  const cautions = [
    ...(options.mcp === true ? CLIENT_CAUTIONS : cautionsOf(search, paid)),
    ...(own.length === 0 ? [] : [makingText(own)]),
  ];
  for (const { severity, sentence } of data.dataFindings) if (severity !== "note") terminal.log(`warning: ${sentence}`);
  for (const warning of search.columns.warnings) terminal.log(`warning: ${warning}`);
  for (const note of ownNotes(data.dataFindings)) terminal.log(note);
  const shortage = state.verdict === undefined ? search.shortageFor() : undefined;
  if (shortage !== undefined) terminal.log(`warning: this search cannot tell, because ${shortage}.`);
  const plan = `The hold-out begins on ${dayOf(state.cutMs)}. ${paid ? expectedCostText(search, paid) : `The ${search.plan.researcher} needs no key.`}`;
  if (options.dryRun === true) {
    terminal.out([plan, ...cautions].join("\n"));
    return ExitCode.ok;
  }
  terminal.log(plan);
  if (state.trials.length > 0) terminal.log(`Resuming ${search.folder} after trial ${state.trials.length}.`);
  await search.start();
  try {
    if (options.mcp === true) return await serve(search, cautions);
    while (search.trialsLeft > 0) {
      const trial = await (paid ? modelTrial(search, paid) : search.runTrial(standInProposal(search)));
      const lines = [`${trial.number}/${trial.number + search.trialsLeft}  ${trial.hypothesis}`, outcomeText(trial)];
      terminal.log(lines.map((line) => printable(line)).join("\n      "));
    }
    const choice = paid && (await modelChoice(search, paid));
    if (choice !== undefined) terminal.log(printable(choice));
    await search.conclude();
  } catch (error) {
    terminal.log(`Report so far: ${writeResearch(search, cautions).report}`);
    throw error;
  }
  printResult(search, cautions, options);
  if (state.trials.some(({ figures }) => figures !== undefined)) return ExitCode.ok;
  throw new UserError(`every trial failed, the last with: ${printable(state.trials.at(-1)?.error ?? "")}`, {
    exitCode: ExitCode.failed,
  });
}

function researcherOf({ model: name, modelOption, budget }: ResearchOptions): ModelResearcher | undefined {
  if (name === undefined && modelOption.length > 0) throw new UserError("--model-option: expected --model too");
  if (name === undefined) return undefined;
  const fields = { outputTokensMax: 8_192, ...pairs("--model-option", modelOption), name };
  const { data: model, error } = aiTraderParameters.shape.model.safeParse(fields);
  if (model === undefined) throw new UserError(`--model-option: ${issuesText(error)}`);
  return model.provider === "standIn" ? undefined : { model, budgetUsd: budget };
}

function cautionsOf({ state }: Search, paid: ModelResearcher | undefined): string[] {
  if (paid === undefined) return [STAND_IN_CAUTION];
  const history = { startsAt: dayOf(state.cutMs), speed: 1, disguise: undefined };
  const { isContaminated, knowledgeEnds } = historyStamp(paid.model, history);
  const caution = `The hold-out may be in the training data of ${paid.model.name}, whose knowledge ends in ${knowledgeEnds ?? "an unknown month"}: confirm any edge on paper.`;
  return isContaminated ? [caution] : [];
}

function printResult(search: Search, cautions: readonly string[], options: ResearchOptions): void {
  const terminal = createTerminal(options);
  const { state, counted, plan, training } = search;
  const files = writeResearch(search, cautions);
  const madeUp = madeUpOf(plan.data);
  if (options.json === true) return terminal.outJson({ madeUp, ...state, counted, cautions, ...files });
  if (madeUp !== undefined) terminal.out(madeUp);
  const cost = state.spentMicroUsd > 0 ? [`The model cost ${usdText(state.spentMicroUsd)}.`] : [];
  terminal.out([printable(state.verdict?.sentence ?? ""), ...cautions, ...cost, `Report: ${files.report}`].join("\n"));
  if (files.strategy === undefined) return;
  if (madeUp !== undefined) return terminal.out(`${READ_IT}\n${stepToRealData(plan.data)}`);
  const { settings } = plan;
  const isContract =
    state.verdict?.holdOut?.hasShorts === true || settings.leverage > 1 || options.funding !== undefined;
  const next = stepToDesk([files.strategy], {
    markets: training.map(({ symbol }) => ({ symbol, isContract })),
    settings,
    // The researcher's model is no adviser's.
    plan: { ...carriedPlan(options), model: undefined, modelOption: undefined },
    areCoins: true,
    barMs: search.barMs,
    listsSymbols: "none",
  });
  terminal.out(next === undefined ? READ_IT : `${READ_IT}\n${next}`);
}

/** Until the client hangs up. */
async function serve(search: Search, cautions: readonly string[]): Promise<number> {
  const { serveStdio } = await import("@modelcontextprotocol/server/stdio");
  const { mcpServer } = await import("../../live/mcp/mcp-server.ts");
  const tools = new ResearchTools(search, cautions);
  const connection = serveStdio(() => mcpServer(RESEARCH_OFFER, tools));
  // The transport pauses stdin when it gives up, as at an oversized message.
  await new Promise((resolve) => {
    for (const event of ["end", "close", "pause"]) process.stdin.once(event, resolve);
  });
  await tools.idle;
  await connection.close();
  writeResearch(search, cautions);
  return ExitCode.ok;
}
