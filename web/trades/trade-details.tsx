import { durationText, labelText, moneyText, plainText, UNKNOWN } from "../format.ts";
import { useFlight, type Flight } from "../session/flight.ts";
import { atTime } from "../session/address.ts";
import { useFetched } from "../session/fetched.ts";
import { FactList, Profit } from "../parts/figures.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { Candles } from "./trade-chart.tsx";
import type { Candle, TradeChart, TradeView } from "../../src/runs/dashboard/trades/trade-views.ts";
import type { ReactNode } from "react";
import { candleAt, priceBeforeSplit } from "./lines.ts";
import type { Drawing } from "./chart-series.ts";
import { OpeningAdvicePanel } from "../decisions/question.tsx";

export const RENEW_MS = 2_000;
const EXIT_REASONS = new Map(
  Object.entries({
    stop: "Stop",
    takeProfit: "Take-profit",
    order: "An order without a tag",
    operator: "Closed by the operator",
    outside: "Closed outside the desk",
  }),
);

export function tradeTitle({ side, qty, instrument }: TradeView): string {
  return `${labelText(side)} ${plainText(qty)} ${instrument}`;
}

/** The chart of a trade, its facts, what its strategy saw, and the adviser's answer that opened it. */
export function TradeDetails({
  trade,
  timeText,
}: {
  trade: TradeView;
  timeText: (timeMs: number) => string;
}): ReactNode {
  const flight = useFlight();
  const { run, desk, status, go } = flight;
  const { key, entryMs, exitMs, exitReason } = trade;
  const path = `api/trade?${new URLSearchParams({ key, desk: desk?.name ?? "" }).toString()}`;
  const { value: chart, error } = useFetched<TradeChart>(
    path,
    `${exitReason} ${status.phase}`,
    status.phase === "running" ? RENEW_MS : undefined,
  );
  const market = run.markets.findIndex(
    ({ symbol, venue }) => symbol === trade.instrument && venue === (trade.venue ?? venue),
  );
  const own = chart?.candles ?? [];
  const candles = chart === undefined || own.length > 0 ? own : marketCandles(flight, market, entryMs);
  const paid = run.isOnBars === true ? chart && priceBeforeSplit(trade, chart) : undefined;
  const levels = (name: "stop" | "target"): string => {
    const prices = chart?.exits.flatMap((each) => each[name] ?? []);
    if (prices === undefined || status.showsStoredTrades === true) return UNKNOWN;
    return prices.length === 0 ? "None" : [...new Set([prices[0], prices.at(-1)])].map(plainText).join(", moved to ");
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
        tabs={<h2>{tradeTitle(trade)}</h2>}
        note={
          candles.length > 0 &&
          `${durationText(candles[0].lengthMs * 1e6)} bars of the ${own.length > 0 ? "strategy" : "market"}${chart?.isCut ? ", without the trade’s middle" : ""}`
        }
      >
        {chart && candles.length > 0 ? (
          <Candles
            label={`${candles.length} candles of ${trade.instrument} around the trade`}
            drawing={tradeDrawing(trade, { ...chart, candles })}
            timeText={timeText}
          />
        ) : (
          <Empty title={chart || error ? "No candles" : "Loading the candles"}>
            {error ?? (chart && "None were kept for the time of this trade.")}
          </Empty>
        )}
      </Panel>
      <Panel
        title="Entry and exit"
        note={
          status.can.includes("seek") &&
          market >= 0 && (
            <button
              className="button"
              onClick={() => go({ ...atTime(entryMs * 1e6), view: "deck", market: String(market) })}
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
            "Exit reason": exitReason === undefined ? UNKNOWN : (EXIT_REASONS.get(exitReason) ?? exitReason),
            [`P&L after costs of ${moneyText(String(trade.fees + trade.funding))}`]: (
              <Profit value={String(trade.profit)} />
            ),
          }}
        />
      </Panel>
      <Panel title="What the strategy saw" note="At the last close before">
        {own.length === 0 ? (
          chart && (
            <Empty title="No indicators">
              {status.showsStoredTrades === true
                ? "They come from a replay of the run."
                : "They are kept for agents on bars. Decisions has what others saw at each order."}
            </Empty>
          )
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
      {chart?.question && <OpeningAdvicePanel record={chart.question} />}
    </>
  );
}

function tradeDrawing(trade: TradeView, { candles, exits, fills }: TradeChart): Drawing {
  const { entryMs, exitMs, entryPrice, side, tag, exitReason } = trade;
  const isEntry = (fill: (typeof fills)[number]): boolean => (fill.side === "buy") === (side === "long");
  const labels = new Map([
    [fills.find(isEntry), tag],
    [fills.findLast((fill) => !isEntry(fill)), exitReason],
  ]);
  return {
    candles,
    exits,
    fills: fills.map((fill) => ({ ...fill, label: labels.get(fill) })),
    trade: { entryMs, exitMs, entryPrice },
    firstSight: {
      from: Math.max(-2, candleAt(candles, entryMs) - 50),
      to: Math.min(candleAt(candles, exitMs) + 25, candles.length + 10),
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
