import type { AdvicePort } from "../../agents/advice/advice-port.ts";
import { USUAL_ADVICE } from "../../agents/advice/adviser.ts";
import { ModelLine, type Payer } from "../../agents/advice/model-line.ts";
import { correctionOf, type ModelBudget } from "../../agents/ai/model-budget.ts";
import { MODEL_SERVICE } from "../../agents/ai/model-protocol.ts";
import type { MadeAgent } from "../../agents/made-agent.ts";
import { QUESTIONS_OPEN_MAX } from "../../kernel/questions.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskAccount } from "./desk-account.ts";
import type { DeskQuestions } from "./desk-questions.ts";
import { serve } from "./supervised-handlers.ts";

interface Life {
  readonly agent: number;
  readonly made: MadeAgent;
  readonly account: DeskAccount;
  readonly inLife: (run: () => void) => void;
}

/** Serves the advisers of a desk's strategies. Their expenses are journaled, as an AI trader's are. */
export class DeskAdvice {
  readonly #desk: DeskAgentsDependencies;
  readonly #questions: DeskQuestions;
  /** A model that hangs must leave room for the questions about candles, and for strategies in Python. */
  readonly #line = new ModelLine(QUESTIONS_OPEN_MAX / 4);

  constructor(desk: DeskAgentsDependencies, questions: DeskQuestions) {
    this.#desk = desk;
    this.#questions = questions;
  }

  portOf({ agent, made, account, inLife }: Life): AdvicePort {
    const desk = this.#desk;
    const settings = made.advice?.settings ?? USUAL_ADVICE;
    return {
      settings,
      currency: account.currency.code,
      line: this.#line,
      payer: this.#payerOf(agent, account, settings.budget),
      history: made.advice?.history,
      nowNs: () => desk.nowNs(),
      after: (delayNs, run) => void desk.timers.after(delayNs, () => inLife(run)),
      record: (event) => this.#record(() => account.record(event), inLife),
      countOpen: (adviser, reserved) => desk.decisions.countOpen(made.name, adviser, reserved),
      report: (change) => account.reportModel(change),
      expect: (model, timeoutNs) => desk.decisions.expectAdviser({ model, timeoutNs }),
    };
  }

  /** A record that cannot be written fails its agent. It must not fail the desk, which also settles requests. */
  #record(write: () => void, inLife: Life["inLife"]): void {
    try {
      write();
    } catch (error) {
      const fail = (): never => {
        throw error;
      };
      this.#desk.timers.after(0, () => inLife(fail));
    }
  }

  #payerOf(agent: number, account: DeskAccount, budget: ModelBudget): Payer {
    const { expenses, options } = this.#desk;
    const { strategyOf } = options.roster;
    const sharers = [...strategyOf.keys()].filter((other) => strategyOf[other] === strategyOf[agent]);
    const sumOf = (part: (sharer: number) => number): number => sharers.reduce((sum, each) => sum + part(each), 0);
    return {
      budget,
      spentToday: () => {
        const { day } = account;
        const millionths = sumOf((sharer) => expenses.onDay(sharer, day).millionths);
        const tokens = sumOf((sharer) => expenses.onDay(sharer, day).tokens);
        return { day, millionths, tokens };
      },
      millionthsInAll: () => sumOf((sharer) => expenses.millionthsOf(sharer)),
      reserve: (expense) => serve(() => account.spend(expense)),
      settle: (reserved, paid) => account.spend(correctionOf(reserved, paid)),
      send: (request, latencyNs, done) =>
        void this.#questions.ask(MODEL_SERVICE, request, latencyNs === undefined ? {} : { latencyNs }, done),
    };
  }
}
