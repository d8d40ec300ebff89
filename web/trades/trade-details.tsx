import { barsText, labelText, moneyText, plainText, UNKNOWN } from "../format.ts";
import { useFlight, type Flight } from "../session/flight.ts";
import { atTime } from "../session/address.ts";
import { FactList, Profit } from "../parts/figures.tsx";
import { Empty, Panel, Tabs } from "../parts/panel.tsx";
import { Candles } from "./trade-chart.tsx";
import { exitReasonText } from "../../src/runs/dashboard/trades/exit-reason-text.ts";
import type { RoundTrip } from "../../src/results/performance/track-record.ts";
import type { Candle, ShownTrade, TradeChart } from "../../src/runs/dashboard/trades/trade-views.ts";
import type { ReactNode } from "react";
import { candleAt, priceBeforeSplit } from "./lines.ts";
import type { Drawing } from "./chart-series.ts";
import { OpeningAdvicePanel } from "../decisions/question.tsx";

export function tradeTitle({ side, qty, instrument, legs }: RoundTrip): string {
  return `${legs === undefined ? labelText(side) : "Hedged"} ${plainText(qty)} ${instrument}`;
}

interface Subject {
  readonly shown: ShownTrade;
  /** Left out where all trades are of one strategy. */
  readonly owner: string | undefined;
  readonly timeText: (timeMs: number) => string;
  readonly onLeg: (leg: number) => void;
}

