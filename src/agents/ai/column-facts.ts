import { UserError } from "../../core/errors.ts";
import type { Facts } from "../decision-event.ts";
import type { Market } from "../market.ts";
import { unknownColumn } from "../own-data/column-names.ts";
import type { OwnColumn } from "../strategy/own-column.ts";
import type { SessionCore } from "./session-core.ts";

/** Further digits would only cost tokens. */
const DIGITS = 8;
/** The values of such a column would tell a disguised trader the date. */
const NAMES_A_TIME = /(?:^|[\W_])(?:date|time|datetime|timestamp|year|unix|epoch)(?:$|[\W_])|_(?:at|ms)$/i;

/** The columns of the user's own data that a trader sees, each with its value and its age. */
export class ColumnFacts {
  readonly #session: SessionCore;
  readonly #columns: ReadonlyMap<Market, ReadonlyMap<string, OwnColumn>>;

  /** @throws if the host lacks one of them */
  constructor(session: SessionCore, isDisguised: boolean) {
    const { account, markets, settings } = session;
    const names = (settings.columns ?? []).filter(
      (name) => !(isDisguised && NAMES_A_TIME.test(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_"))),
    );
    const open = (name: string, market: Market): OwnColumn => {
      const column = account.port.openColumn?.({ name, market, staleAfterMs: undefined });
      if (column === undefined) throw new UserError(`columns: ${unknownColumn(name, []).message}`);
      return column;
    };
    this.#session = session;
    this.#columns = new Map(
      markets.map((market) => [market, new Map(names.map((name) => [name, open(name, market)]))]),
    );
  }

  /** Nothing for a trader without columns. An age tells no date. */
  of(market: Market): Facts {
    const { notation, nowMs } = this.#session;
    const entries = Array.from(this.#columns.get(market) ?? [], ([name, column]): [string, Facts | null] => {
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
