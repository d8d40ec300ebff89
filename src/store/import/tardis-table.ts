import { Side } from "../../model/side.ts";
import type { TableLayout } from "./table-layout.ts";
import { badColumn, parseBoolean, readTick, type TickTable } from "./tick-table.ts";

const NAME = /^\P{C}{1,80}$/u;
const COLUMNS = ["exchange", "symbol", "timestamp", "localtimestamp", "side", "price", "amount"];

/** Recognises Tardis's `incremental_book_L2` and `trades` by their columns, in any order. */
export function tardisTable(layout: TableLayout): TickTable | undefined {
  const isBook = layout.columns.includes("issnapshot");
  const places = [...COLUMNS, isBook ? "issnapshot" : "id"].map((name) => layout.columns.indexOf(name));
  if (places.includes(-1)) return undefined;
  const sides = isBook ? ["bid", "ask"] : ["buy", "sell", "unknown"];
  return {
    kind: "tardis",
    timeNote: "eventTime is Tardis's timestamp, from the venue's clock; receiveTime is its local_timestamp.",
    layout,
    hasConsecutiveIds: false,
    read: (fields) => {
      const [venue, symbol, time, received, sideText, price, qty, last] = places.map((at) => fields[at] ?? "");
      if (!NAME.test(venue)) return badColumn("exchange", { expected: "a name", found: venue });
      if (!NAME.test(symbol)) return badColumn("symbol", { expected: "a name", found: symbol });
      const sideIndex = sides.indexOf(sideText.toLowerCase());
      if (sideIndex < 0) return badColumn("side", { expected: sides.join(" or "), found: sideText });
      const isSnapshot = isBook && parseBoolean(last);
      if (isSnapshot === undefined) return badColumn("is_snapshot", { expected: "true or false", found: last });
      const kind = isSnapshot ? "snapshotLevel" : isBook ? "level" : "trade";
      const side = [Side.buy, Side.sell].at(sideIndex);
      return readTick({ kind, venue, symbol, side, id: isBook ? "" : last, price, qty, time, received }, layout);
    },
  };
}
