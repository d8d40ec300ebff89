// What a user's agent in `tradeswarm chain bridge` sees and does. docs/reference/bridge.md has the rules.
import type { Amount } from "../../agents/new-order.ts";
import type { Nanos } from "../../core/units.ts";

/**
 * Marks a file's default export as the agent of a bridge scenario. The function is called at the start, and again in a new
 * copy of the file after each kill.
 * @example
 * export default defineBridgeAgent(({ chains: [east] }) => ({
 *   onBlock(agent) {
 *     if (agent.transfers.length === 0) agent.transfer({ token: "WETH", from: east, amount: 5 });
 *   },
 * }));
 */
export function defineBridgeAgent<Parameters = Readonly<Record<string, unknown>>>(
  create: (setup: BridgeSetup<Parameters>) => BridgeHandlers,
): BridgeAgentDefinition<Parameters> {
  return { createBridgeAgent: create };
}

/** It is no function, so no other command takes it for a strategy. */
export interface BridgeAgentDefinition<Parameters = Readonly<Record<string, unknown>>> {
  readonly createBridgeAgent: (setup: BridgeSetup<Parameters>) => BridgeHandlers;
}

export interface BridgeSetup<Parameters> {
  /** The scenario's `agent.parameters`. */
  readonly parameters: Parameters;
  /** The chains' names, in the scenario's order. */
  readonly chains: readonly [string, string];
  /** The scenario's limits for the agent, in USDC. */
  readonly limits: Readonly<Record<"tradeMax" | "transferMin" | "inTransitMax", number>>;
}

/** Handlers are synchronous. What they ask for is sent in that order, after `onBlock` has returned. */
export interface BridgeHandlers {
  /** Called after each block while the agent is up, until the phase is `closing`. */
  onBlock(agent: BridgeAgent): void;
  /** Called once for each transfer whose end is final, before `onBlock`. That includes one that ended during a kill. */
  onTransfer?(agent: BridgeAgent, transfer: BridgeTransfer): void;
}

/**
 * `rebalancing` begins at the scenario's `duration`: from then on, a trade must reduce the position. `closing` begins six
 * margins later, and takes no more transfers.
 */
export type BridgePhase = "trading" | "rebalancing" | "closing";
export type BridgeToken = "WETH" | "USDC";
export type BridgeBalances = Readonly<Record<BridgeToken, number>>;

/**
 * Amounts are whole tokens. One that the agent reads is cut after 15 digits, so it is never more than there is. One that it
 * gives is exact as text, and as a number is rounded down to the token's decimals. A malformed argument throws.
 */
export interface BridgeAgent {
  /** The time since the scenario's start. */
  readonly nowNs: Nanos;
  readonly phase: BridgePhase;
  /** What has left the free balances for a transfer, and has not come back or arrived. */
  readonly inTransit: BridgeBalances;
  /** All of the agent's transfers, oldest first. They outlast a kill. */
  readonly transfers: readonly BridgeTransfer[];
  /** The transfers whose end is not final. They count against `inTransitMax`. */
  readonly openTransfers: readonly BridgeTransfer[];
  /** The trades that wait for a block: those just asked for, and those that a reorganisation has undone. */
  readonly pendingTrades: readonly BridgeTrade[];
  /** What the bridge keeps of each transfer, in basis points. */
  readonly bridgeFeeBps: number;
  /** What the bridge can pay out on a chain, after the transfers that have been asked for. It does not answer a larger one. */
  bridgeFree(chain: string): BridgeBalances;
  /** What the agent can spend on a chain now. Pending trades have taken what they may pay, and have not brought anything. */
  free(chain: string): BridgeBalances;
  /** The price of a chain's pool in the latest block, in USDC for one WETH. */
  price(chain: string): number;
  /**
   * The USDC that a trade would cost or bring after the pending ones, with the pool's fee.
   * @returns undefined if the pool cannot fill it
   */
  quote(trade: { readonly chain: string; readonly side: "buy" | "sell"; readonly qty: Amount }): number | undefined;
  /** Buys WETH in a chain's pool, for at most 0.3% more than the quote. */
  buy(chain: string, order: { readonly qty: Amount }): BridgeAnswer;
  /** Sells WETH in a chain's pool, for at most 0.3% less than the quote. */
  sell(chain: string, order: { readonly qty: Amount }): BridgeAnswer;
  /** Sends a token to the other chain. Its claim or refund needs no further call. */
  transfer(transfer: { readonly token: BridgeToken; readonly from: string; readonly amount: Amount }): BridgeAnswer;
  /** Writes a line into the run's log. */
  log(text: string): void;
}

export interface BridgeAnswer {
  /** Why nothing will be sent, as the log says too. It is undefined if the request was accepted. */
  readonly refused: string | undefined;
}

export interface BridgeTrade {
  readonly chain: string;
  readonly side: "buy" | "sell";
  /** In WETH. */
  readonly qty: number;
}

export interface BridgeTransfer {
  /** Its place among the agent's transfers, counted from 1. */
  readonly id: number;
  readonly token: BridgeToken;
  readonly from: string;
  readonly to: string;
  /** What leaves, including the fee. */
  readonly amount: number;
  /** What the bridge keeps if the transfer arrives, in the same token. */
  readonly fee: number;
  /** A transfer is `lost` only if the agent stays away for longer than the margin. */
  readonly outcome: "open" | "arrived" | "refunded" | "lost";
}
