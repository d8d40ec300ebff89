import { durationText, priceText, quantityText } from "../format.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { paced, useLiveValue } from "../session/paced.tsx";
import { Canvas } from "../parts/canvas.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { ACROSS, type Cell, type Place, type Pen, PENS, rule } from "../parts/surface.ts";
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
const SPREAD_Y = DEPTH * ROW_PX;
const OWN: Place = { from: 0, to: 1 / 3, align: "right" };
const PRICE: Place = { from: 1 / 3, to: 2 / 3, align: "right" };
const SIZE: Place = { from: 2 / 3, to: 1, align: "left" };
const OWN_PENS: Record<SideName, Pen> = {
  buy: { font: "figures", colour: "buy" },
  sell: { font: "figures", colour: "sell" },
};

export function BookPanel(): ReactNode {
  const { desk, position } = useFlight();
  const state = useLiveValue(stateOf);
  const ageNs = position?.quoteAgeNs ?? null;
  return (
    <Panel title="Book" note={ageNs !== null && `Quote ${durationText(ageNs)} old`}>
      {state === "auction" && <Empty title="In auction">Its orders stay hidden until it ends.</Empty>}
      {state === "empty" && <Empty title="Empty book">Resting orders appear here.</Empty>}
      {state === "quoted" && (
        <div className="book scroll" ref={keepSpreadInSight} tabIndex={0}>
          <div className="headings" aria-hidden>
            <small>{desk && "Ours"}</small>
            <small>Price</small>
            <small className="text">Size</small>
          </div>
          <Canvas heightPx={2 * SPREAD_Y + SPREAD_PX} cellsOf={cellsOf}>
            <LevelList />
          </Canvas>
        </div>
      )}
    </Panel>
  );
}

/** In a panel that is too low for all levels, the best prices matter most. */
function keepSpreadInSight(book: HTMLDivElement): () => void {
  const observer = new ResizeObserver(() => (book.scrollTop = (book.scrollHeight - book.clientHeight) / 2));
  observer.observe(book);
  return () => observer.disconnect();
}

const LevelList = paced(() => {
  const flight = useFlight();
  return (
    <ul>
      <li>{spreadText(flight)}</li>
      {rungsOf(flight).map(({ side, own, price, size }, index) => (
        <li key={index}>{`${side === "buy" ? "Bid" : "Ask"} ${size} at ${price}${own && `, ours ${own}`}`}</li>
      ))}
    </ul>
  );
}, 1_000);

function stateOf({ now, market }: Flight): "quoted" | "auction" | "empty" {
  const { bids = [], asks = [], phase } = now.markets.at(market) ?? {};
  return bids.length + asks.length > 0 ? "quoted" : phase === "auction" ? "auction" : "empty";
}

function spreadText({ run, now, market }: Flight): string {
  const { bids = [], asks = [] } = now.markets.at(market) ?? {};
  return `Spread ${priceText(run, market, bids.length > 0 && asks.length > 0 ? asks[0][0] - bids[0][0] : null)}`;
}

/** From the highest price to the lowest. */
function rungsOf({ run, now, desk, market }: Flight): Rung[] {
  const { bids = [], asks = [] } = now.markets.at(market) ?? {};
  const largest = Math.max(...[...bids, ...asks].map(([, lots]) => lots));
  const rungs = (levels: readonly Level[], side: SideName): Rung[] =>
    levels.map(([ticks, lots], depth) => {
      let ownLots = 0;
      for (const order of desk?.orders ?? [])
        if (
          order.priceTicks === ticks &&
          order.market === market &&
          order.side === side &&
          !order.isStop &&
          !order.isAtDesk
        )
          ownLots += order.openLots;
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

function cellsOf(flight: Flight): Cell[] {
  const cells: Cell[] = [
    rule(SPREAD_Y),
    { place: ACROSS, y: SPREAD_Y + 1, height: SPREAD_PX - 2, text: spreadText(flight), pen: PENS.figures },
    rule(SPREAD_Y + SPREAD_PX - 1),
  ];
  for (const { side, depth, own, price, size, share } of rungsOf(flight)) {
    const y = side === "sell" ? SPREAD_Y - (depth + 1) * ROW_PX : SPREAD_Y + SPREAD_PX + depth * ROW_PX;
    cells.push(
      { place: OWN, y, height: ROW_PX, text: own, pen: OWN_PENS[side] },
      { place: PRICE, y, height: ROW_PX, text: price, pen: PENS.muted },
      { place: SIZE, y, height: ROW_PX, text: size, pen: PENS.muted, bar: share },
    );
  }
  return cells;
}
