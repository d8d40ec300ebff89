import { formatUnits } from "viem";

import { type Books, type Holdings, ownedIn, priceOf, sumOf, transferOf, worthOf } from "./books.ts";
import type { Party, Scene } from "./party.ts";
import { ASSETS, SYMBOLS, type TokenSymbol } from "./scenario.ts";
import { PARTIES, type PartyName } from "./sides.ts";

type Decimals = Readonly<Record<TokenSymbol, string>>;

/** Amounts are exact decimals, in USDC at the last price unless a token is named. */
export interface BridgeResult {
  readonly version: 1;
  /** Against keeping the opening inventory, after all fees and gas. */
  readonly profit: string;
  readonly bridgeFees: string;
  readonly gas: string;
  readonly mostInTransit: string;
  readonly transfers: readonly {
    readonly amount: string;
    readonly token: TokenSymbol;
    readonly to: string;
    readonly outcome: string;
  }[];
  /** The agent's books after each block, and the pools' prices. Lists are by chain. */
  readonly blocks: readonly {
    readonly seconds: number;
    readonly prices: readonly string[];
    readonly free: readonly Decimals[];
    readonly inTransit: Decimals;
  }[];
  /** Empty if the sum was conserved in every block, nobody lost funds in a swap, and a user's agent did not fail. */
  readonly problems: readonly string[];
}

interface Played {
  readonly scenes: readonly Scene[];
  readonly parties: Readonly<Record<PartyName, Party>>;
  readonly gasWei: bigint;
  readonly problems: readonly string[];
}

/** A transfer's outcome, by that of its swap. */
export const OUTCOMES = { swapped: "arrived", kept: "refunded", lost: "lost", open: "open" } as const;

export function resultOf({ scenes, parties, gasWei, problems }: Played): BridgeResult {
  const [first, last] = [scenes[0], scenes[scenes.length - 1]];
  const price = priceOf(sumOf(last.reserves));
  const equity = (books: Books): bigint => worthOf(ownedIn(books), price);
  const swaps = parties.agent.history().map((swap) => ({ ...swap, ...transferOf(last.sides, swap.terms) }));
  const arrived = swaps.filter(({ outcome }) => outcome === "swapped");
  const fees = sumOf(arrived.map(({ symbol, amount, terms }) => ({ [symbol]: amount - terms.responder.amount })));
  const gas = worthOf({ WETH: gasWei }, price);
  const inTransit = scenes.map(({ agent, reserves }) => worthOf(agent.inTransit, priceOf(sumOf(reserves))));
  const losses = PARTIES.flatMap((name) =>
    parties[name]
      .history()
      .filter(({ outcome }) => outcome === "lost")
      .map(({ terms }) => `the ${name} missed the deadline of its claim in ${parties[name].describe(terms)}`),
  );
  const unexplained = SYMBOLS.filter(
    (symbol) => ownedIn(last.bridge)[symbol] - ownedIn(first.bridge)[symbol] !== fees[symbol],
  );
  return {
    version: 1,
    profit: decimalOf(equity(last.agent) - equity(first.agent) - gas),
    bridgeFees: decimalOf(worthOf(fees, price)),
    gas: decimalOf(gas),
    mostInTransit: decimalOf(inTransit.reduce((most, worth) => (worth > most ? worth : most))),
    transfers: swaps.map(({ symbol, amount, from, outcome }) => ({
      amount: decimalOf(amount, symbol),
      token: symbol,
      to: last.sides[1 - from].name,
      outcome: OUTCOMES[outcome ?? "open"],
    })),
    blocks: scenes.map(({ seconds, reserves, agent }) => ({
      seconds,
      prices: reserves.map((pool) => decimalOf(priceOf(pool))),
      free: agent.free.map(decimalsOf),
      inTransit: decimalsOf(agent.inTransit),
    })),
    problems: [
      ...problems,
      ...losses,
      ...unexplained.map((symbol) => `the bridge's ${symbol} has not changed by exactly its fees`),
    ],
  };
}

function decimalOf(amount: bigint, symbol: TokenSymbol = "USDC"): string {
  return formatUnits(amount, ASSETS[symbol].decimals);
}

function decimalsOf({ WETH, USDC }: Holdings): Decimals {
  return { WETH: decimalOf(WETH, "WETH"), USDC: decimalOf(USDC) };
}
