import { UserError } from "../../core/errors.ts";
import type { LobsterLevels, SideLevels } from "./lobster-levels.ts";
import type { LobsterMessage } from "./lobster-message.ts";
import { visibleChange } from "./lobster-window.ts";

/** A damaged row gives one or two misfits. Files that are shifted against each other hardly ever fit. */
const MISFITS_MAX = 8;
/** This many fits in a row show that the files are aligned. */
const FITS_ENOUGH = 8;

/** Checks that each message explains the change of the book in its row, which fails once either file has lost a row. */
export class LobsterAlignment {
  readonly #place: string;
  readonly #levels: number;
  #before: LobsterLevels | undefined;
  #fitsInARow = 0;
  readonly #all = { misfits: 0, line: 0 };
  /** Since the files were last seen to be aligned. */
  readonly #recent = { misfits: 0, line: 0 };

  /** @param place of the message file */
  constructor(place: string, levels: number) {
    this.#place = place;
    this.#levels = levels;
  }

  /** Takes a row of each file; undefined for one that is unreadable. @throws {UserError} where the files are shifted. */
  check(message: LobsterMessage | undefined, after: LobsterLevels | undefined, line: number): void {
    const before = this.#before;
    this.#before = after;
    if (message === undefined || before === undefined || after === undefined) return;
    const fits = before.every((levels, side) => {
      const change = side === message.side ? visibleChange(message) : 0;
      return this.#sideFits([levels, after[side]], { side, price: message.price, change });
    });
    this.#fitsInARow = fits ? this.#fitsInARow + 1 : 0;
    if (this.#fitsInARow >= FITS_ENOUGH) this.#recent.misfits = 0;
    if (fits) return;
    for (const tally of [this.#all, this.#recent]) if (tally.misfits++ === 0) tally.line = line;
    if (this.#recent.misfits > MISFITS_MAX) throw this.#shifted();
  }

  /** @param spareBookRows below 0 where the orderbook file is the shorter one @returns warnings */
  finish(spareBookRows: number): string[] {
    if (spareBookRows !== 0 && this.#recent.misfits > 0) throw this.#shifted();
    const { misfits, line } = this.#all;
    const difference = `${Math.abs(spareBookRows)} rows ${spareBookRows > 0 ? "more" : "fewer"}`;
    return [
      ...(spareBookRows === 0 ? [] : [`the orderbook file has ${difference} than the message file`]),
      ...(misfits === 0
        ? []
        : [
            `${misfits} messages do not explain their orderbook row, the first in line ${line}; the book follows the orderbook file`,
          ]),
    ];
  }

  #sideFits(
    [before, after]: readonly SideLevels[],
    { side, price, change }: { side: number; price: number; change: number },
  ): boolean {
    if (change === 0) return before.prices[0] === after.prices[0] && before.sizes[0] === after.sizes[0];
    const isInView = ({ prices }: SideLevels): boolean =>
      prices.length < this.#levels || (price - prices[this.#levels - 1]) * (side === 0 ? 1 : -1) >= 0;
    const sizeIn = ({ prices, sizes }: SideLevels): number => sizes[prices.indexOf(price)] ?? 0;
    return !isInView(before) || !isInView(after) || sizeIn(before) + change === sizeIn(after);
  }

  #shifted(): UserError {
    return new UserError(
      `${this.#place}: from line ${this.#recent.line} on, the messages do not explain the rows of the orderbook file. ` +
        "Expected one orderbook row for each message: one of the files has lost or gained a row at or just before that line",
    );
  }
}
