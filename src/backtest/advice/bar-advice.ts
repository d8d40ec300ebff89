import { hash } from "node:crypto";

import type { AdvicePort } from "../../agents/advice/advice-port.ts";
import { USUAL_ADVICE } from "../../agents/advice/adviser.ts";
import { identityOf, ModelLine, type Payer } from "../../agents/advice/model-line.ts";
import { requestAt } from "../../agents/advice/own-service.ts";
import { correctionOf, type ModelBudget } from "../../agents/ai/model-budget.ts";
import { MODEL_SERVICE } from "../../agents/ai/model-protocol.ts";
import type { HostedAgent } from "../../agents/hosted-agent.ts";
import { RunningStrategy } from "../../agents/strategy/running-strategy.ts";
import { unixMsOf } from "../../agents/strategy/strategy-port.ts";
import { DAY_MS } from "../../core/bar-interval.ts";
import { firstFrom } from "../../core/first-from.ts";
import { type Nanos, NS_PER_MILLISECOND } from "../../core/units.ts";
import type { Expense } from "../../desk/model/entries/expense-entry.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";
import { keyOf } from "../model-calls/answers.ts";

/** Serves the advisers and services of a backtest's strategy, and takes their cost from its account. */
export class BarAdvice {
  readonly #stage: Stage;
  readonly #sleeves: readonly Sleeve[];
  readonly #line = new ModelLine();
  /** Both count reservations too. */
  #today: Expense = { day: -Infinity, millionths: 0, tokens: 0 };
  #millionthsInAll = 0;
  /** Settled, and too little for the account's smallest unit. In its currency. */
  #owed = 0;
  /** The time of each payment, and the sum of all before each. */
  readonly #paidMs: number[] = [];
  readonly #paidSums = [0];

  constructor(stage: Stage, sleeves: readonly Sleeve[]) {
    this.#stage = stage;
    this.#sleeves = sleeves;
  }

  /** In the account's currency. A question at a close is paid after that close's mark. */
  paidBefore(timeMs: number): number {
    return this.#paidSums[firstFrom(this.#paidMs, timeMs)];
  }

  portOf(host: Sleeve["host"]): AdvicePort {
    const { mail, name, options, rates, startMs } = this.#stage;
    const { advice: settings = USUAL_ADVICE } = this.#stage.settings;
    const { givenAdvice } = options;
    const asker = { strategy: name, agent: host.agent.name, symbol: host.port.nameOf(host.port.markets[0]) };
    // By the time of an answer, the agent's clock may have jumped over a weekend.
    const nowNs = (): Nanos => (mail.isAnswering ? mail.answeredNs : host.nowNs);
    return {
      settings,
      currency: rates.currency,
      line: this.#line,
      payer: this.#payerOf(host, nowNs, settings.budget),
      // It is read at each question, so that a warm-up does not count as the start.
      get history() {
        const startsAt = new Date(Math.max(startMs, host.port.originMs + nowNs() / NS_PER_MILLISECOND)).toISOString();
        return { startsAt, speed: 1, disguise: undefined };
      },
      given: givenAdvice && ((adviser) => givenAdvice({ ...asker, adviser, closeMs: lastCloseOf(host.agent) })),
      nowNs,
      after: (delayNs, run) => mail.at(nowNs() + delayNs, run),
      record: (event) => {
        options.onDecision?.(event);
        options.choices?.onAdvice(event, () => host.heldLots());
      },
      askService: (service, { request, latencyNs }, done) => {
        const { address } = service;
        // A shared address holds the file's path, which a stored backtest must not depend on.
        const key = address === service.name ? undefined : keyOf({ service: service.name, request });
        const own = { name: service.name, marketMs: unixMsOf(host.agent.host) };
        const question = {
          service: address,
          request: requestAt(service, request),
          key,
          own,
          askedNs: nowNs(),
          latencyNs,
        };
        mail.post(question, host.noteTurn(request, done));
      },
    };
  }

  #payerOf(host: Sleeve["host"], nowNs: () => Nanos, budget: ModelBudget): Payer {
    const { mail, originMs } = this.#stage;
    const nowMs = (): number => originMs + Math.round(nowNs() / NS_PER_MILLISECOND);
    const own = this.#sleeves.filter((sleeve) => sleeve.host === host);
    return {
      budget,
      spentToday: () => this.#spentOn(Math.floor(nowMs() / DAY_MS)),
      millionthsInAll: () => this.#millionthsInAll,
      reserve: (expense) => this.#count(expense),
      settle: (reserved, paid) => {
        this.#count(correctionOf(reserved, paid));
        if (paid.millionths > 0) this.#pay(paid.millionths, own, nowMs());
      },
      send: (request, latencyNs, done) => {
        const key = hash("sha256", identityOf(request)).slice(0, 32);
        const question = { service: MODEL_SERVICE, request, key, askedNs: nowNs(), latencyNs: latencyNs ?? 0 };
        mail.post({ ...question, isAdvice: true }, done);
      },
    };
  }

  #spentOn(day: number): Expense {
    if (day > this.#today.day) this.#today = { day, millionths: 0, tokens: 0 };
    return this.#today;
  }

  #count({ day, millionths, tokens }: Expense): void {
    const today = this.#today;
    this.#millionthsInAll += millionths;
    if (day === today.day)
      this.#today = { day, millionths: today.millionths + millionths, tokens: today.tokens + tokens };
  }

  /** A portfolio revalues only markets that may trade, so the cost goes to one of those. */
  #pay(millionths: number, own: readonly Sleeve[], nowMs: number): void {
    const mayTrade = ({ loop, terms }: Sleeve): boolean => loop.ticker.rows > 0 && nowMs <= terms.bars.lastMs;
    const { books, lane } = own.find(mayTrade) ?? this.#sleeves.find(mayTrade) ?? own[0];
    lane.catchUp?.();
    this.#owed += millionths / 1e6;
    const paid = books.payModel(this.#owed);
    this.#owed -= paid;
    this.#paidSums.push(this.paidBefore(Infinity) + paid);
    this.#paidMs.push(nowMs);
    lane.ticker.wake();
  }
}

/** The last close that a strategy has decided on, or that of its warm-up; NaN before both. */
export function lastCloseOf(agent: HostedAgent | undefined): number {
  return (agent?.strategy instanceof RunningStrategy ? agent.strategy.orders.closeMs : undefined) ?? NaN;
}
