import { z } from "zod";

import type { SideName } from "../../../model/side.ts";
import type { Facts } from "../../decision-event.ts";
import { positionFacts, withinBudget } from "../account-facts.ts";
import { oneOf } from "../closed-schema.ts";
import { deny } from "../refusal.ts";
import type { Rationale } from "../trader-memory.ts";
import { shortened } from "../trader-memory.ts";
import type { TradingSession } from "../trading-session.ts";
import { findOrder, modify, place } from "./order-actions.ts";
import type { Proposal } from "./proposal.ts";
import { checkProposal, preview, resultOf, verdictFacts } from "./proposal.ts";
import type { Tool, Turn } from "./tool.ts";
import { defineTool, plan, reason, requireUnrestricted } from "./tool.ts";

interface OrderInput extends Rationale {
  readonly symbol: string;
  readonly side: SideName;
  readonly effect: "open" | "reduce";
  readonly base_quantity: string;
  readonly limit_price?: string | undefined;
  readonly stop_price?: string | undefined;
  readonly take_profit_price?: string | undefined;
}

/** Tools that size, try, place, change and cancel orders. */
export function orderTools(session: TradingSession): readonly Tool[] {
  const { agent, notation, orders } = session;
  const direction = { symbol: oneOf(notation.symbols), side: oneOf(["buy", "sell"]) };
  const order = {
    ...direction,
    effect: oneOf(["open", "reduce"]).describe("open starts or adds to a position; reduce can only make one smaller."),
    base_quantity: z.string().describe("In units of the instrument, not in money."),
    stop_price: z.string().optional(),
    take_profit_price: z.string().optional(),
  };
  return [
    defineTool({
      name: "calculate_position_size",
      description:
        "The largest base_quantity that loses at most risk_bps of the equity at the stop, fees included, and that the desk would allow now. Names the limit that binds.",
      input: { ...direction, entry_price: z.string(), stop_price: z.string(), risk_bps: z.int().min(1).max(10_000) },
      run: (input, turn) => {
        const market = notation.market(input.symbol);
        const limitTicks = notation.ticks(market, "entry_price", input.entry_price);
        const stopTicks = notation.ticks(market, "stop_price", input.stop_price);
        return sizeFacts(session, turn, { market, side: input.side, limitTicks, stopTicks }, input.risk_bps);
      },
    }),
    defineTool({
      name: "simulate_order",
      description:
        "What the desk would decide about an order now, with its risk and reward. Sends nothing. Without limit_price it is a market order.",
      input: { ...order, limit_price: z.string().optional() },
      run: (input, turn) => {
        const proposal = proposalOf(session, input);
        checkProposal(session, turn, proposal);
        const { status, ...facts } = verdictFacts(session, proposal, preview(session, proposal));
        return { would_be: status, ...facts };
      },
    }),
    defineTool({
      name: "place_market_order",
      description:
        "Trades at once at the best prices, and pays the spread. The desk may cut or deny it. Stop and take-profit belong to the position and work while you sleep.",
      acts: true,
      input: { reason, ...order, plan: plan.optional() },
      run: (input, turn) => place(session, turn, proposalOf(session, input), "IOC"),
    }),
    defineTool({
      name: "place_limit_order",
      description:
        "Trades at limit_price or better. GTC rests until canceled, IOC takes what is there, FOK takes all or nothing. Otherwise like place_market_order.",
      acts: true,
      input: {
        reason,
        ...order,
        limit_price: z.string(),
        time_in_force: oneOf(["GTC", "IOC", "FOK"]),
        plan: plan.optional(),
      },
      run: (input, turn) => place(session, turn, proposalOf(session, input), input.time_in_force),
    }),
    closingTool(session),
    defineTool({
      name: "modify_order",
      description:
        "Changes price and quantity of a resting limit order. new_total_quantity includes what is filled. Its exits stay.",
      acts: true,
      input: { order_id: z.string(), new_limit_price: z.string(), new_total_quantity: z.string() },
      run: (input, turn) => {
        const found = findOrder(session, input.order_id);
        const priceTicks = notation.ticks(found.market, "new_limit_price", input.new_limit_price);
        return modify(session, turn, found, {
          priceTicks,
          qtyLots: notation.lots(found.market, "new_total_quantity", input.new_total_quantity),
        });
      },
    }),
    defineTool({
      name: "cancel_order",
      description: "Cancels the rest of a working order. It may still fill before the venue gets the request.",
      acts: true,
      input: { order_id: z.string() },
      run: (input, turn) => {
        const { market, id, opens } = findOrder(session, input.order_id);
        if (!opens) requireUnrestricted(turn);
        agent.cancel(market, id);
        return { status: "cancel_requested", order_id: input.order_id };
      },
    }),
    defineTool({
      name: "cancel_all_orders",
      description: "Cancels your working orders in one symbol or in all. Stops and take-profits of positions stay.",
      acts: true,
      input: { symbol: oneOf([...notation.symbols, "all"]) },
      run: ({ symbol }, { restriction }) => {
        const meant = orders.open.filter(
          ({ market, opens }) =>
            (symbol === "all" || notation.symbol(market) === symbol) && (opens || restriction === undefined),
        );
        for (const { market, id } of meant) agent.cancel(market, id);
        return {
          status: "cancel_requested",
          order_ids: meant.map(({ id }) => String(id)),
          positions: positionFacts(session)["positions"],
        };
      },
    }),
  ];
}

