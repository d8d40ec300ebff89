import { durationText, labelText, marketText, priceText, quantityText } from "../format.ts";
import { liveTable } from "../parts/live-table.tsx";
import { PENS } from "../parts/surface.ts";
import type { ComponentType } from "react";

const SIDES = { buy: labelText("buy"), sell: labelText("sell") };

export const WorkingOrders: ComponentType = liveTable({
  rowsOf: ({ desk }) =>
    desk?.orders.toSorted((a, b) => a.market - b.market || (b.priceTicks ?? 0) - (a.priceTicks ?? 0)) ?? [],
  linesPerRow: 1,
  empty: ["No working orders", "An order stays here until it is filled or canceled."],
  columns: [
    ["Side", 23, ({ side, market }, { run }) => [[`${SIDES[side]} ${marketText(run, market)}`, PENS[side]]], "text"],
    ["Agent", 22, ({ agent }) => [[agent, PENS.text]], "text"],
    [
      "Price",
      17,
      ({ market, priceTicks }, { run }) => [
        [priceTicks === null ? "Market" : priceText(run, market, priceTicks), PENS.figures],
      ],
    ],
    ["Open", 12, ({ market, openLots }, { run }) => [[quantityText(run, market, openLots), PENS.figures]]],
    ["Filled", 11, ({ market, filledLots }, { run }) => [[quantityText(run, market, filledLots), PENS.figures]]],
    ["Age", 15, ({ sentNs }, { now }) => [[durationText(sentNs === null ? null : now.timeNs - sentNs), PENS.figures]]],
  ],
});
