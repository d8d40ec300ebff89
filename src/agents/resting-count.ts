import { Reason } from "../model/reason.ts";
import { RecordKind } from "../model/record.ts";
import { FillWord, ReportWord } from "../model/report.ts";

/** A sixteenth of what a book holds, so that a group which fills one together is found too. */
const MANY_ORDERS = 1 << 18;

/** Counts an agent's live orders from the venues' reports, to tell whether it is to blame for a full book. */
export class RestingCount {
  #orders = 0;

  /** @returns the charge against the agent, if this report shows that its orders fill a book */
  see(words: Int32Array, at: number): string | undefined {
    switch (words[at]) {
      case RecordKind.orderAccepted:
        this.#orders++;
        break;
      case RecordKind.orderCanceled:
      case RecordKind.orderExpired:
        if (words[at + ReportWord.leavesLots] === 0) this.#orders--;
        break;
      case RecordKind.fill:
        if (words[at + FillWord.leavesLots] === 0) this.#orders--;
        break;
      case RecordKind.orderRejected:
        if (words[at + ReportWord.reason] === Reason.tooManyOrders && this.#orders >= MANY_ORDERS)
          return `its ${this.#orders} orders left no room in the book`;
    }
    return undefined;
  }
}