function closingTool(session: TradingSession): Tool {
  const { agent, notation } = session;
  return defineTool({
    name: "close_position",
    description:
      "Closes your whole position in a symbol with a market order. Its exits end with it; working entries stay. If it is cut or not filled whole, call it again.",
    acts: true,
    input: { reason, symbol: oneOf(notation.symbols) },
    run: (input, turn) => {
      const market = notation.market(input.symbol);
      const lots = agent.position(market);
      const order = { market, side: lots > 0 ? "sell" : "buy", opens: false, qtyLots: Math.abs(lots) } as const;
      const prices = { limitTicks: undefined, stopTicks: undefined, profitTicks: undefined };
      return place(session, turn, { ...order, ...prices, reason: shortened(input.reason) }, "IOC");
    },
  });
}

function proposalOf({ notation }: TradingSession, input: OrderInput): Proposal {
  const market = notation.market(input.symbol);
  const ticks = (field: "limit_price" | "stop_price" | "take_profit_price"): number | undefined =>
    input[field] === undefined ? undefined : notation.ticks(market, field, input[field]);
  return {
    market,
    side: input.side,
    reason: input.reason && shortened(input.reason),
    plan: input.plan && shortened(input.plan),
    opens: input.effect === "open",
    qtyLots: notation.lots(market, "base_quantity", input.base_quantity),
    limitTicks: ticks("limit_price"),
    stopTicks: ticks("stop_price"),
    profitTicks: ticks("take_profit_price"),
  };
}

type Entry = Pick<Proposal, "market" | "side"> & { readonly limitTicks: number; readonly stopTicks: number };

function sizeFacts(session: TradingSession, turn: Turn, entry: Entry, riskBps: number): Facts {
  const { account, notation } = session;
  const standing = account.market(entry.market);
  const { market, side, limitTicks, stopTicks } = entry;
  const { qtyLotsMin, qtyLotsMax } = market.instrument;
  const riskUnits = (withinBudget(account, "equityUnits", account.equityUnits) * riskBps) / 1e4;
  // Fees for each order make the loss no multiple of one lot's.
  let [affordable, tooMany] = [0, qtyLotsMax + 1];
  while (tooMany - affordable > 1) {
    const qtyLots = affordable + Math.floor((tooMany - affordable) / 2);
    if (-resultOf(standing, { side, qtyLots }, limitTicks, stopTicks) <= riskUnits) affordable = qtyLots;
    else tooMany = qtyLots;
  }
  const proposal = { ...entry, opens: true, profitTicks: undefined, qtyLots: affordable };
  checkProposal(session, turn, proposal);
  if (!(affordable >= qtyLotsMin))
    deny("riskTooSmall", "The smallest order risks more than risk_bps. Move the stop closer, or risk more.");
  let verdict = preview(session, proposal);
  const limitLots = verdict.lots;
  // An entry at the touch may be sent as a market order, which the desk values at a worse price.
  const { bidTicks, askTicks } = standing;
  if (side === "buy" ? limitTicks >= askTicks : limitTicks <= bidTicks) {
    const atMarket = preview(session, { ...proposal, limitTicks: undefined });
    if (atMarket.lots < verdict.lots) verdict = atMarket;
  }
  const { allowed_quantity, notional = null, loss_at_stop = null } = verdictFacts(session, proposal, verdict);
  return {
    base_quantity: allowed_quantity,
    notional,
    loss_at_stop,
    bound_by: verdict.rule ?? "risk_bps",
    ...(limitLots > verdict.lots && { base_quantity_as_limit_order: notation.quantity(market, limitLots) }),
  };
}
