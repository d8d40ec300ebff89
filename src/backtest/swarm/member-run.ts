import { UserError } from "../../core/errors.ts";
import { EquityPath } from "../../results/performance/equity-path.ts";
import { ofMember, serviceOfMember } from "../../loading/inputs/swarm-module.ts";
import type { BarQuestion } from "../model-calls/answers.ts";
import type { Asking, Pace } from "../host/bar-mail.ts";
import type { MarketTerms } from "../instruments/market-terms.ts";
import { play, playInStep } from "../engine/play.ts";
import type { BacktestOptions, BacktestRecord } from "../backtest-record.ts";
import { speltAsBars } from "../inputs/spellings.ts";
import { type Stage, stageOf } from "../engine/stage.ts";
import { recordOf, start, type Started } from "../engine/started-backtest.ts";
import { MemberAccount } from "./member-account.ts";
import type { MemberOptions } from "./member-options.ts";

const NO_QUESTIONS: readonly BarQuestion[] = [];

/** One member's backtest. Its errors and questions bear its name. */
export class MemberRun implements Pace {
  readonly name: string;
  readonly weight: number;
  readonly cash: number;
  readonly stage: Stage;
  /** Its starting cash plus its profit, at each close. */
  readonly path = new EquityPath();
  /** While it is played in step: the close at which it waits; Infinity once it has ended. */
  pausedMs = -Infinity;
  /** Set where it shares its impact, which is settled both before and after the members decide. */
  pausesTwice = false;
  readonly #options: BacktestOptions;
  #begun: { readonly started: Started; readonly account: MemberAccount } | undefined;
  #playing: Asking<void> | undefined;

  /** Makes its agents, so that their columns are known. @throws {UserError} */
  constructor({ name, weight, cash, options }: MemberOptions, changes: Partial<BacktestOptions>) {
    this.name = name;
    this.weight = weight;
    this.cash = cash;
    this.#options = {
      ...options,
      ...changes,
      equityPath: this.path,
      keepsCurve: false,
      metersMaker: options.keepsCurve !== false,
    };
    this.stage = this.#named(() => stageOf(speltAsBars(this.#options)));
  }

  get account(): MemberAccount {
    return this.#begin().account;
  }

  get started(): Started {
    return this.#begin().started;
  }

  get symbols(): string[] {
    return [...this.stage.markets.values()].map(({ bars }) => bars.symbol);
  }

  /** Whether it is ruined, or its data has ended. A period that ends while its market is shut is neither. */
  isOverAt(closeMs: number): boolean {
    if (this.pausedMs < Infinity) return false;
    const hasEnded = ({ survey, bars }: MarketTerms): boolean => survey.lastMs + bars.intervalMs < closeMs;
    return this.account.isRuined || [...this.stage.markets.values()].every((terms) => hasEnded(terms));
  }

  /** Plays all of its rows. */
  *playWhole(): Asking<void> {
    const { portfolio, sleeves } = this.started;
    this.#playing = portfolio?.play(this.#options.accountOf !== undefined) ?? play(sleeves[0], this.stage);
    yield* this.#proceed(this.#playing);
  }

  /** Lets it decide at the close at which it waits, and plays it up to the next. */
  *playToNextClose(): Asking<void> {
    const { portfolio, sleeves } = this.started;
    this.#playing ??= portfolio?.playInStep(this) ?? playInStep(sleeves[0], this.stage, this);
    yield* this.#proceed(this.#playing);
  }

  pauseAt(closeMs: number): readonly BarQuestion[] {
    this.pausedMs = closeMs;
    return NO_QUESTIONS;
  }

  onDecided(): void {
    this.account.sendSales();
  }

  finish(): BacktestRecord {
    return this.#named(() => recordOf(this.stage, this.started));
  }

  *#proceed(playing: Asking<void>): Asking<void> {
    try {
      let step = playing.next();
      while (step.done !== true && step.value !== NO_QUESTIONS)
        step = playing.next(yield step.value.map((question) => this.#asked(question)));
      if (step.done === true) this.pausedMs = Infinity;
    } catch (error) {
      throw ofMember(this.name, error);
    }
  }

  #asked(question: BarQuestion): BarQuestion {
    const { service, key } = question;
    return { ...question, service: serviceOfMember(this.name, service), key: key && serviceOfMember(this.name, key) };
  }

  #begin(): { readonly started: Started; readonly account: MemberAccount } {
    if (this.#begun !== undefined) return this.#begun;
    const started = this.#named(() => start(this.stage, this.#options));
    const account = new MemberAccount(this.stage, started);
    if (this.weight === 0) account.restrain({ reason: "reducingOnly", untilMs: Infinity });
    this.#begun = { started, account };
    return this.#begun;
  }

  #named<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (error) {
      // The advice about --cash counts the member's share alone.
      if (error instanceof UserError && error.message.startsWith("--cash: ") && this.weight < 1)
        error.message = error.message.replace(
          /^--cash: (.*); give --cash (\S+?)(,|$)/,
          "its share of $1; it needs $2$3",
        );
      throw ofMember(this.name, error);
    }
  }
}
