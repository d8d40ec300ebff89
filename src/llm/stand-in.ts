import type { ModelReply, ModelRequest } from "../agents/ai/model-protocol.ts";
import type { ToolName } from "../agents/ai/tools/tool.ts";
import type { Conclusion, Facts } from "../agents/decision-event.ts";

/** The part of a snapshot that the script reads. */
interface Seen {
  readonly reduce_only?: string;
  readonly markets: readonly SeenMarket[];
  readonly positions: readonly {
    readonly symbol: string;
    readonly direction: string;
    readonly base_quantity: string;
  }[];
  readonly strategies: readonly {
    readonly last_hour: { readonly net: string };
    readonly parameters: readonly (Readonly<Record<"value" | "min" | "max" | "step_max", number>> & {
      readonly name: string;
    })[];
  }[];
}

interface SeenMarket {
  readonly symbol: string;
  readonly bid: string | null;
  readonly ask: string | null;
  readonly tick: string;
  readonly indicators: Readonly<Record<string, Facts>>;
}

/** Yields tool calls, and gets their results. */
type Script = Generator<readonly [ToolName, Facts], Conclusion, Facts>;

const STOP_BPS = 10;
const RISK_BPS = 5;
/** How far from 50 the RSI must be to count as a trend. */
const RSI_BAND = 10;

/** A script in a model's place. It shows the machinery without a key, and says nothing about how a model would trade. */
export function standInReply({ tools, messages }: ModelRequest): ModelReply {
  const [first] = messages;
  if (tools.length === 0 || first.role !== "user")
    return { text: JSON.stringify({ symbol: "none", tone: "neutral", importance: "low" }), calls: [] };
  const seen = JSON.parse(first.text) as Seen;
  const script = seen.strategies.length > 0 ? tune(seen) : followTrend(seen);
  let step = script.next();
  for (const message of messages) if (message.role === "tool") step = script.next(message.results[0].result);
  if (step.done === true) return { text: JSON.stringify(step.value), calls: [] };
  const [name, input] = step.value;
  return { text: "", calls: [{ id: `call_${messages.length}`, name, input }] };
}

function* followTrend({ markets: [market], positions, reduce_only }: Seen): Script {
  const { symbol, bid, ask } = market;
  const rsi = Object.values(market.indicators)[0]["rsi_14"];
  if (typeof rsi !== "number" || bid === null || ask === null)
    return { observation: `${symbol} has no RSI or no price yet.`, reason: "Wait for data.", expectations: [] };
  const observation = `${symbol} has an RSI of ${rsi}.`;
  if (Math.abs(rsi - 50) < RSI_BAND) return { observation, reason: "No trend, so nothing to do.", expectations: [] };
  const [side, direction, wanted, price, sign] =
    rsi > 50 ? (["buy", "up", "long", ask, 1] as const) : (["sell", "down", "short", bid, -1] as const);
  const conclude = (reason: string): Conclusion => ({ observation, reason, expectations: [{ symbol, direction }] });
  const held = positions.find((position) => position.symbol === symbol);
  if (held?.direction === wanted) return conclude("The position follows the trend. Keep it with its exits.");
  if (held !== undefined) {
    const reason = "The trend has turned against the position.";
    yield ["place_market_order", { reason, symbol, side, effect: "reduce", base_quantity: held.base_quantity }];
    return conclude(reason);
  }
  if (reduce_only !== undefined) return conclude("Entries are not allowed now.");
  const order = { symbol, side, stop_price: shifted(market, price, -sign * STOP_BPS) };
  const { base_quantity, bound_by, rule } = yield [
    "calculate_position_size",
    { ...order, entry_price: price, risk_bps: RISK_BPS },
  ];
  if (!(Number(base_quantity) > 0))
    return conclude(`The rule ${String(bound_by ?? rule)} leaves no room for an entry.`);
  const reason = `Follow the trend, risking ${STOP_BPS} bps to gain ${2 * STOP_BPS}.`;
  yield [
    "place_market_order",
    { reason, ...order, effect: "open", base_quantity, take_profit_price: shifted(market, price, 2 * sign * STOP_BPS) },
  ];
  return conclude(reason);
}

function* tune({ strategies: [{ last_hour, parameters }] }: Seen): Script {
  const [{ name, value, min, max, step_max }] = parameters;
  const hasLost = Number(last_hour.net) < 0;
  const reason = hasLost ? `Raise ${name} after a losing hour.` : `Lower ${name} after an hour without loss.`;
  const next = hasLost ? Math.min(max, value + step_max) : Math.max(min, value - step_max);
  yield ["set_strategy_parameters", { reason, parameters: [{ name, value: Number(next.toPrecision(12)) }] }];
  return { observation: `The strategy made ${last_hour.net} in the last hour.`, reason, expectations: [] };
}

function shifted({ tick }: SeenMarket, price: string, bps: number): string {
  const ticks = Math.round((Number(price) * (1 + bps / 1e4)) / Number(tick));
  return (ticks * Number(tick)).toFixed(tick.split(".")[1]?.length ?? 0);
}
