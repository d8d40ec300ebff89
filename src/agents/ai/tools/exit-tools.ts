import { z } from "zod";

import type { Facts } from "../../decision-event.ts";
import type { Market } from "../../market.ts";
import { oneOf } from "../closed-schema.ts";
import { deny } from "../refusal.ts";
import type { TradingSession } from "../trading-session.ts";
import { resultOf } from "./proposal.ts";
import type { Tool, Turn } from "./tool.ts";
import { defineTool, requireUnrestricted } from "./tool.ts";

const trailBps = z
  .int()
  .min(1)
  .max(5_000)
  .optional()
  .describe("The stop then also follows the best price at this distance. Left out, an earlier trail goes on.");

/** Tools that move the exits of a position. No tool removes one. */
export function exitTools(session: TradingSession): readonly Tool[] {
  const { notation, settings } = session;
  const symbol = oneOf(notation.symbols);
  return [
    defineTool({
      name: "set_stop_loss",
      description: "Replaces the stop of your whole position in a symbol. A stop can only move closer to the market.",
      acts: true,
      input: { symbol, stop_price: z.string(), trail_bps: trailBps },
      withheld: settings.toolSet === 2 ? undefined : "trail_bps",
      run: (input, turn) => {
        const market = notation.market(input.symbol);
        return moveExit(session, turn, {
          market,
          exit: "stopTicks",
          ticks: notation.ticks(market, "stop_price", input.stop_price),
          trailShare: input.trail_bps === undefined ? undefined : input.trail_bps / 10_000,
        });
      },
    }),
    defineTool({
      name: "set_take_profit",
      description:
        "Replaces the take-profit of your whole position in a symbol. To close now, use place_market_order with effect reduce.",
      acts: true,
      input: { symbol, take_profit_price: z.string() },
      run: (input, turn) => {
        requireUnrestricted(turn);
        const market = notation.market(input.symbol);
        return moveExit(session, turn, {
          market,
          exit: "profitTicks",
          ticks: notation.ticks(market, "take_profit_price", input.take_profit_price),
        });
      },
    }),
  ];
}

interface ExitMove {
  readonly market: Market;
  readonly exit: "stopTicks" | "profitTicks";
  readonly ticks: number;
  readonly trailShare?: number | undefined;
}

function moveExit(session: TradingSession, turn: Turn, { market, exit, ticks, trailShare }: ExitMove): Facts {
  const { account, notation } = session;
  const { lots, averageTicks, exits } = account.holding(market);
  if (lots === 0) deny("noPosition", "There is no position. Give an entry its exits when you place it.");
  const isStop = exit === "stopTicks";
  const touchTicks = account.market(market)[lots > 0 ? "bidTicks" : "askTicks"];
  const isBelow = lots > 0 === isStop;
  if (touchTicks === 0) deny("staleReference", "The market has no price on that side. The present exits stay.");
  if (isBelow ? ticks >= touchTicks : ticks <= touchTicks)
    deny(
      isStop ? "stopOnWrongSide" : "takeProfitOnWrongSide",
      `The price must be ${isBelow ? "below" : "above"} ${notation.price(market, touchTicks)}.`,
    );
  const before = [...new Set(exits.flatMap((each) => each[exit] ?? []))];
  // The risk stage has allowed the position for the loss at its stop.
  const tighter = isStop ? before.find((old) => lots * (old - ticks) > 0) : undefined;
  if (tighter !== undefined)
    deny("stopWidened", `A stop stands at ${notation.price(market, tighter)}, and can only move closer to the market.`);
  if (!account.setExits(market, { [exit]: ticks, ...(trailShare !== undefined && { trailShare }) }))
    deny("exitsBusy", "The exits cannot be changed now. They stay as they are.");
  session.memoryOf(market).decision = turn.decision;
  if (turn.restriction === "outsideText") session.trades.sway(market);
  // A trail may have put the stop nearer at once.
  const mayTrail = isStop && session.settings.toolSet === 2;
  const newTicks = mayTrail ? (account.holding(market).exits.at(0)?.stopTicks ?? ticks) : ticks;
  const result = resultOf(
    account.market(market),
    { side: lots > 0 ? "buy" : "sell", qtyLots: Math.abs(lots) },
    averageTicks,
    newTicks,
  );
  return {
    status: "accepted",
    old_prices: before.map((old) => notation.price(market, old)),
    new_price: notation.price(market, newTicks),
    pnl_there: notation.money(Math.round(result)),
  };
}
