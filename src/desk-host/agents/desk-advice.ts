import type { AdvicePort } from "../../agents/advice/advice-port.ts";
import { USUAL_ADVICE } from "../../agents/advice/adviser.ts";
import { ModelLine, type Payer } from "../../agents/advice/model-line.ts";
import { requestAt } from "../../agents/advice/own-service.ts";
import type { Failure } from "../../agents/advice/question.ts";
import { correctionOf, type ModelBudget } from "../../agents/ai/model-budget.ts";
import { MODEL_SERVICE } from "../../agents/ai/model-protocol.ts";
import type { MadeAgent } from "../../agents/made-agent.ts";
import { QUESTIONS_OPEN_MAX } from "../../kernel/questions.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import type { DeskAccount } from "./desk-account.ts";
import type { DeskQuestions } from "./desk-questions.ts";
import { serve } from "./supervised-handlers.ts";

/** An agent may hold as many as it leaves free. */
const SERVICE_QUESTIONS_MAX = QUESTIONS_OPEN_MAX / 2;

interface Life {
  readonly agent: number;
  readonly made: MadeAgent;
  readonly account: DeskAccount;
  readonly inLife: (run: () => void) => void;
}

/** Serves the advisers and services of a desk's strategies. Their expenses are journaled, as an AI trader's are. */
export class DeskAdvice {
  readonly #desk: DeskAgentsDependencies;
  readonly #questions: DeskQuestions;
  /** A model that hangs must leave room for the questions about candles, and for strategies in Python. */
  readonly #line = new ModelLine(QUESTIONS_OPEN_MAX / 4);
  /** How many questions to services are unanswered. */
  readonly #openByAgent = new Map<number, number>();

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
      askService: (service, { request, latencyNs }, done) => {
        this.#openByAgent.set(agent, (this.#openByAgent.get(agent) ?? 0) + 1);
        const options = latencyNs === undefined ? {} : { latencyNs };
        this.#questions.ask(service.address, requestAt(service, request), options, (answer) => {
          this.#openByAgent.set(agent, (this.#openByAgent.get(agent) ?? 0) - 1);
          done(answer);
        });
      },
      serviceRefusal: () => this.#serviceRefusal(agent),
      countOpen: (adviser, reserved) => desk.decisions.countOpen(made.name, adviser, reserved),
      report: (change) => account.reportModel(change),
      expect: (model, timeoutNs) => desk.decisions.expectAdviser({ model, timeoutNs }),
    };
  }

  /** A service that hangs must leave room for the questions of other strategies, and for those of the desk itself. */
  #serviceRefusal(agent: number): Failure | undefined {
    const own = this.#openByAgent.get(agent) ?? 0;
    const all = this.#openByAgent.values().reduce((sum, open) => sum + open, 0);
    const hasRoom = own < SERVICE_QUESTIONS_MAX - all;
    return hasRoom
      ? undefined
      : { kind: "tooManyRequests", message: `${all} earlier questions to services are unanswered` };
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
