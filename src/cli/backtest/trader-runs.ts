import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { ModelAnswer, ModelRequest } from "../../agents/ai/model-protocol.ts";
import { UserError } from "../../core/errors.ts";
import { checkCostConfirmed, connectedPeerOf } from "../../backtest/model-calls/paid-calls.ts";
import type { BacktestRecord } from "../../backtest/run-backtest.ts";
import { refuseRerun, tryDefaultLimits, withLimitsOutcome } from "../../backtest/checks/default-limits.ts";
import { CappedModel } from "../../backtest/model-calls/capped-model.ts";
import { KeptServices } from "../../backtest/model-calls/kept-services.ts";
import { ModelStop } from "../../backtest/model-calls/model-stop.ts";
import { runTrader } from "../../backtest/trader/run-trader.ts";
import type { TraderRun } from "../../backtest/trader/run-trader.ts";
import { failedDecisions, modelFindings } from "../../backtest/trader/trader-report.ts";
import { unusableFor } from "../../backtest/advice/advice-session.ts";
import { advisersOf, servicesOf } from "../../backtest/advice/advised.ts";
import { ChoiceLog } from "../../backtest/repeat/choice-log.ts";
import { type Roll, rollOf, withDice } from "../../backtest/repeat/with-dice.ts";
import { asOneRun } from "../../backtest/repeat/one-run.ts";
import { withWholeRuns } from "../../backtest/repeat/repeat-count.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { LuckRequest } from "../../backtest/luck/luck-request.ts";
import type { Workers } from "../../backtest/sweep/lanes.ts";
import {
  runTask,
  type RunTask,
  type SharedOptions,
  sweepInputsOf,
  withAgent,
} from "../../backtest/sweep/run-variant.ts";
import { loadFreshModule } from "../../loading/inputs/agent-modules.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { ProgressBar } from "../shell/progress.ts";
import type { createTerminal } from "../shell/terminal.ts";
import { CONFIRM_COST } from "./luck-options.ts";
import type { Entrant, TraderPlan } from "./trader-plan.ts";

export interface CacheReach {
  readonly answers: number;
  readonly usd: number;
  /** Of each trader's runs, the part that needs no new answer. */
  readonly shares: readonly number[];
}

/** One run of one trader. */
interface Heat {
  readonly entrant: Entrant;
  /** The number of a further run of `--repeat`. The first has none. */
  readonly repeat: number | undefined;
}

/** Runs a command's traders under one cap: first as far as the cache goes, and then with the model. */
export class TraderRuns {
  readonly #plan: TraderPlan;
  readonly #cacheFile: string;
  readonly #bar: ProgressBar;
  readonly #log: (text: string) => void;
  readonly #model: CappedModel;
  readonly #services: KeptServices | undefined;
  readonly #interrupt = new AbortController();
  /** Round by round, so that a stop leaves all traders with about as many runs. */
  readonly #heats: readonly Heat[];
  /** Of each trader's first run. */
  readonly #finished = new Map<Entrant, TraderRun>();
  /** Of each run that is whole, with `--repeat`. */
  readonly #rolls = new Map<Heat, Roll>();
  /** Of the present run: the times of its first and its latest request. */
  #reached = { share: 0, firstMs: Infinity, lastMs: 0 };

