import { LineReader, type ReadOptions } from "../../store/import/line-reader.ts";
import { RowJoiner, type TextRow } from "../../store/import/row-joiner.ts";
import { isDataRow } from "../../store/import/table-layout.ts";
import type { TextTable } from "./text-table.ts";

/** Shows a table's rows of data to `isEnough`, until that returns true. */
export async function searchRows(
  { source, layout }: Pick<TextTable, "source" | "layout">,
  isEnough: (row: TextRow) => boolean,
  options: ReadOptions = {},
): Promise<void> {
  const lines = new LineReader(source, options);
  const search = { isOver: false };
  const rows = new RowJoiner(layout, (row) => {
    if (!search.isOver && isDataRow(row, layout)) search.isOver = isEnough(row);
  });
  try {
    while (!search.isOver) {
      const line = lines.take() ?? (await lines.next());
      if (line === undefined) return rows.flush();
      if (line.number > layout.linesAbove) rows.add(line.text, line.number);
    }
  } finally {
    await lines.close();
  }
}
