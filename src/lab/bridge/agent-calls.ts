// Turns the calls of a user's agent into those of `Orders`, and the books' integers into its numbers.
import { formatUnits } from "viem";

import { check, fields, mismatch, oneOf, type Shape, valueThat } from "../../agents/guard/shape.ts";
import type { Amount } from "../../agents/new-order.ts";
import { parseAmount } from "../../chain/erc20.ts";
import { errorMessage } from "../../core/errors.ts";
import { plainDecimal } from "../../core/plain-decimal.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { type Holdings, priceOf, restOf, sumOf, type Transfer, transferOf } from "./books.ts";
import type { BridgeAgent, BridgeAnswer, BridgeBalances, BridgeTransfer } from "./define-bridge-agent.ts";
import { describeTrade, type Orders, type Trade } from "./orders.ts";
import { describeTransfer, type Party } from "./party.ts";
import { lessFee, unpromised } from "./provider.ts";
import { OUTCOMES } from "./result.ts";
import { ASSETS, SYMBOLS, type TokenSymbol } from "./scenario.ts";

/** A decimal of so many digits is the same after its way through a number. */
const DIGITS = 15;
const AMOUNT: Shape = valueThat(
  'an amount of 0 or more, such as "0.1" or 0.1',
  (value) => typeof value === "string" || (typeof value === "number" && value >= 0 && value < 1e30),
);

/** What the calls of a handler work on. */
export interface Turn {
  readonly party: Party;
  readonly orders: Orders;
  readonly say: (text: string) => void;
}

/** @param turn gives the present turn, and throws outside of a handler */
export function agentCalls(chains: readonly string[], turn: () => Turn): BridgeAgent {
  const chain = oneOf(chains);
  const sideOf = (call: string, name: string): number => {
    check(`agent.${call}: chain`, chain, name);
    return chains.indexOf(name);
  };
  const trade = (side: "buy" | "sell", name: string, order: { readonly qty: Amount }): BridgeAnswer => {
    const { orders, say } = turn();
    check(`agent.${side}: order`, fields({ qty: AMOUNT }), order);
    const wanted = tradeOf(sideOf(side, name), side, unitsOf(`agent.${side}: order.qty`, "WETH", order.qty));
    const refused = orders.trade(wanted);
    if (refused !== undefined) say(`may not ${side} ${describeTrade(orders.scene, wanted)}: ${refused}`);
    return { refused };
  };
  return {
    get nowNs() {
      return turn().orders.scene.seconds * NS_PER_SECOND;
    },
    get phase() {
      return turn().orders.phase;
    },
    get inTransit() {
      const { scene, unlocked } = turn().orders;
      return balancesOf(
        sumOf([scene.agent.inTransit, ...unlocked.map(({ symbol, amount }) => ({ [symbol]: amount }))]),
      );
    },
    get transfers() {
      return transfersIn(turn());
    },
    get openTransfers() {
      return transfersIn(turn()).filter(({ outcome }) => outcome === "open");
    },
    get pendingTrades() {
      return turn().orders.pendingTrades.map(({ side, weth }) => ({
        chain: chains[side],
        side: weth > 0n ? ("buy" as const) : ("sell" as const),
        qty: numberOf("WETH", weth > 0n ? weth : -weth),
      }));
    },
    get bridgeFeeBps() {
      return turn().orders.scene.scenario.bridge.feeBps;
    },
    bridgeFree(name) {
      const { scene, newTransfers } = turn().orders;
      const side = sideOf("bridgeFree", name);
      const asked = [...scene.unanswered.map((terms) => transferOf(scene.sides, terms)), ...newTransfers];
      const owed = asked.filter(({ from }) => from !== side);
      const payouts = owed.map(({ symbol, amount }) => ({ [symbol]: lessFee(amount, scene) }));
      return balancesOf(restOf(unpromised(scene, side, scene.bridge.unlocked), payouts));
    },
    free: (name) => balancesOf(turn().orders.free(sideOf("free", name))),
    price: (name) => numberOf("USDC", priceOf(turn().orders.scene.reserves[sideOf("price", name)])),
    quote(asked) {
      check("agent.quote: trade", fields({ chain, side: oneOf(["buy", "sell"]), qty: AMOUNT }), asked);
      const qty = unitsOf("agent.quote: trade.qty", "WETH", asked.qty);
      const usdc = turn().orders.quote(tradeOf(chains.indexOf(asked.chain), asked.side, qty));
      return usdc === undefined ? undefined : numberOf("USDC", usdc);
    },
    buy: (name, order) => trade("buy", name, order),
    sell: (name, order) => trade("sell", name, order),
    transfer(asked) {
      const { orders, say } = turn();
      check("agent.transfer: transfer", fields({ token: oneOf(SYMBOLS), from: chain, amount: AMOUNT }), asked);
      const amount = unitsOf("agent.transfer: transfer.amount", asked.token, asked.amount);
      const wanted = { symbol: asked.token, from: chains.indexOf(asked.from), amount };
      const refused = orders.transfer(wanted);
      if (refused !== undefined) say(`may not ask for ${describeTransfer(orders.scene.sides, wanted)}: ${refused}`);
      return { refused };
    },
    log(text: unknown) {
      if (typeof text !== "string") throw new TypeError(`agent.log${mismatch("a text", text)}`);
      turn().say(`says: ${text}`);
    },
  };
}

/** Those in the agent's files, and then those of this turn. */
export function transfersIn({ party, orders: { scene, newTransfers } }: Turn): BridgeTransfer[] {
  const stored = party.history().map(({ terms, outcome }) => ({ ...transferOf(scene.sides, terms), outcome }));
  const all: (Transfer & { readonly outcome?: keyof typeof OUTCOMES | undefined })[] = [...stored, ...newTransfers];
  return all.map(({ symbol, from, amount, outcome = "open" }, index) => ({
    id: index + 1,
    token: symbol,
    from: scene.sides[from].name,
    to: scene.sides[1 - from].name,
    amount: numberOf(symbol, amount),
    fee: numberOf(symbol, amount - lessFee(amount, scene)),
    outcome: OUTCOMES[outcome],
  }));
}

/** Cut, and never rounded up: an agent can spend the balance that it has read. */
export function numberOf(symbol: TokenSymbol, amount: bigint): number {
  const step = 10n ** BigInt(Math.max(0, String(amount).length - DIGITS));
  return Number(formatUnits(amount - (amount % step), ASSETS[symbol].decimals));
}

/** An amount in the token's smallest unit. @throws {TypeError} for a text that is no such amount */
export function unitsOf(place: string, symbol: TokenSymbol, amount: Amount): bigint {
  const asset = ASSETS[symbol];
  if (typeof amount === "number") {
    const [whole, fraction = ""] = (plainDecimal(amount.toPrecision(DIGITS)) ?? "").split(".");
    return parseAmount(asset, `${whole}.${fraction.slice(0, asset.decimals)}`);
  }
  try {
    return parseAmount(asset, amount);
  } catch (error) {
    throw new TypeError(`${place}: ${errorMessage(error)}`, { cause: error });
  }
}

function tradeOf(side: number, direction: "buy" | "sell", qty: bigint): Trade {
  return { side, weth: direction === "buy" ? qty : -qty };
}

function balancesOf({ WETH, USDC }: Holdings): BridgeBalances {
  return { WETH: numberOf("WETH", WETH), USDC: numberOf("USDC", USDC) };
}
