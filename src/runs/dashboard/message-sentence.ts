import type { AgentSignal, NewSignal } from "../../agents/agent-desk.ts";
import type { RunningAgent } from "../../agents/port.ts";
import { FORECAST, PAYMENT, TENDER } from "../../agents/peers/brokers/messages.ts";
import type { JointLeg } from "../../agents/peers/coalition/joint-trade.ts";
import { AGREE, OFFER, PROPOSE, REMIND, REPORT } from "../../agents/peers/coalition/messages.ts";
import { ESTIMATE } from "../../agents/peers/distrust/informant.ts";
import type { MessageType } from "../../agents/peers/message-type.ts";
import type { PeerMessage } from "../../agents/peers/peer-port.ts";
import { formatDuration } from "../../core/duration.ts";
import { grouped } from "../../core/grouped.ts";
import { contentText, listText } from "./content-text.ts";
import type { RunInfo } from "./state.ts";

type Market = RunInfo["markets"][number];
type Told = Pick<PeerMessage, "from" | "type" | "content">;

/** Built-in protocols count in the ticks and lots of their sender's market. */
export interface Speaker {
  readonly market: Market;
  /** Undefined for a user's agent. */
  readonly kind: string | undefined;
}

/** What a message says, with its sender as the subject. A content that fits no built-in protocol is spelled out. */
export function messageSentence(message: Told, speaker: Speaker | undefined): string {
  const { from, type, content } = message;
  const builtIn = speaker && PROTOCOLS.get(type)?.(message, speaker);
  if (builtIn !== undefined) return `${from} ${builtIn}.`;
  const hasContent = content !== undefined && content !== null;
  return hasContent ? `${from} sends “${type}”: ${contentText(content)}.` : `${from} sends “${type}”.`;
}

export function signalSentence(from: string, signal: NewSignal | AgentSignal, market: Market): string {
  const { side, qtyLots, limitTicks, confidence, horizonNs } = signal;
  const size = qtyLots === undefined ? "" : `${quantityText(qtyLots, market)} `;
  const bound = side === "buy" ? "less" : "more";
  const limit = limitTicks === undefined ? "" : ` at ${priceText(limitTicks, market)} or ${bound}`;
  const horizon = formatDuration(Math.round(horizonNs));
  return `${from} signals to ${side} ${size}${market.symbol}${limit}, ${percentText(confidence)} sure for the next ${horizon}.`;
}

/** @returns what follows the sender's name; undefined if the content is not that of the protocol */
type Phrase = (message: Told, speaker: Speaker) => string | undefined;

/** The receiver counts an unreadable message, and a watcher must not count it again. */
const WATCHER = { peers: { reject: () => undefined } } as unknown as RunningAgent;

function phrase<Content>(
  type: MessageType<Content>,
  say: (content: Content, market: Market) => string,
): [type: string, Phrase] {
  const read: Phrase = (message, { market }) => {
    const content = type.read(WATCHER, message as PeerMessage);
    return content === undefined ? undefined : say(content, market);
  };
  return [type.of(undefined as Content).type, read];
}

const PROTOCOLS = new Map<string, Phrase>([
  phrase(ESTIMATE, ({ valueTicks }, market) => `values ${market.symbol} at ${priceText(valueTicks, market)}`),
  phrase(
    TENDER,
    ({ strikeTicks }, market) => `asks whether ${market.symbol} will be above ${priceText(strikeTicks, market)}`,
  ),
  phrase(
    FORECAST,
    ({ probability }, { symbol }) => `gives ${symbol} a chance of ${percentText(probability)} to be above that price`,
  ),
  phrase(PAYMENT, ({ amount }, market) =>
    amount === 0
      ? "pays nothing for a forecast"
      : `${amount > 0 ? "pays" : "bills"} ${moneyText(Math.abs(amount), market)} for a forecast`,
  ),
  phrase(OFFER, (legs, market) =>
    legs.length === 0
      ? "has nothing to offer"
      : `can ${listText(legs.map((leg) => legText(leg, market, "buy", "sell")))}`,
  ),
  phrase(PROPOSE, ({ legs }, market) => `proposes ${dealText(legs, market)}`),
  phrase(AGREE, ({ legs }, market) => `agrees to ${dealText(legs, market)}`),
  phrase(REMIND, ({ legs }, market) => `still waits for the report on ${dealText(legs, market)}`),
  phrase(REPORT, ({ traded }, market) =>
    traded.lots === 0
      ? "reports that it has traded nothing"
      : `reports that it has ${legText(traded, market, "bought", "sold")}`,
  ),
  [
    "momentum",
    ({ content }, { kind, market }) =>
      kind === "networkMomentum" && typeof content === "number"
        ? `sees ${market.symbol} ${Math.abs(content).toFixed(1)} bp ${content < 0 ? "below" : "above"} its average`
        : undefined,
  ],
]);

function dealText(legs: readonly JointLeg[], market: Market): string {
  if (legs.length === 0) return "an empty deal";
  return `a deal in which ${listText(legs.map((leg) => `${leg.member} ${legText(leg, market, "buys", "sells")}`))}`;
}

function legText({ lots, priceTicks }: JointLeg, market: Market, buy: string, sell: string): string {
  const quantity = quantityText(Math.abs(lots), market);
  return `${lots > 0 ? buy : sell} ${quantity} ${market.symbol} at ${priceText(priceTicks, market)}`;
}

function priceText(ticks: number, { tick }: Market): string {
  return grouped((ticks * Number(tick)).toFixed(decimalsOf(tick)));
}

function quantityText(lots: number, { lot }: Market): string {
  return grouped((lots * Number(lot)).toFixed(decimalsOf(lot)));
}

function moneyText(tickLots: number, { tick, lot, multiplier = 1, quote }: Market): string {
  const amount = tickLots * Number(tick) * Number(lot) * multiplier;
  return `${grouped(amount.toFixed(decimalsOf(tick) + decimalsOf(lot)))} ${quote}`;
}

function decimalsOf(step: string): number {
  return step.split(".").at(1)?.length ?? 0;
}

function percentText(share: number): string {
  return `${Math.round(100 * share)}%`;
}
