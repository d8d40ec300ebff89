import type { Market } from "../../agents/market.ts";
import type { BarRequest, HandlerStopwatch } from "../../agents/strategy/strategy-port.ts";
import type { DeskStopwatch, GivenData } from "../../desk/model/desk-stopwatch.ts";

/** Tells a desk's stopwatch on which data an agent's handlers decide. @param all the desk's markets */
export function handlerStopwatch(
  stopwatch: DeskStopwatch,
  agent: number,
  { markets: traded, watched = [], intervalMs }: Pick<BarRequest, "markets" | "watched" | "intervalMs">,
  all: readonly Market[],
): HandlerStopwatch {
  const markets = [...traded, ...watched].map((market) => all.indexOf(market));
  const bars: GivenData = { markets, intervalMs };
  const dataOf: Partial<Record<string, GivenData>> = {
    onBar: bars,
    onBars: bars,
    onBook: { markets, intervalMs: undefined },
  };
  return {
    began: (handler) => stopwatch.given?.(agent, dataOf[handler]),
    ended: (send) => (stopwatch.decided === undefined ? send() : stopwatch.decided(agent, send)),
  };
}
