import { marketText, moneyText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { type Line, liveTable } from "../parts/live-table.tsx";
import { Panel } from "../parts/panel.tsx";
import { type Pen, PENS } from "../parts/surface.ts";
import type { Money } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";
import { Holdings } from "./holdings.tsx";

const [HEADINGS_PX, ROW_PX, ROWS_SHOWN] = [25, 42, 3.5];
const GAIN: Pen = { font: "figures", colour: "buy", arrow: 1 };
const LOSS: Pen = { font: "figures", colour: "sell", arrow: -1 };

export function PositionsPanel(): ReactNode {
  const { desk } = useFlight();
  return (
    desk && (
      <Panel title="Positions" note={`Net ${moneyText(desk.netExposure)}`}>
        <div style={{ height: HEADINGS_PX + ROW_PX * Math.min(ROWS_SHOWN, desk.positions.length) }}>
          <Positions />
        </div>
        <Holdings />
      </Panel>
    )
  );
}

const Positions = liveTable({
  rowsOf: ({ desk }) => desk?.positions ?? [],
  linesPerRow: 2,
  empty: ["No positions", "The first fill opens one."],
  columns: [
    [
      "Instrument, price",
      11,
      ({ market, lots, exitTicks }, { run, now }) => [
        [marketText(run, market), PENS.strong],
        // The open P&L counts what closing would get.
        exitTicks === undefined
          ? [`last ${priceText(run, market, now.markets[market].lastTicks)}`, PENS.small]
          : [`${lots > 0 ? "bid" : "ask"} ${priceText(run, market, exitTicks)}`, PENS.small],
      ],
      "text",
    ],
    [
      "Position, cost",
      10,
      ({ market, lots, costTicks }, { run }) =>
        lots === 0
          ? [["Flat", PENS.figures]]
          : [
              [quantityText(run, market, lots), PENS.large],
              [`at ${priceText(run, market, costTicks)}`, PENS.small],
            ],
    ],
    [
      "Open, realized P&L",
      13,
      ({ unrealized, realized }) => [profitLine(unrealized), [moneyText(realized), PENS.small]],
    ],
  ],
});

function profitLine(value: Money): Line {
  const amount = Number(value);
  return amount > 0 ? [`+${moneyText(value)}`, GAIN] : [moneyText(value), amount < 0 ? LOSS : PENS.muted];
}
