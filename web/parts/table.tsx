import { Empty } from "./panel.tsx";
import { type ReactNode, type RefObject, useRef } from "react";
import { useVirtualizer } from "@tanstack/react-virtual";

/** A heading, a relative width and a cell. Columns are aligned as numbers unless marked as text. */
export type Column<T> = readonly [heading: string, width: number, cell: (row: T) => ReactNode, align?: "text"];

/** Renders only the rows in sight. */
export function Table<T>({
  rows,
  columns,
  rowPx = 24,
  keyOf = (_, index) => index,
  empty,
}: {
  rows: readonly T[];
  columns: readonly Column<T>[];
  rowPx?: number;
  /** For a table that grows at the top, where keys by position would rewrite every row for each new one. */
  keyOf?: (row: T, index: number) => number;
  empty: readonly [title: string, text: string];
}): ReactNode {
  const { ref, indexes, abovePx, belowPx } = useVisibleRows({ count: rows.length, rowPx });
  const total = columns.reduce((sum, [, width]) => sum + width, 0);
  return (
    <div className="scroll" ref={ref} tabIndex={0}>
      {rows.length === 0 ? (
        <Empty title={empty[0]}>{empty[1]}</Empty>
      ) : (
        <table className="table" aria-rowcount={rows.length + 1}>
          <thead>
            <tr>
              {columns.map(([heading, width, , align]) => (
                <th key={heading} className={align} style={{ width: `${(width / total) * 100}%` }}>
                  {heading}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            <tr aria-hidden style={{ height: abovePx }} />
            {indexes.map((index) => (
              <tr key={keyOf(rows[index], index)} aria-rowindex={index + 2} style={{ height: rowPx }}>
                {columns.map(([heading, , cell, align]) => (
                  <td key={heading} className={align}>
                    {cell(rows[index])}
                  </td>
                ))}
              </tr>
            ))}
            <tr aria-hidden style={{ height: belowPx }} />
          </tbody>
        </table>
      )}
    </div>
  );
}

interface VisibleRows {
  /** For the element that scrolls. */
  readonly ref: RefObject<HTMLDivElement | null>;
  readonly indexes: readonly number[];
  readonly abovePx: number;
  readonly belowPx: number;
  readonly reveal: (index: number) => void;
}

export function useVisibleRows({ count, rowPx }: { count: number; rowPx: number }): VisibleRows {
  const ref = useRef<HTMLDivElement>(null);
  const list = useVirtualizer({ count, getScrollElement: () => ref.current, estimateSize: () => rowPx, overscan: 2 });
  const indexes = list.getVirtualItems().map(({ index }) => index);
  const first = indexes.at(0) ?? 0;
  return {
    ref,
    indexes,
    abovePx: first * rowPx,
    belowPx: (count - first - indexes.length) * rowPx,
    reveal: list.scrollToIndex,
  };
}
