import { Side } from "../../../model/side.ts";
import { ungrouped } from "../../../store/import/delimited-text.ts";
import type { TableLayout } from "../../../store/import/table-layout.ts";
import { badColumn, parseBoolean, readTick, type TickTable } from "../../../store/import/tick-table.ts";

/** Id, price, quantity, time and "buyer is maker": their names in futures files, and their places in spot files, which have no header. */
const ARCHIVES = [
  { name: "trades", columns: ["id", "price", "qty", "time", "isbuyermaker"], places: [0, 1, 2, 4, 5] },
  {
    name: "aggTrades",
    columns: ["aggtradeid", "price", "quantity", "transacttime", "isbuyermaker"],
    places: [0, 1, 2, 5, 6],
  },
] as const;

/** Recognises the `trades` and `aggTrades` of Binance's public archive. Only the file's name has the symbol. */
export function binanceArchiveTable(layout: TableLayout, fileName: string): TickTable | undefined {
  const symbol = /(?:^|\/)([A-Z0-9_]{2,40})-(?:aggT|t)rades\b/.exec(fileName)?.[1];
  for (const archive of ARCHIVES) {
    const named = archive.columns.map((name) => layout.columns.indexOf(name));
    const isNamed = !named.includes(-1);
    if (!isNamed && !fitsPlaces(layout, archive.places[4])) continue;
    const places = isNamed ? named : archive.places;
    return {
      kind: `binance-${archive.name}`,
      timeNote: "eventTime is the trade's time at Binance. There is no recorder's clock: receiveTime equals eventTime.",
      layout,
      hasConsecutiveIds: true,
      read: (fields) => {
        const [idText, price, qty, time, maker] = places.map((at) => fields[at] ?? "");
        const id = /^(\d{1,15})(?:\.0+)?$/.exec(ungrouped(idText, layout))?.[1];
        if (id === undefined) return badColumn("id", { expected: "a whole number", found: idText });
        const buyerIsMaker = parseBoolean(maker);
        if (buyerIsMaker === undefined) return badColumn("is_buyer_maker", { expected: "true or false", found: maker });
        const side = buyerIsMaker ? Side.sell : Side.buy;
        return readTick({ kind: "trade", venue: "binance", symbol, side, id, price, qty, time }, layout);
      },
    };
  }
  return undefined;
}

/** Numbers, then one or two truth values. A header that users have added must agree on the price and the maker. */
function fitsPlaces({ firstRow, columns }: TableLayout, makerAt: number): boolean {
  if (firstRow.length <= makerAt || firstRow.length > makerAt + 2) return false;
  if (columns.length > makerAt && !(columns[1].startsWith("p") && /maker|^m$/.test(columns[makerAt]))) return false;
  return firstRow.every((field, i) =>
    i < makerAt ? /^\d/.test(field) : field.length > 1 && parseBoolean(field) !== undefined,
  );
}
