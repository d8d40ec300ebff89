import { durationText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { paced } from "../session/paced.tsx";
import { Canvas, FONTS, MARGIN_PX, PADDING_PX, type Surface } from "../parts/canvas.tsx";
import { useVisibleRows } from "../parts/table.tsx";
import { Empty } from "../parts/panel.tsx";
import type { OrderView } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useRef } from "react";

const ROW_PX = 24;
const SPARE_ROWS_MAX = 30;
const BASELINE_PX = 16;
const CHARACTER_PX = 6;
/** Headings, with shares of the width. */
const COLUMNS = Object.entries({ Side: 0.23, Agent: 0.22, Price: 0.17, Open: 0.12, Filled: 0.11, Age: 0.15 });
const TEXT_COLUMNS = 2;

const HEADINGS = (
  <div className="headings" aria-hidden>
    {COLUMNS.map(([heading, share], column) => (
      <small key={heading} className={column < TEXT_COLUMNS ? "text" : undefined} style={{ width: `${share * 100}%` }}>
        {heading}
      </small>
    ))}
  </div>
);

export function WorkingOrders(): ReactNode {
  const flight = useFlight();
  const orders = sortedOrders(flight);
  // A new height needs a layout and a new canvas, so a running desk keeps the room that it is likely to need again.
  const room = useRef(0);
  const spare = room.current - orders.length;
  if (spare < 0 || spare > SPARE_ROWS_MAX || orders.length === 0 || flight.status.phase !== "running")
    room.current = orders.length;
  const { ref, indexes, abovePx } = useVisibleRows({ count: room.current, rowPx: ROW_PX });
  const visible = indexes.flatMap((index) => orders[index] ?? []);
  return (
    <div className="scroll" ref={ref} tabIndex={0}>
      {orders.length > 0 ? (
        HEADINGS
      ) : (
        <Empty title="No working orders">An order stays here until it is filled or canceled.</Empty>
      )}
      <div style={{ contain: "strict", height: room.current * ROW_PX, paddingTop: abovePx }}>
        <Canvas heightPx={indexes.length * ROW_PX} draw={(surface) => draw(surface, flight, visible)}>
          <OrderList />
        </Canvas>
      </div>
    </div>
  );
}

const OrderList = paced(() => {
  const flight = useFlight();
  return (
    <ul>
      {sortedOrders(flight).map((order, index) => {
        const [side, agent, price, open, filled, age] = cellsOf(flight, order);
        return <li key={index}>{`${side} at ${price} for ${agent}: ${open} open, ${filled} filled, age ${age}`}</li>;
      })}
    </ul>
  );
}, 1_000);

function sortedOrders({ desk }: Flight): OrderView[] {
  return desk?.orders.toSorted((a, b) => a.market - b.market || (b.priceTicks ?? 0) - (a.priceTicks ?? 0)) ?? [];
}

function cellsOf({ run, now }: Flight, order: OrderView): string[] {
  const { side, market, agent, priceTicks, openLots, filledLots, sentNs } = order;
  return [
    `${labelText(side)} ${marketText(run, market)}`,
    agent,
    priceTicks === null ? "Market" : priceText(run, market, priceTicks),
    quantityText(run, market, openLots),
    quantityText(run, market, filledLots),
    durationText(sentNs === null ? null : now.timeNs - sentNs),
  ];
}

function draw({ context, width, colours }: Surface, flight: Flight, orders: readonly OrderView[]): void {
  const rows = orders.map((order) => cellsOf(flight, order));
  context.fillStyle = colours.line;
  for (const row of rows.keys()) context.fillRect(0, (row + 1) * ROW_PX - 1, width, 1);
  let edge = 0;
  for (const [column, [, share]] of COLUMNS.entries()) {
    const left = Math.round(Math.max(MARGIN_PX, edge + PADDING_PX));
    edge += share * width;
    const right = Math.round(Math.min(width - MARGIN_PX, edge - PADDING_PX));
    const isText = column < TEXT_COLUMNS;
    context.font = isText ? FONTS.text : FONTS.figures;
    context.textAlign = isText ? "left" : "right";
    context.fillStyle = colours.text;
    for (const [row, cells] of rows.entries()) {
      if (column === 0) context.fillStyle = colours[orders[row].side];
      const text = isText ? shortened(cells[column], Math.ceil((right - left) / CHARACTER_PX)) : cells[column];
      context.fillText(text, isText ? left : right, row * ROW_PX + BASELINE_PX, right - left);
    }
  }
}

function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text;
}
