// Books go with each event and ladders with its reply, so that a maker's handler takes one round trip.
import { AgentStopped, DeskFailure, messageOf } from "../../guard/isolation.ts";
import type { RunningAgent } from "../../port.ts";
import type { PlainBook, PlainLevel } from "../books/book-calls.ts";
import { type LevelRow, RemoteFailure, type StatedLadder } from "./remote-protocol.ts";

export function bookRow({ mid, bids, asks }: PlainBook): unknown[] {
  return [Number.isNaN(mid) ? null : mid, bids.map(levelRow), asks.map(levelRow)];
}

/** @throws {RemoteFailure} with the place of the call, which has long returned over there */
export function stateLadder(agent: RunningAgent, { place, market, bids, asks, tolerance }: StatedLadder): void {
  try {
    agent.quote(market, { bids: bids.map(levelOf), asks: asks.map(levelOf), ...(tolerance !== null && { tolerance }) });
  } catch (error) {
    if (error instanceof AgentStopped || error instanceof DeskFailure) throw error;
    throw new RemoteFailure(`${place}: ${messageOf(error).replace("quote: ladder.", "quote: ")}`);
  }
}

function levelRow({ price, qty }: PlainLevel): LevelRow {
  return [price, qty];
}

function levelOf([price, qty]: LevelRow): PlainLevel {
  return { price, qty };
}
