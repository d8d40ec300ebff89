import { type Flight, useFlight } from "../session/flight.ts";
import { paced, useLive } from "../session/paced.tsx";
import { Canvas } from "./canvas.tsx";
import { Empty } from "./panel.tsx";
import { type Cell, type Column, type Pen, rule } from "./surface.ts";
import { useVisibleRows } from "./table.tsx";
import { type ComponentType, type ReactNode, useCallback, useState } from "react";

export type Line = readonly [text: string, pen: Pen];

interface Definition<Row> {
  readonly rowsOf: (flight: Flight) => readonly Row[];
  /** A heading, a relative width and the lines of a cell. Columns are aligned as numbers unless marked as text. */
  readonly columns: readonly (readonly [
    heading: string,
    width: number,
    linesOf: (row: Row, flight: Flight) => readonly Line[],
    align?: "text",
  ])[];
  readonly linesPerRow: number;
  readonly empty: readonly [title: string, text: string];
}

const LINE_PX = 18;
const ROW_PADDING_PX = 3;
const SPARE_ROWS_MAX = 30;

/** Makes a table that is painted on a canvas in every round. Screen readers get an ordinary one, once a second. */
export function liveTable<Row>({ rowsOf, columns, linesPerRow, empty }: Definition<Row>): ComponentType {
  const rowPx = linesPerRow * LINE_PX + 2 * ROW_PADDING_PX;
  const shareBefore = (end: number): number => columns.slice(0, end).reduce((sum, [, width]) => sum + width, 0);
  const places = columns.map(([, , , align], index): Column => {
    const [from, to] = [index, index + 1].map((end) => shareBefore(end) / shareBefore(columns.length));
    return { from, to, align: align === "text" ? "left" : "right" };
  });

  const headings = (
    <div className="headings" aria-hidden>
      {columns.map(([heading, , , align], index) => (
        <small key={heading} className={align} style={{ width: `${(places[index].to - places[index].from) * 100}%` }}>
          {heading}
        </small>
      ))}
    </div>
  );

  const cellsOf = (flight: Flight, rows: readonly Row[]): Cell[] => {
    const cells: Cell[] = [];
    for (const [index, row] of rows.entries()) {
      for (const [place, [, , linesOf]] of columns.entries())
        for (const [line, [text, pen]] of linesOf(row, flight).entries())
          cells.push({
            column: places[place],
            y: index * rowPx + ROW_PADDING_PX + line * LINE_PX,
            height: LINE_PX,
            text,
            pen,
          });
      cells.push(rule((index + 1) * rowPx - 1));
    }
    return cells;
  };

  const Spoken = paced(() => {
    const flight = useFlight();
    const textOf = (row: Row): string =>
      columns
        .map(
          ([heading, , linesOf]) =>
            `${heading}: ${linesOf(row, flight)
              .map(([text]) => text)
              .join(", ")}`,
        )
        .join(". ");
    return (
      <ul>
        {rowsOf(flight).map((row, index) => (
          <li key={index}>{textOf(row)}</li>
        ))}
      </ul>
    );
  }, 1_000);

  return function LiveTable(): ReactNode {
    const room = useRoom(rowsOf);
    const { ref, indexes, abovePx } = useVisibleRows({ count: room, rowPx });
    const [first, count] = [abovePx / rowPx, indexes.length];
    const visibleCells = useCallback(
      (flight: Flight) => cellsOf(flight, rowsOf(flight).slice(first, first + count)),
      [first, count],
    );
    return (
      <div className="scroll" ref={ref} tabIndex={0}>
        {room > 0 ? headings : <Empty title={empty[0]}>{empty[1]}</Empty>}
        <div style={{ contain: "strict", height: room * rowPx, paddingTop: abovePx }}>
          <Canvas heightPx={count * rowPx} cellsOf={visibleCells}>
            <Spoken />
          </Canvas>
        </div>
      </div>
    );
  };
}

/** A new height needs a layout and a new canvas, so a running desk keeps the rows that it is likely to need again. */
function useRoom(rowsOf: (flight: Flight) => readonly unknown[]): number {
  const [room, setRoom] = useState(0);
  useLive(
    useCallback(
      (flight) => {
        const count = rowsOf(flight).length;
        const spare = room - count;
        if (spare < 0 || spare > SPARE_ROWS_MAX || count === 0 || flight.status.phase !== "running") setRoom(count);
      },
      [room],
    ),
  );
  return room;
}
