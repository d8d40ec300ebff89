import { UserError } from "../../core/errors.ts";
import type { Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import { unknownColumn } from "../own-data/column-names.ts";
import type { KnownText, OwnColumn } from "../strategy/own-column.ts";
import type { SessionCore } from "./session-core.ts";

/** Further digits would only cost tokens. */
const DIGITS = 8;
/** The values of such a column would tell a disguised trader the date. */
const NAMES_A_TIME = /(?:^|[\W_])(?:date|time|datetime|timestamp|year|unix|epoch)(?:$|[\W_])|_(?:at|ms)$/i;

/** The columns of the user's own data that a trader reads: numbers for its snapshots, and texts for its news. */
export class ColumnFacts {
  readonly #session: SessionCore;
  readonly #columns: ReadonlyMap<Market, ReadonlyMap<string, OwnColumn>>;
  /** Texts that were known by this time have been handed out, or are older than the session. */
  #takenMs: number;

  /** @throws if the host lacks one of them */
  constructor(session: SessionCore, isDisguised: boolean) {
    const { account, markets, settings } = session;
    const names = (settings.columns ?? []).filter(
      (name) => !(isDisguised && NAMES_A_TIME.test(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_"))),
    );
    // An outside client has tools, and no reader stands before it.
    const mayHoldText = settings.model.provider !== "mcp";
    const open = (name: string, market: Market): OwnColumn => {
      const column = account.port.openColumn?.({ name, market, staleAfterMs: undefined, mayHoldText });
      if (column === undefined) throw new UserError(`columns: ${unknownColumn(name, []).message}`);
      if (isDisguised && column.texts !== undefined)
        throw new UserError(
          `columns: an anonymised trader cannot read the text in ${name}, which would tell it names and dates`,
        );
      return column;
    };
    this.#session = session;
    this.#takenMs = session.nowMs;
    this.#columns = new Map(
      markets.map((market) => [market, new Map(names.map((name) => [name, open(name, market)]))]),
    );
  }

  /**
   * The newest texts since the last call, oldest first. One that is not for all markets begins with its symbols.
   * They are for the `NewsReader` alone.
   */
  takeTexts(count: number): string[] {
    const { markets, nowMs } = this.#session;
    const arrived: (KnownText & { readonly symbol: string })[] = [];
    for (const [{ symbol }, columns] of this.#columns)
      for (const { texts } of columns.values())
        for (const known of texts?.last(nowMs, count, nowMs - this.#takenMs) ?? []) arrived.push({ ...known, symbol });
    this.#takenMs = nowMs;

    arrived.sort((a, b) => b.ageMs - a.ageMs);
    const byText = Map.groupBy(arrived, ({ text }) => text);
    return [...byText].slice(-count).map(([text, copies]) => {
      const symbols = [...new Set(copies.map(({ symbol }) => symbol))];
      return symbols.length === markets.length ? text : `${symbols.join(", ")}: ${text}`;
    });
  }

  /** Passes over the texts so far. Those of a warm-up would be old at the first decision. */
  skipTexts(): void {
    this.#takenMs = this.#session.nowMs;
  }

  /** Nothing for a trader without columns. An age tells no date. */
  of(market: Market): Facts {
    const { notation, nowMs } = this.#session;
    const ofNumbers = [...(this.#columns.get(market) ?? [])].filter(([, column]) => column.texts === undefined);
    const entries = ofNumbers.map(([name, column]): [string, Facts | null] => {
      const known = column.at(nowMs);
      const facts = known && {
        value: Number(known.value.toPrecision(DIGITS)),
        age_s: Math.round((nowMs - known.sinceMs) / 1000),
      };
      return [notation.prose(name), facts ?? null];
    });
    return entries.length === 0 ? {} : { own_data: Object.fromEntries(entries) };
  }
}
