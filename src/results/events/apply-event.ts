import { assert } from "../../core/assert.ts";
import { FEE_ACCOUNT } from "../../market/ledger.ts";
import { RecordKind } from "../../model/record.ts";
import { HISTORY_MAX } from "../../desk-host/desk-history.ts";
import type { RunEvent } from "./run-event.ts";
import type { MarketState, RunState } from "./run-state.ts";

const COUNTED_COMMANDS: ReadonlySet<string> = new Set(
  Object.entries(RecordKind)
    .filter(([name, code]) => code >= RecordKind.submitOrder && code <= RecordKind.haltMarket && name !== "setPhase")
    .map(([name]) => name),
);

/** Updates a state in place. It needs every later event of the sources `venue` and `sample`, once and in order. */
export function applyEvent(state: RunState, event: RunEvent): void {
  assert(event.event >= state.event, "an event cannot be applied to a later state");
  state.event = event.event;
  state.timeNs = event.timeNs;
  if (event.source !== "venue" && event.source !== "sample") return;
  if (event.kind === "deskSampled") applyDeskSample(state, event);
  else if (event.market !== undefined) applyToMarket(state, state.markets[event.market], event);
  else if (event.allInstruments === true && countsAsCommand(event))
    for (const market of state.markets) if (market.venue === event.venue) market.commands++;
}

/** A command that a full speed bump turns away is never executed, so only its rejection is an event. */
function countsAsCommand({ kind, reason }: RunEvent): boolean {
  return COUNTED_COMMANDS.has(kind) || reason === "tooManyWaiting";
}

function applyToMarket(state: RunState, market: MarketState, event: RunEvent): void {
  const { reason = "none", fee = 0 } = event;
  if (countsAsCommand(event)) market.commands++;
  switch (event.kind) {
    case "orderAdded":
    case "orderReduced":
    case "orderRemoved":
    case "orderExecuted":
      applyLevel(market, event);
      break;
    case "trade":
      applyTrade(state, market, event);
      break;
    case "orderRejected":
    case "requestRejected":
      market.rejected++;
      market.rejections[reason] = (market.rejections[reason] ?? 0) + 1;
      break;
    case "charge":
      market.charges[reason] = (market.charges[reason] ?? 0) + fee;
      balancesOf(state, event.account)[market.quoteAsset] -= fee;
      balancesOf(state, FEE_ACCOUNT)[market.quoteAsset] += fee;
      break;
    case "phaseChanged":
      if (event.phase === "halted" && event.previousPhase !== "halted") market.halts++;
      market.phase = event.phase ?? market.phase;
      market.auctions = event.auctions ?? market.auctions;
      break;
    case "marketSampled":
      applyMarketSample(market, event);
      break;
    default:
  }
}

function applyLevel(market: MarketState, { side, price = 0, levelQty = 0, levelOrders = 0 }: RunEvent): void {
  const levels = side === "buy" ? market.bids : market.asks;
  if (levelOrders === 0) Reflect.deleteProperty(levels, price);
  else levels[price] = { qtyLots: levelQty, orders: levelOrders };
}

function applyTrade(state: RunState, market: MarketState, event: RunEvent): void {
  const { price = 0, qty = 0, fee = 0, counterFee = 0 } = event;
  const { baseAsset, quoteAsset, lotUnits, tickLotUnits } = market;
  market.trades++;
  market.volumeLots += qty;
  market.tickLots += qty * price;
  market.lastPriceTicks = price;
  const boughtLots = event.side === "buy" ? qty : -qty;
  const taker = balancesOf(state, event.account);
  const maker = balancesOf(state, event.counterAccount);
  taker[baseAsset] += boughtLots * lotUnits;
  maker[baseAsset] -= boughtLots * lotUnits;
  taker[quoteAsset] -= boughtLots * price * tickLotUnits + fee;
  maker[quoteAsset] += boughtLots * price * tickLotUnits - counterFee;
  balancesOf(state, FEE_ACCOUNT)[quoteAsset] += fee + counterFee;
}

function applyMarketSample({ samples }: MarketState, event: RunEvent): void {
  samples.bidTicks.push(event.bidPrice ?? 0);
  samples.askTicks.push(event.askPrice ?? 0);
  samples.volumeLots.push(event.volume ?? 0);
  samples.trades.push(event.trades ?? 0);
}

function applyDeskSample(state: RunState, { agent, eventTimeNs = 0, profits = [], exposure = null }: RunEvent): void {
  const desk = state.desks.find(({ name }) => name === agent);
  assert(desk !== undefined, "a sample names a desk of the run");
  desk.samples.push({ eventTimeNs, profits, exposure });
  // The desk halves its sampling rate at the same moment.
  if (desk.samples.length === HISTORY_MAX) desk.samples = desk.samples.filter((_, place) => place % 2 === 0);
}

function balancesOf({ accounts }: RunState, account: number | undefined): number[] {
  assert(account !== undefined, "a payment names its account");
  return accounts[account].balances;
}
