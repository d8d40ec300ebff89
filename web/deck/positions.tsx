import { marketText, moneyDecimals, moneyText, priceText, quantityText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { type Line, liveTable } from "../parts/live-table.tsx";
import { Panel } from "../parts/panel.tsx";
import { type Pen, PENS } from "../parts/surface.ts";
import type { Money } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";
import { Holdings } from "./holdings.tsx";
import { Profit } from "../parts/figures.tsx";
import { roundedProfit } from "../../src/results/summary/desk-profit.ts";
import { paced } from "../session/paced.tsx";

const [HEADINGS_PX, ROW_PX, ROWS_SHOWN] = [25, 42, 3.5];
const GAIN: Pen = { font: "figures", colour: "buy", arrow: 1 };
const LOSS: Pen = { font: "figures", colour: "sell", arrow: -1 };
/** It keeps pace with the top bar, which shows the same total. */
const PacedProfit = paced(ProfitParts, 250);

export function PositionsPanel(): ReactNode {
  const { run, desk } = useFlight();
  return (
    desk && (
      <Panel title="Positions" note={`Net ${moneyText(desk.netExposure)}`}>
        <div style={{ height: HEADINGS_PX + ROW_PX * Math.min(ROWS_SHOWN, desk.positions.length) }}>
          {run.isOnBars === true ? <BacktestPositions /> : <DeskPositions />}
        </div>
        <PacedProfit />
        <Holdings />
      </Panel>
    )
  );
}

/** The same figures as in `status`. */
function ProfitParts(): ReactNode {
  const profit = useFlight().desk?.profit;
  if (profit === undefined) return null;
  const { total, realized, unrealized, fees, funding } = roundedProfit(profit, moneyDecimals());
  return (
    <dl className="profit-parts">
      {Object.entries({ Realized: realized, Open: unrealized, "Total P&L": total }).map(([label, amount]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>
            <Profit value={profit.total === null ? null : amount} />
          </dd>
        </div>
      ))}
      <div>
        <dt>Realized is after</dt>
        <dd>
          fees of {moneyText(fees)}
          {Number(funding) !== 0 &&
            ` and funding ${Number(funding) < 0 ? "paid" : "received"} of ${moneyText(funding.replace("-", ""))}`}
        </dd>
      </div>
    </dl>
  );
}

const DeskPositions = positionsTable({ name: 15, position: 11, profit: 9 });
/** Its last column also has each market's realized profit. */
const BacktestPositions = positionsTable({ name: 12, position: 9, profit: 14 });

function positionsTable(widths: Record<"name" | "position" | "profit", number>): ReturnType<typeof liveTable> {
  return liveTable({
    rowsOf: ({ desk }) => desk?.positions ?? [],
    linesPerRow: 2,
    empty: ["No positions", "The first fill opens one."],
    columns: [
      [
        "Instrument, price",
        widths.name,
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
        widths.position,
        ({ market, lots, costTicks }, { run }) =>
          lots === 0
            ? [["Flat", PENS.figures]]
            : [
                [quantityText(run, market, lots), PENS.large],
                [`at ${priceText(run, market, costTicks)}`, PENS.small],
              ],
      ],
      [
        "Open P&L",
        widths.profit,
        ({ unrealized, realized }) =>
          realized === undefined
            ? [profitLine(unrealized)]
            : [profitLine(unrealized), [`realized ${moneyText(realized)}`, PENS.small]],
      ],
    ],
  });
}

function profitLine(value: Money): Line {
  const amount = Number(value);
  return amount > 0 ? [`+${moneyText(value)}`, GAIN] : [moneyText(value), amount < 0 ? LOSS : PENS.muted];
}