/** The chart of a trade or of one of its legs, its facts, what its strategy saw, and the adviser's answer that opened it. */
export function TradeDetails({ shown: chart, owner, timeText, onLeg }: Subject): ReactNode {
  const flight = useFlight();
  const { run, status, go } = flight;
  const { legs, profit: profitOfAll } = chart.trade;
  const trade = legs?.[chart.leg] ?? chart.trade;
  const { entryMs, exitMs, exitReason, instrument } = trade;
  const market = run.markets.findIndex(
    ({ symbol, venue }) => [symbol, `${symbol}@${venue}`].includes(instrument) && venue === (trade.venue ?? venue),
  );
  const own = chart.candles;
  const candles = own.length > 0 ? own : marketCandles(flight, market, entryMs);
  const paid = run.isOnBars === true ? priceBeforeSplit(trade, chart) : undefined;
  const ofOwner = (title: string): string => (owner === undefined ? title : `${owner}: ${title}`);
  const levels = (name: "stop" | "target"): string => {
    const prices = chart.exits.flatMap((each) => each[name] ?? []);
    if (prices.length === 0) return status.showsStoredTrades === true ? UNKNOWN : "None";
    return [...new Set([prices[0], prices.at(-1)])].map(plainText).join(", moved to ");
  };
  const [atEntry, atExit] = [entryMs, exitMs].map((timeMs) =>
    own.findLast((each) => each.timeMs + each.lengthMs <= timeMs),
  );
  const seen = (candle: Candle | undefined): Record<string, number> => ({
    ...(candle && { Close: candle.close, Volume: candle.volume }),
    ...candle?.lines,
  });
  return (
    <>
      <Panel
        title="Trade"
        tabs={
          legs === undefined ? (
            <h2>{ofOwner(tradeTitle(trade))}</h2>
          ) : (
            <Tabs labels={legs.map((leg) => ofOwner(legTitle(leg)))} selected={chart.leg} onSelect={onLeg} />
          )
        }
        note={
          <>
            {legs && (
              <>
                All legs <Profit value={String(profitOfAll)} />{" "}
              </>
            )}
            {candles.length > 0 &&
              `${barsText(candles[0].lengthMs * 1e6)} of the ${own.length > 0 ? "strategy" : "market"}${chart.isCut ? ", without the trade’s middle" : ""}`}
          </>
        }
      >
        {candles.length > 0 ? (
          <Candles
            label={`${candles.length} candles of ${trade.instrument} around the trade`}
            drawing={tradeDrawing(trade, { ...chart, candles })}
            timeText={timeText}
          />
        ) : (
          <Empty title="No candles">None were kept for the time of this trade.</Empty>
        )}
      </Panel>
      <Panel
        title="Entry and exit"
        note={
          status.can.includes("seek") &&
          market >= 0 && (
            <button
              className="button"
              onClick={() =>
                go({ ...atTime(entryMs * 1e6), view: "deck", market: String(market), chart: chart.trade.member })
              }
            >
              Show in overview
            </button>
          )
        }
      >
        <FactList
          facts={{
            Entry: `${plainText(paid ?? trade.entryPrice)} at ${timeText(entryMs)}${paid === undefined ? "" : `, ${plainText(trade.entryPrice)} after splits`}`,
            Tag: trade.tag ?? "None",
            Stop: levels("stop"),
            "Take-profit": levels("target"),
            Exit: exitReason === undefined ? "Still open" : `${plainText(trade.exitPrice)} at ${timeText(exitMs)}`,
            "Exit reason": exitReason === undefined ? UNKNOWN : exitReasonText(exitReason),
            [`P&L after costs of ${moneyText(String(trade.fees + trade.funding))}`]: (
              <Profit value={String(trade.profit)} />
            ),
          }}
        />
      </Panel>
      <Panel title="What the strategy saw" note="At the last close before">
        {own.length === 0 ? (
          <Empty title="No indicators">
            {status.showsStoredTrades === true
              ? "This run has not stored them."
              : "They are kept for agents on bars. Decisions has what others saw at each order."}
          </Empty>
        ) : (
          <table className="table seen">
            <thead>
              <tr>
                <th className="text">Value</th>
                <th>Entry</th>
                <th>{exitReason === undefined ? "Now" : "Exit"}</th>
              </tr>
            </thead>
            <tbody>
              {Object.keys({ ...seen(atEntry), ...seen(atExit) }).map((name) => (
                <tr key={name}>
                  <td className="text" title={name}>
                    {name}
                  </td>
                  <td>{plainText(seen(atEntry)[name])}</td>
                  <td>{plainText(seen(atExit)[name])}</td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </Panel>
      {chart.question && <OpeningAdvicePanel record={chart.question} />}
    </>
  );
}

function legTitle(leg: RoundTrip): string {
  return leg.venue === undefined ? tradeTitle(leg) : `${tradeTitle(leg)}@${leg.venue}`;
}

function tradeDrawing(trade: RoundTrip, { candles, exits, fills }: TradeChart): Drawing {
  const { entryMs, exitMs, entryPrice, side, tag, exitReason } = trade;
  const isEntry = (fill: (typeof fills)[number]): boolean => (fill.side === "buy") === (side === "long");
  const labels = new Map([
    [fills.find(isEntry), tag],
    [fills.findLast((fill) => !isEntry(fill)), exitReason && exitReasonText(exitReason)],
  ]);
  const [first, last] = [candleAt(candles, entryMs), candleAt(candles, exitMs)];
  // The labels of a long trade's fills need more room than a few candles give.
  const margin = Math.floor((last - first) / 10);
  return {
    candles,
    exits,
    fills: fills.map((fill) => ({ ...fill, label: labels.get(fill) })),
    trade: { entryMs, exitMs, entryPrice },
    firstSight: {
      from: Math.max(-2, first - 50) - margin,
      to: Math.min(last + 25, candles.length + 10) + margin,
    },
  };
}

/** The deck's candles, for an agent that has none of its own; none if they begin after the trade. */
function marketCandles({ run, live }: Flight, market: number, entryMs: number): Candle[] {
  const bars = live.history.bars.filter((bar) => bar.market === market);
  if (bars.length === 0 || bars[0].timeNs > entryMs * 1e6 + run.barNs) return [];
  const [tick, lot] = [run.markets[market].tick, run.markets[market].lot].map(Number);
  return Array.from(
    new Map(bars.map((bar) => [bar.timeNs, bar])).values(),
    ({ timeNs, open, high, low, close, lots }) => ({
      timeMs: timeNs / 1e6,
      lengthMs: run.barNs / 1e6,
      open: open * tick,
      high: high * tick,
      low: low * tick,
      close: close * tick,
      volume: lots * lot,
      lines: {},
    }),
  );
}
