import { type Flight, useFlight } from "../session/flight.ts";
import { paced, useLive } from "../session/paced.tsx";
import { useIsPhone } from "../session/phone.ts";
import { Canvas } from "./canvas.tsx";
import { Empty } from "./panel.tsx";
import { ACROSS, type Cell, type Pen, PENS, type Place, rule, styleOf } from "./surface.ts";
import { type Column, type Minor, TableRows, useVisibleRows, withoutMinor } from "./table.tsx";
import { type ComponentType, type MouseEvent, type ReactNode, useCallback, useRef, useState } from "react";

export type Line = readonly [text: string, pen: Pen, tooltip?: string];

/** As a table's column, but with the lines of a cell. */
export type LiveColumn<Row> = readonly [
  heading: string,
  width: number,
  linesOf: (row: Row, flight: Flight) => readonly Line[],
  align?: "text",
];

interface Definition<Row> {
  readonly rowsOf: (flight: Flight) => readonly Row[];
  readonly columns: readonly LiveColumn<Row>[];
  readonly onRow?: (row: Row, flight: Flight) => void;
  readonly minor?: Minor;
  readonly linesPerRow?: number;
  readonly empty: readonly [title: string, text: string];
}

const LINE_PX = 18;
const ROW_PADDING_PX = 3;
const SPARE_ROWS_MAX = 30;
const SPOKEN_ROWS_MAX = 30;

/** Makes a table that is painted live while the run moves. Otherwise it is an ordinary one, to copy from. */
export function liveTable<Row>(definition: Definition<Row>): ComponentType {
  const Whole = tableOf(definition);
  const Narrow = tableOf({ ...definition, columns: withoutMinor(definition.columns, definition.minor ?? []) });
  return function FittedTable(): ReactNode {
    return useIsPhone() ? <Narrow /> : <Whole />;
  };
}

function tableOf<Row>({ rowsOf, columns, linesPerRow = 1, empty, onRow }: Definition<Row>): ComponentType {
  const rowPx = linesPerRow * LINE_PX + 2 * ROW_PADDING_PX;
  const places = placesOf(columns);

  const headings = (
    <div className="headings" aria-hidden>
      {columns.map(([heading, , , align], index) => (
        <small key={heading} className={align} style={{ width: `${(places[index].to - places[index].from) * 100}%` }}>
          {heading}
        </small>
      ))}
    </div>
  );

  const cellsOf = (flight: Flight, first: number, count: number): Cell[] => {
    const rows = rowsOf(flight);
    if (rows.length === 0) return [{ place: ACROSS, y: 0, height: rowPx, text: empty[0], pen: PENS.muted }];
    const cells: Cell[] = [];
    rows.slice(first, first + count).forEach((row, index) => {
      const top = index * rowPx + ROW_PADDING_PX;
      columns.forEach(([, , linesOf], column) =>
        linesOf(row, flight).forEach(([text, pen], line) =>
          cells.push({ place: places[column], y: top + line * LINE_PX, height: LINE_PX, text, pen }),
        ),
      );
      cells.push(rule((index + 1) * rowPx - 1));
    });
    return cells;
  };

  const Spoken = paced(() => {
    const flight = useFlight();
    const textOf = (row: Row): string =>
      columns.map(([heading, , linesOf]) => `${heading}: ${spoken(linesOf(row, flight))}. `).join("");
    const rows = rowsOf(flight).slice(0, SPOKEN_ROWS_MAX);
    return (
      <ul>
        {rows.map((row, index) => (
          <li key={index}>{textOf(row)}</li>
        ))}
      </ul>
    );
  }, 1_000);

  return function LiveTable(): ReactNode {
    const flight = useFlight();
    const room = useRoom(rowsOf);
    const stillRows = isMoving(flight) ? undefined : rowsOf(flight);
    const count = stillRows?.length ?? room;
    const visible = useVisibleRows({ count, rowPx });
    const [first, shown] = [visible.abovePx / rowPx, visible.indexes.length];
    const painted = useRef(flight);
    const visibleCells = useCallback(
      (newest: Flight) => cellsOf((painted.current = newest), first, shown),
      [first, shown],
    );
    const onClick = ({ clientY, currentTarget }: MouseEvent): void => {
      const row = rowsOf(painted.current).at(Math.floor((clientY - currentTarget.getBoundingClientRect().top) / rowPx));
      if (row !== undefined) onRow?.(row, flight);
    };
    return (
      <div className="scroll" ref={visible.ref} tabIndex={0}>
        {count === 0 && <Empty title={empty[0]}>{empty[1]}</Empty>}
        {stillRows ? (
          count > 0 && (
            <TableRows
              rows={stillRows}
              columns={ordinary(columns, flight)}
              rowPx={rowPx}
              visible={visible}
              onRow={onRow && ((row: Row) => onRow(row, flight))}
            />
          )
        ) : (
          <>
            {count > 0 && headings}
            <div
              className={onRow && "linked"}
              onClick={onClick}
              style={{ contain: "strict", height: count * rowPx, paddingTop: visible.abovePx }}
            >
              <Canvas heightPx={shown * rowPx} cellsOf={visibleCells}>
                <Spoken />
              </Canvas>
            </div>
          </>
        )}
      </div>
    );
  };
}

function isMoving({ status, past }: Flight): boolean {
  return status.phase === "running" && past === undefined;
}

function spoken(lines: readonly Line[]): string {
  return lines.map(([text]) => text).join(", ");
}

function placesOf<Row>(columns: readonly LiveColumn<Row>[]): Place[] {
  const widthBefore = (end: number): number => columns.slice(0, end).reduce((sum, [, width]) => sum + width, 0);
  return columns.map(([, , , align], index) => ({
    from: widthBefore(index) / widthBefore(columns.length),
    to: widthBefore(index + 1) / widthBefore(columns.length),
    align: align === "text" ? "left" : "right",
  }));
}

function ordinary<Row>(columns: readonly LiveColumn<Row>[], flight: Flight): Column<Row>[] {
  const lineOf = ([text, pen, tooltip]: Line, index: number): ReactNode => (
    <div key={index} title={tooltip ?? text} style={styleOf(pen, LINE_PX)}>
      <span className={pen.arrow && `arrow ${pen.arrow > 0 ? "gain" : "loss"}`}>{text}</span>
    </div>
  );
  return columns.map(([heading, width, linesOf, align]) => [
    heading,
    width,
    (row) => linesOf(row, flight).map(lineOf),
    align,
  ]);
}

/** A new height needs a layout, so a moving table keeps rows that it is likely to need, even while it is empty. */
function useRoom(rowsOf: (flight: Flight) => readonly unknown[]): number {
  const [room, setRoom] = useState(0);
  useLive(
    useCallback(
      (flight) => {
        const count = rowsOf(flight).length;
        if (count > room || room - count > 2 * SPARE_ROWS_MAX)
          setRoom(count + Math.min(SPARE_ROWS_MAX, Math.floor(count / 4)));
      },
      [room],
    ),
  );
  return room;
}
