import type { Answer } from "../port.ts";
import { BudgetPace } from "./budget-pace.ts";
import { billFor, billOf, correctionOf, dailyShortfall, expenseOf } from "./model-budget.ts";
import type { ModelAnswer, ModelRequest } from "./model-protocol.ts";
import { MODEL_SERVICE, NO_USAGE, recordedParts } from "./model-protocol.ts";
import { bytesOf, requestBytesMax, worstUsage } from "./prices.ts";
import type { TradingSession } from "./trading-session.ts";
import { isUnusableReply } from "./unusable-reply.ts";

/** Requests that outlived their decisions. More of them mean that the service has hung. */
const UNANSWERED_MAX = 4;

/** Sends an agent's requests to its model. Each is paid in advance at its worst cost, and the rest refunded. */
export class MeteredModel {
  readonly pace: BudgetPace;
  readonly #session: TradingSession;
  readonly #waiting = new Map<number, (answer: ModelAnswer) => void>();

  constructor(session: TradingSession) {
    this.#session = session;
    this.pace = new BudgetPace(session);
  }

  ask(decision: string, request: ModelRequest, done: (answer: ModelAnswer) => void): void {
    const { account, agent } = this.#session;
    const { budget } = this.#session.settings;
    const { model } = request;
    const bytes = bytesOf(request);
    const worst = worstUsage(request, bytes);
    const reserved = expenseOf(billFor(model, worst), account.day, budget);
    const shortfall =
      bytes > requestBytesMax(model)
        ? `the conversation has ${bytes} bytes, and may have ${requestBytesMax(model)}`
        : dailyShortfall(budget, account.spentToday(), reserved);
    if (shortfall !== undefined) return done({ failure: { kind: "overBudget", message: shortfall }, usage: NO_USAGE });
    if (this.#waiting.size >= UNANSWERED_MAX)
      return done({
        failure: { kind: "tooSlow", message: `${UNANSWERED_MAX} earlier requests are unanswered` },
        usage: NO_USAGE,
      });
    account.spend(reserved);
    const askedNs = agent.nowNs;
    const question = agent.ask(MODEL_SERVICE, request, model.latency === undefined ? {} : { latencyNs: model.latency });
    this.#waiting.set(question, (answer) => {
      const bill = billOf(answer, model, worst);
      const { tokens, microUsd: cost } = bill;
      const paid = expenseOf(bill, account.day, budget);
      account.spend(correctionOf(reserved, paid));
      this.pace.onPaid(decision, { reserved, paid });
      this.#session.record(decision, {
        kind: "request",
        latencyNs: agent.nowNs - askedNs,
        tokens,
        costMicroUsd: cost ?? 0,
        ...(cost === undefined && tokens > 0 && { isPriceUnknown: true }),
        ...recordedParts(answer),
        ...(isUnusableReply(request, answer) && { isUnusable: true }),
      });
      done(answer);
    });
  }

  onAnswer({ question, answer, error }: Answer): void {
    const settle = this.#waiting.get(question);
    this.#waiting.delete(question);
    settle?.(
      error === undefined
        ? (answer as ModelAnswer)
        : { failure: { kind: "brokenAnswer", message: error }, usage: null },
    );
  }
}