  constructor(plan: TraderPlan, cacheFile: string, terminal: ReturnType<typeof createTerminal>) {
    this.#plan = plan;
    this.#cacheFile = cacheFile;
    this.#heats = Array.from({ length: plan.runs }).flatMap((_, round) =>
      plan.entrants.map((entrant) => ({ entrant, repeat: round === 0 ? undefined : round + 1 })),
    );
    this.#bar = new ProgressBar(terminal);
    this.#log = (text): void => {
      this.#bar.clear();
      terminal.log(text);
    };
    const { inputs, settings, sources, usdMax, tokensMax, asksAnew } = plan;
    this.#model = new CappedModel({
      cacheFile,
      usdMax,
      tokensMax,
      signal: this.#interrupt.signal,
      log: this.#log,
      isUnusable: unusableFor(advisersOf(inputs.agent)),
      asksAnew,
    });
    if (settings.traders !== undefined && servicesOf(inputs.agent).length > 0)
      this.#services = new KeptServices({
        file: resolve(sources.agent),
        inputs,
        model: this.#model,
        asksAnew,
        log: this.#log,
      });
  }

  /** Sends nothing. Each request depends on the answers before it, so only a run can tell what is cached. */
  async rehearse(): Promise<CacheReach> {
    const answer = async (request: ModelRequest, repeat?: number): Promise<ModelAnswer> => {
      const known = await this.#model.known(request, repeat);
      if (known === undefined) throw new ModelStop("the cache ends here");
      return known;
    };
    const { entrants, runs } = this.#plan;
    const runsCovered = entrants.map(() => 0);
    // A rehearsal would call the services of a swarm's other members.
    const hasServices = this.#services !== undefined;
    for (const heat of this.#heats) {
      if (!isPaid(heat.entrant) || hasServices || !existsSync(this.#cacheFile)) continue;
      const stop = await this.#run(heat, { answer, advise: answer });
      runsCovered[entrants.indexOf(heat.entrant)] += stop === undefined ? 1 : Math.min(0.99, this.#reached.share);
    }
    const shares = runsCovered.map((covered) => covered / runs);
    return { answers: this.#model.cached.requests, usd: this.#model.cached.microUsd / 1e6, shares };
  }

  /** @returns the first run of each trader that has ended one before a stop, with what its further runs have shown */
  finish(): Promise<{ runs: TraderRun[]; stop?: ModelStop }> {
    return this.#paying(async () => {
      const stop = await this.#runAll();
      const runs: TraderRun[] = [];
      for (const entrant of this.#plan.entrants) {
        const run = this.#finished.get(entrant);
        if (run === undefined) break;
        runs.push(this.#withDice(entrant, await this.#withDefaultLimits(entrant, run)));
      }
      return { runs, ...(stop && { stop }) };
    });
  }

  async #runAll(): Promise<ModelStop | undefined> {
    const { entrants, runs } = this.#plan;
    for (const [at, heat] of this.#heats.entries()) {
      const isWhole = heat.repeat === undefined ? this.#finished.has(heat.entrant) : this.#rolls.has(heat);
      const stop = isWhole ? undefined : await this.#run(heat, this.#model);
      if (stop === undefined) continue;
      if (heat.repeat === undefined) this.#log(this.#stopText(at));
      return runs === 1 ? stop : withWholeRuns(stop, this.#rolls.size, runs * entrants.length);
    }
    return undefined;
  }

  #withDice(entrant: Entrant, run: TraderRun): TraderRun {
    const { inputs, runs, paysAdvisers = false } = this.#plan;
    const asksOthers = paysAdvisers || servicesOf(inputs.agent).length > 0;
    const hasDice =
      asksOthers || run.allTotals.some((totals) => !totals.isStandIn && failedDecisions({ totals }) < totals.decisions);
    if (runs === 1) return hasDice ? asOneRun(run) : run;
    const rolls = this.#heats.flatMap((heat) => (heat.entrant === entrant ? (this.#rolls.get(heat) ?? []) : []));
    const noDice = isPaid(entrant) ? "Every decision of the model has failed" : "A scripted stand-in has decided";
    return withDice(run, { runs, rolls, noDice: hasDice ? undefined : noDice });
  }

  /** @throws {UserError} unless the user has agreed to pay for so many runs of the first trader */
  checkCostConfirmed(runs: number, { confirmCost = false }: LuckRequest): void {
    const { entrants, usdMax, tokensMax } = this.#plan;
    const [{ trader, expected }] = entrants;
    const { settings, sources, paysAdvisers } = this.#plan;
    const inputs = { ...this.#plan.inputs, askModel: paysAdvisers === true ? this.#model.advise : undefined };
    if (settings.traders !== undefined)
      checkCostConfirmed({ file: sources.agent, inputs, runs, isConfirmed: confirmCost, option: CONFIRM_COST });
    if (confirmCost || !isPaid(entrants[0])) return;
    const cost =
      expected.usd === null
        ? `at an unknown price, and stops at ${plural(tokensMax, "token")} (--max-tokens)`
        : `for up to about ${moneyText(runs * Math.max(...expected.usd))} USD, and stops at ${moneyText(usdMax)} USD (--max-cost)`;
    throw new UserError(
      `this takes up to ${plural(runs, "run")} with ${trader.settings.model.name} ${cost}. Nothing has been run: add ${CONFIRM_COST} to go ahead`,
    );
  }

  /** Lets a luck or stress test run the first trader, one history at a time and under the same cap. @throws {UserError} */
  lend<Result>(work: (workers: Workers) => Promise<Result>): Promise<Result> {
    const { entrants, inputs, settings } = this.#plan;
    const shared = { ...settings, ...inputs };
    const run = async (given: SharedOptions, task: RunTask): Promise<BacktestRecord> => {
      const code = await this.#freshCode();
      const variant = withAgent(given, code.agent, task);
      const ended = await runTrader(entrants[0].trader, {
        inputs: { ...inputs, ...code },
        settings,
        variant,
        model: this.#model,
      });
      return { ...ended.record, findings: [...(ended.record.findings ?? []), ...modelFindings(ended)] };
    };
    return this.#paying(() =>
      work({
        inputs: sweepInputsOf(undefined, inputs, settings),
        workers: 1,
        remote: { run: (task) => runTask(task, shared, (variant) => run(variant, task)) },
        onProgress: (done, total) => this.#bar.update(done / total, `${done} of ${total} runs`),
      }),
    );
  }

  /** Under other limits a trader asks other questions, so only the stand-in, which costs nothing, is run again. */
  async #withDefaultLimits(entrant: Entrant, run: TraderRun): Promise<TraderRun> {
    const { inputs, settings, sources, paysAdvisers } = this.#plan;
    const outcome = await tryDefaultLimits(run.record, async (limits) => {
      const asksService = servicesOf(inputs.agent).length > 0;
      if (isPaid(entrant) || paysAdvisers === true || asksService) refuseRerun("a model");
      const payee = settings.traders && connectedPeerOf(sources.agent);
      if (payee !== undefined) refuseRerun(payee);
      const job = {
        inputs: { ...inputs, ...(await this.#freshCode()) },
        settings: { ...settings, limits: { ...settings.limits, ...limits } },
        model: this.#model,
      };
      return (await runTrader(entrant.trader, job)).record;
    });
    return { ...run, record: withLimitsOutcome(run.record, outcome) };
  }

  async #paying<Result>(work: () => Promise<Result>): Promise<Result> {
    const paysModel = this.#plan.entrants.some(isPaid) || this.#plan.paysAdvisers === true;
    const { signal, release } = onInterrupt();
    signal.addEventListener("abort", () => this.#interrupt.abort());
    // With no answer to wait for, Ctrl-C may end the process at once.
    if (!paysModel && this.#services === undefined) release();
    try {
      return await work();
    } finally {
      release();
      this.#bar.clear();
      const spending = [paysModel ? this.#model.spending : undefined, this.#services?.spending].filter(Boolean);
      if (spending.length > 0) this.#log(`${spending.join("; ")}; answers are kept in ${this.#cacheFile}`);
    }
  }

  /** @returns what has stopped the run, if it is not whole */
  async #run(heat: Heat, model: Pick<CappedModel, "answer" | "advise">): Promise<ModelStop | undefined> {
    const { entrant, repeat } = heat;
    const { inputs, settings, runs, tokensMax } = this.#plan;
    const choices = runs === 1 ? undefined : new ChoiceLog(advisersOf(inputs.agent));
    const ofRuns = runs === 1 ? "" : `  run ${repeat ?? 1} of ${runs}`;
    let [firstMs, shownMs] = [Infinity, 0];
    const onProgress = (share: number, lastMs: number): void => {
      firstMs = Math.min(firstMs, lastMs);
      this.#reached = { share, firstMs, lastMs };
      if (performance.now() - shownMs < 100) return;
      shownMs = performance.now();
      const usd =
        isPaid(entrant) && tokensMax === Infinity ? `  ${moneyText(this.#model.paid.microUsd / 1e6)} USD paid` : "";
      this.#bar.update(
        (this.#heats.indexOf(heat) + share) / this.#heats.length,
        `${timeText(lastMs).slice(0, 10)}${ofRuns}${usd}`,
      );
    };
    try {
      const run = await runTrader(entrant.trader, {
        inputs: { ...inputs, ...(await this.#freshCode()) },
        settings,
        model,
        onProgress,
        repeat,
        choices,
        keepsCharts: repeat === undefined,
      });
      if (repeat === undefined) this.#finished.set(entrant, run);
      if (choices !== undefined) this.#rolls.set(heat, rollOf(run, choices));
      return undefined;
    } catch (error) {
      if (error instanceof ModelStop) return error;
      throw error;
    } finally {
      this.#bar.clear();
    }
  }

  /** A swarm's other members are loaded anew for each run, so that no state of their modules passes on. */
  async #freshCode(): Promise<Pick<TraderPlan["inputs"], "agent" | "services" | "askService">> {
    const { inputs, settings, sources } = this.#plan;
    if (settings.traders === undefined) return { agent: inputs.agent, services: inputs.services };
    const { create: agent, services } = await loadFreshModule(resolve(sources.agent));
    return { agent, services, askService: this.#services?.ask };
  }

  #stopText(at: number): string {
    const [{ entrants }, { firstMs, lastMs }] = [this.#plan, this.#reached];
    const stopped = `${entrants[at].trader.name} stopped at ${timeText(lastMs)}.`;
    const day = timeText(lastMs).slice(0, 10);
    if (timeText(firstMs).startsWith(day)) return stopped;
    const waiting = entrants
      .slice(at + 1)
      .map(({ trader, label }) => (trader.isAnonymised ? "--anonymise" : `--against ${label}`));
    return `${stopped} For a report so far, add --to ${day}${waiting.length > 0 ? ` and leave out ${waiting.join(" ")}` : ""}.`;
  }
}

function isPaid({ trader }: Entrant): boolean {
  return trader.settings.model.provider !== "standIn";
}
