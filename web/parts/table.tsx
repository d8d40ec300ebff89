import { useIsPhone } from "../session/phone.ts";
import { Empty } from "./panel.tsx";
import { type ReactNode, type RefObject, useLayoutEffect, useRef, useState } from "react";
import { useVirtualizer } from "@tanstack/react-virtual";

/** A heading, a relative width and a cell. Columns are aligned as numbers unless marked as text. */
export type Column<T> = readonly [
  heading: string,
  width: number,
  cell: (row: T) => ReactNode,
  align?: "text" | undefined,
];

interface Content<T> {
  readonly rows: readonly T[];
  readonly columns: readonly Column<T>[];
  readonly rowPx?: number;
  /** A shortcut for the pointer. The keyboard needs another way. */
  readonly onRow?: ((row: T) => void) | undefined;
  readonly order?: { readonly by: string; readonly isRising: boolean; readonly onSort: (heading: string) => void };
}

/** The headings of the columns for which a phone has no room. */
export type Minor = readonly string[];

const ROW_PX = 24;

export function withoutMinor<Each extends readonly [heading: string, ...unknown[]]>(
  columns: readonly Each[],
  minor: Minor,
): Each[] {
  return columns.filter(([heading]) => !minor.includes(heading));
}

/** Leaves out minor columns, the last named first, until the widths add up to no more than `room`. */
function fitting<T>(columns: readonly Column<T>[], minor: Minor, room: number): readonly Column<T>[] {
  if (minor.length === 0 || columns.reduce((sum, [, width]) => sum + width, 0) <= room) return columns;
  return fitting(withoutMinor(columns, minor.slice(-1)), minor.slice(0, -1), room);
}

/** Renders only the rows in sight. @param unitPx the least that a unit of the columns' widths needs */
export function Table<T>({
  empty,
  minor = [],
  unitPx = 0,
  ...content
}: Content<T> & { empty: readonly [title: string, text: string]; minor?: Minor; unitPx?: number }): ReactNode {
  const { rows, rowPx = ROW_PX } = content;
  const visible = useVisibleRows({ count: rows.length, rowPx });
  const widthPx = useWidth(unitPx > 0 ? visible.ref : undefined);
  const columns = fitting(content.columns, minor, useIsPhone() ? 0 : widthPx / unitPx);
  return (
    <div className="scroll" ref={visible.ref} tabIndex={0}>
      {rows.length === 0 ? (
        <Empty title={empty[0]}>{empty[1]}</Empty>
      ) : (
        <TableRows {...content} columns={columns} visible={visible} />
      )}
    </div>
  );
}

/** A table without the element that scrolls it. */
export function TableRows<T>({
  rows,
  columns,
  rowPx = ROW_PX,
  onRow,
  order,
  visible,
}: Content<T> & { visible: VisibleRows }): ReactNode {
  const { indexes, abovePx, belowPx } = visible;
  const total = columns.reduce((sum, [, width]) => sum + width, 0);
  return (
    <table className="table" aria-rowcount={rows.length + 1}>
      <thead>
        <tr>
          {columns.map(([heading, width, , align]) => (
            <th
              key={heading}
              aria-sort={order?.by === heading ? (order.isRising ? "ascending" : "descending") : undefined}
              className={align}
              style={{ width: `${(width / total) * 100}%` }}
            >
              {order ? <button onClick={() => order.onSort(heading)}>{heading}</button> : heading}{" "}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        <tr aria-hidden style={{ height: abovePx }} />
        {indexes.map((index) => (
          <tr
            key={index}
            className={onRow && "linked"}
            onClick={onRow && (() => onRow(rows[index]))}
            aria-rowindex={index + 2}
            style={{ height: rowPx }}
          >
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
  );
}

/** Infinite until it is measured, and without an element. */
function useWidth(ref: RefObject<HTMLElement | null> | undefined): number {
  const [widthPx, setWidthPx] = useState(Infinity);
  useLayoutEffect(() => {
    const element = ref?.current;
    if (!element) return undefined;
    const observer = new ResizeObserver(() => setWidthPx(element.clientWidth));
    observer.observe(element);
    return () => observer.disconnect();
  }, [ref]);
  return widthPx;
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
