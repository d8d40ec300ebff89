import { durationText, priceText, quantityText } from "../format.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { paced } from "../session/paced.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { Canvas, FONTS, MARGIN_PX, PADDING_PX, type Surface } from "../parts/canvas.tsx";
import type { Level, SideName } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";

/** One level of the book. */
interface Rung {
  readonly side: SideName;
  /** 0 for the best price. */
  readonly depth: number;
  readonly own: string;
  readonly price: string;
  readonly size: string;
  /** Its size as a share of the largest. */
  readonly share: number;
}

const DEPTH = 10;
const ROW_PX = 16;
const SPREAD_PX = 24;
const HEIGHT_PX = 2 * DEPTH * ROW_PX + SPREAD_PX;
const BASELINE_PX = 12;

export function BookPanel(): ReactNode {
  const flight = useFlight();
  const { run, now, desk, market } = flight;
  const { bids = [], asks = [], phase } = now.markets.at(market) ?? {};
  const spreadTicks = bids.length > 0 && asks.length > 0 ? asks[0][0] - bids[0][0] : null;
  return (
    <Panel title="Book" note={<QuoteAge />}>
      {bids.length + asks.length === 0 ? (
        phase === "auction" ? (
          <Empty title="In auction">Its orders stay hidden until it ends.</Empty>
        ) : (
          <Empty title="Empty book">Resting orders appear here.</Empty>
        )
      ) : (
        <div className="book">
          <div className="headings" aria-hidden>
            <small>{desk && "Ours"}</small>
            <small>Price</small>
            <small className="text">Size</small>
          </div>
          <Canvas heightPx={HEIGHT_PX} draw={(surface) => draw(surface, rungsOf(flight))}>
            <LevelList />
          </Canvas>
          <p>{`Spread ${priceText(run, market, spreadTicks)}`}</p>
        </div>
      )}
    </Panel>
  );
}

const QuoteAge = paced(() => {
  const { desk, market } = useFlight();
  const ageNs = desk?.positions.find((position) => position.market === market)?.quoteAgeNs ?? null;
  return ageNs !== null && `Quote ${durationText(ageNs)} old`;
}, 500);

const LevelList = paced(
  () => (
    <ul>
      {rungsOf(useFlight()).map(({ side, own, price, size }, index) => (
        <li key={index}>{`${side === "buy" ? "Bid" : "Ask"} ${size} at ${price}${own && `, ours ${own}`}`}</li>
      ))}
    </ul>
  ),
  1_000,
);

/** From the highest price to the lowest. */
function rungsOf({ run, now, desk, market }: Flight): Rung[] {
  const { bids = [], asks = [] } = now.markets.at(market) ?? {};
  const largest = Math.max(...[...bids, ...asks].map(([, lots]) => lots));
  const rungs = (levels: readonly Level[], side: SideName): Rung[] =>
    levels.map(([ticks, lots], depth) => {
      const ownLots = (desk?.orders ?? [])
        .filter((order) => order.priceTicks === ticks && order.market === market && order.side === side)
        .reduce((sum, { openLots }) => sum + openLots, 0);
      return {
        side,
        depth,
        own: ownLots > 0 ? quantityText(run, market, ownLots) : "",
        price: priceText(run, market, ticks),
        size: quantityText(run, market, lots),
        share: lots / largest,
      };
    });
  return [...rungs(asks, "sell").reverse(), ...rungs(bids, "buy")];
}

function draw({ context, width, colours }: Surface, rungs: readonly Rung[]): void {
  const third = Math.round(width / 3);
  const barX = 2 * third + PADDING_PX;
  const write = (column: "own" | "price" | "size", x: number, rows = rungs): void => {
    for (const rung of rows) context.fillText(rung[column], x, topOf(rung) + BASELINE_PX, third - 2 * PADDING_PX);
  };
  context.font = FONTS.figures;
  context.fillStyle = colours.bar;
  for (const rung of rungs)
    context.fillRect(barX, topOf(rung) + 1, Math.round(rung.share * (width - barX - MARGIN_PX)), ROW_PX - 2);
  context.fillStyle = colours.muted;
  context.textAlign = "left";
  write("size", barX + PADDING_PX);
  context.textAlign = "right";
  write("price", 2 * third - PADDING_PX);
  for (const side of ["buy", "sell"] as const) {
    const ours = rungs.filter((rung) => rung.side === side && rung.own !== "");
    context.fillStyle = colours[side];
    write("own", third - PADDING_PX, ours);
  }
}

function topOf({ side, depth }: Rung): number {
  return side === "sell" ? (DEPTH - 1 - depth) * ROW_PX : (DEPTH + depth) * ROW_PX + SPREAD_PX;
}
