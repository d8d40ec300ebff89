import type { ActorContext } from "../../kernel/actor.ts";
import type { Venue } from "../../market/venue.ts";
import { CommandWord } from "../../model/command.ts";
import { RecordKind } from "../../model/record.ts";
import { ReportWord } from "../../model/report.ts";
import { AccountAnswers } from "./account-answers.ts";
import { OrderHistory } from "./order-history.ts";

const Kind = { ...RecordKind };

/** The histories of accounts whose owners may query them. */
export class AccountHistories {
  readonly #histories: OrderHistory[] = [];
  /** By account. */
  readonly #answersOf: AccountAnswers[] = [];
  /** Which revision the current command makes; 0 for none. */
  #revision = 0;

  /** Has an account's orders and fills remembered from now on. */
  keep(venue: Venue, account: number): void {
    const history = new OrderHistory(account, venue.books.length);
    this.#histories.push(history);
    this.#answersOf[account] = new AccountAnswers(venue, account, history);
  }

  of(account: number): OrderHistory | undefined {
    return this.#histories.find((each) => each.account === account);
  }

  /** Answers a question of an account's owner. */
  answer(context: ActorContext, account: number, words: Int32Array, at: number): void {
    this.#answersOf[account]?.answer(context, words, at);
  }

  /** Looks at a command before it is executed. @returns whether it is worth that: no replace undoes a later one */
  onCommand(words: Int32Array, at: number): boolean {
    this.#revision = words[at] === Kind.replaceOrder ? words[at + CommandWord.revision] : 0;
    if (this.#revision === 0) return true;
    return this.of(words[at + CommandWord.owner])?.onReplace(words, at) ?? true;
  }

  onReport(words: Int32Array, doubles: Float64Array, at: number, nowNs: number): void {
    for (const history of this.#histories) history.onReport(words, doubles, at, nowNs);
  }

  /** The revision of the replace that a report answers; 0 for none. */
  answeredBy(words: Int32Array, at: number): number {
    const isAnswer =
      words[at] === Kind.orderReplaced ||
      (words[at] === Kind.requestRejected && words[at + ReportWord.previous] === Kind.replaceOrder);
    return isAnswer ? this.#revision : 0;
  }
}
