import type { AgentActor, AgentObserver } from "../../agents/agent-actor.ts";
import type { Received } from "../../agents/decode.ts";
import { decodeFill, decodeOrderEvent, decodeSnapshot } from "../../agents/decode.ts";
import type { Market } from "../../agents/market.ts";
import type { Fill, OrderEvent } from "../../agents/port.ts";
import { CommandWord } from "../../model/command.ts";
import { QuoteWord } from "../../model/market-data.ts";
import { sideOf } from "../../model/order-flags.ts";
import { REASONS } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import { ReportWord } from "../../model/report.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Draft, HistoryTables } from "./history-tables.ts";
import type { FillRow, IntentRow, Row } from "./state.ts";
import type { SwarmLog } from "./swarm-log.ts";

const MEANINGS = new Map(REASONS.map(({ name, meaning }) => [name, meaning]));

interface Output {
  readonly markets: readonly Market[];
  readonly intents: HistoryTables["intents"];
  readonly swarm: Pick<SwarmLog, "onOrder">;
  readonly addFill: (fill: Omit<FillRow, keyof Row>, report: Fill) => void;
}

/** Turns the orders and fills of an agent without a desk into rows, as the agent sees them. The verdict is the venue's. */
export class AgentRows implements AgentObserver {
  readonly #agent: AgentActor;
  readonly #output: Output;
  readonly #quotes: { bidTicks: number; askTicks: number }[];
  /** By order id: the intent that set its terms, then its unanswered replaces. */
  readonly #orders = new Map<number, Draft<IntentRow>[]>();

  constructor(agent: AgentActor, output: Output) {
    this.#agent = agent;
    this.#output = output;
    this.#quotes = output.markets.map(() => ({ bidTicks: 0, askTicks: 0 }));
  }

  onSent(to: Market, words: Int32Array, at: number): void {
    const { markets, intents, swarm } = this.#output;
    const market = markets.findIndex(({ venueActor, index }) => venueActor === to.venueActor && index === to.index);
    const orderId = words[at + CommandWord.orderId];
    const rows = this.#orders.get(orderId) ?? [];
    const isReplace = words[at] === RecordKind.replaceOrder;
    // Replacing an order that is gone, or revealing one twice, changes nothing.
    if (market < 0 || isReplace !== rows.length > 0) return;
    const { bidTicks, askTicks } = this.#quotes[market];
    const lots = words[at + CommandWord.qtyLots];
    const row = intents.add({
      desk: null,
      agent: this.#agent.name,
      market,
      side: isReplace ? rows[0].side : SIDE_NAMES[sideOf(words[at + CommandWord.flags])],
      priceTicks: words[at + CommandWord.priceTicks] || null,
      lots,
      midTicks: bidTicks > 0 && askTicks > 0 ? (bidTicks + askTicks) / 2 : null,
      bidTicks: bidTicks || null,
      askTicks: askTicks || null,
      positionLots: this.#agent.position(markets[market]),
      heard: swarm.onOrder(this.#agent.name),
      purpose: isReplace ? "replace" : "new",
      verdict: "allowed",
      allowedLots: lots,
      rule: null,
      explanation: null,
      filledLots: 0,
      status: "sent",
    });
    rows.push(row);
    this.#orders.set(orderId, rows);
  }

  onReceived(received: Received): void {
    const { words, at } = received;
    const market = this.#output.markets.indexOf(received.market);
    const quote = this.#quotes[market];
    if (words[at] === RecordKind.quote) {
      quote.bidTicks = words[at + QuoteWord.bidTicks];
      quote.askTicks = words[at + QuoteWord.askTicks];
    } else if (words[at] === RecordKind.bookSnapshot) {
      const { bids, asks } = decodeSnapshot(received);
      quote.bidTicks = bids.at(0)?.priceTicks ?? 0;
      quote.askTicks = asks.at(0)?.priceTicks ?? 0;
    } else if (words[at] === RecordKind.levelChanged) {
      // The agent keeps a book of its own, so its last quote is out of date.
      quote.bidTicks = quote.askTicks = 0;
    } else if (words[at] === RecordKind.fill) this.#onFill(decodeFill(received), market);
    else {
      const event = decodeOrderEvent(received);
      if (event !== undefined) this.#onOrder(event, words[at + ReportWord.previous]);
    }
  }

  #onFill(fill: Fill, market: number): void {
    const { orderId, side, priceTicks, qtyLots: lots, leavesLots } = fill;
    const row = this.#orders.get(orderId)?.[0];
    this.#output.addFill(
      {
        desk: null,
        agent: this.#agent.name,
        market,
        side,
        priceTicks,
        lots,
        intent: row?.id ?? null,
      },
      fill,
    );
    if (row === undefined) return;
    this.#change(row, { filledLots: row.filledLots + lots });
    if (leavesLots === 0) this.#close(orderId, { status: "filled" });
  }

  /** @param request the kind of the command, if the venue has rejected a request */
  #onOrder({ orderId, status, leavesLots, reason }: OrderEvent, request: number): void {
    const rows = this.#orders.get(orderId);
    if (rows === undefined) return;
    const refused = status === "requestRejected" ? request : undefined;
    if (status === "accepted") this.#change(rows[0], { status: "working" });
    else if (status === "rejected" || (refused === RecordKind.revealOrder && rows[0].status === "sent"))
      this.#close(orderId, rejection(reason));
    else if ((status === "canceled" || status === "expired") && leavesLots === 0) this.#close(orderId, { status });
    else if (refused === RecordKind.replaceOrder && rows.length > 1)
      this.#change(rows.splice(1, 1)[0], rejection(reason));
    else if (status === "replaced" && rows.length > 1) {
      this.#change(rows.splice(0, 1)[0], { status });
      this.#change(rows[0], { status: "working" });
    }
  }

  #close(orderId: number, change: Partial<IntentRow>): void {
    for (const [index, row] of (this.#orders.get(orderId) ?? []).entries())
      this.#change(
        row,
        index === 0 ? change : { ...rejection(null), explanation: "The order ended before this change." },
      );
    this.#orders.delete(orderId);
  }

  #change(row: Draft<IntentRow>, change: Partial<IntentRow>): void {
    this.#output.intents.touch(Object.assign(row, change));
  }
}

function rejection(rule: string | null): Partial<IntentRow> {
  return {
    status: "rejected",
    verdict: "rejected",
    allowedLots: 0,
    rule,
    explanation: MEANINGS.get(rule ?? "") ?? null,
  };
}
