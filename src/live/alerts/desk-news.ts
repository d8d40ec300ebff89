import { DAY_MS } from "../../core/bar-interval.ts";
import { formatOnGrid } from "../../core/decimal.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { ChatService, Notification } from "../../desk/monitor/escalation.ts";
import { isChat } from "../../desk/monitor/escalation.ts";
import { blocksOf } from "../../desk-host/desk-blocks.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { withHolds } from "../../desk-host/strategy-holds.ts";
import { originUnixMsOf } from "../exchange-link/exchange-journal.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import type { HoldingStatus } from "../desk/holdings-status.ts";
import { holdingsOf, holdingText } from "../desk/holdings-status.ts";
import { chatTime } from "./alert-message.ts";
import type { AlertSender } from "./alert-sender.ts";
import { BlockNews } from "./block-news.ts";
import type { ChatItem } from "./chat-queue.ts";
import type { NewsMemory } from "./news-memory.ts";
import { readNewsMemory, writeNewsMemory } from "./news-memory.ts";
import type { PositionChange } from "./position-changes.ts";
import { PositionChanges } from "./position-changes.ts";
import { decimalsToShow } from "../../core/grouped.ts";
import { printable } from "../../core/printable.ts";
import { memberStateText, summarizeMembers, weightText } from "../../results/summary/swarm-summary.ts";
import type { FundingShare } from "../../desk/model/funding.ts";
import type { FundingPaid } from "../../results/performance/trade-funding.ts";
import type { ExchangeClosing } from "../../desk/model/venue-fill.ts";

const FILE = "notified.json";
/** A start that comes later than this is a good time to recall an alert that still holds. */
const ALERT_KNOWN_MS = 3_600_000;
const REASONS: Readonly<Record<string, string>> = {
  takeProfit: "target",
  trailingStop: "trailing stop",
  breakEven: "break-even stop",
  time: "time limit",
  operator: "closed by the operator",
  outside: "closed outside the desk",
  liquidation: "the budget has reached the maintenance margin",
};
const EXCHANGE_REASONS: Readonly<Record<ExchangeClosing, string>> = {
  liquidation: "liquidation by the exchange",
  deleveraging: "auto-deleveraging by the exchange",
  delisting: "delisting by the exchange",
  expiry: "delivery at expiry",
};

export interface DeskNewsOptions {
  readonly chats: readonly ChatService[];
  /** The name of a strategy's file. Its desk is called so, and also logs its trades. */
  readonly title?: string | undefined;
  readonly folder: DeskFolder;
  readonly mode: "PAPER" | "LIVE";
  readonly process: { readonly market: string; readonly life: number };
  readonly log: (text: string) => void;
}

/** Tells chats of a desk's start and end, its entries and exits, and each day's result. */
export class DeskNews implements DeskObserver {
  readonly #desk: Desk;
  readonly #sender: Pick<AlertSender, "tell" | "send">;
  readonly #options: DeskNewsOptions;
  readonly #memory: NewsMemory;
  readonly #changes: PositionChanges;
  readonly #blocks: BlockNews;
  readonly #originMs: number;
  #isSaved = true;

  constructor(desk: Desk, sender: Pick<AlertSender, "tell" | "send">, options: DeskNewsOptions) {
    const { folder, process, log } = options;
    this.#desk = desk;
    this.#sender = sender;
    this.#options = options;
    this.#memory = readNewsMemory(folder.file(FILE), process.market, log);
    this.#changes = new PositionChanges(desk, this.#memory);
    this.#blocks = new BlockNews(folder.path);
    this.#originMs = originUnixMsOf(process.market) || Date.now() - desk.acting.nowNs / NS_PER_MILLISECOND;
    desk.observers.add(this);
    desk.monitor.notify = (notification) => this.#alert(notification);
    this.#tell("report", `started, epoch ${process.life}`);
  }

  onValued(): void {
    this.#tellTrades();
    const { nowNs } = this.#desk.acting;
    for (const text of this.#blocks.look(blocksOf(this.#desk, nowNs), nowNs)) this.#tell("alert", text);
    // A restarted desk has no prices yet.
    if (this.#desk.equity.isOpen) this.#tellDay();
  }

  onFunding(share: FundingShare): void {
    this.#changes.onFunding(share);
    this.#tellTrades();
    for (const payment of this.#changes.takeLateFunding()) {
      const text = lateFundingText(payment, this.#desk);
      this.#logTrade(text);
      this.#tell("trade", text);
    }
    this.#save();
  }

  close(): void {
    this.#tellTrades();
    const holdings = holdingsOf(this.#desk, this.#options.mode === "PAPER");
    this.#tell("report", `stopped, epoch ${this.#options.process.life}; open positions: ${holdings.length}`);
    for (const holding of holdings) this.#tell("report", holdingText(holding, "needs the desk"));
  }

  #logTrade(text: string): void {
    if (this.#options.title !== undefined) this.#options.log(printable(text));
  }

  #tellTrades(): void {
    const changes = this.#changes.take();
    if (changes.length === 0) return;
    const { day } = this.#memory;
    const holdings = holdingsOf(this.#desk);
    for (const change of changes) {
      if (change.first.cause === "holds") continue;
      const text = changeText(change, this.#desk, holdings);
      this.#logTrade(text);
      if (!this.#isMakersRoutine(change)) this.#tell("trade", text, this.#msOf(change.first.venueTimeNs));
      // One leg of a pair wins what the other loses, so a pair counts once, at its end.
      const profit = change.isOfPair === true ? change.pairProfit : change.profit;
      if (day === undefined || !change.isExit || profit === undefined) continue;
      day.exits++;
      if (profit > 0) day.wins++;
    }
    this.#save();
  }

  /** A maker has thousands of these a day, which would bury its stops and alerts in a chat. */
  #isMakersRoutine({ first }: PositionChange): boolean {
    const member = this.#desk.agents.members[this.#desk.roster.agents.indexOf(first.agent)];
    return member?.strategy?.books !== undefined && (first.tag === "quote" || first.tag === "hedge");
  }

  #tellDay(): void {
    const { day } = this.#memory;
    const nowMs = this.#msOf();
    if (day !== undefined && Math.floor(nowMs / DAY_MS) <= Math.floor(day.sinceMs / DAY_MS)) return;
    const { roster, equity, options } = this.#desk;
    const { code, decimals } = options.listing.assets.assets[options.reportingAsset];
    const profit = roster.agents.reduce((sum, _, agent) => sum + equity.profitOf(agent), 0) / 10 ** decimals;
    const members = summarizeMembers(this.#desk, (units) => units / 10 ** decimals);
    const membersBefore = members && Object.fromEntries(members.map((member) => [member.name, member.profit]));
    this.#memory.day = { sinceMs: nowMs, profitBefore: profit, exits: 0, wins: 0, membersBefore };
    this.#save();
    if (day === undefined) return;
    const result = `${signed(profit - day.profitBefore)} ${code} since ${chatTime(day.sinceMs)}`;
    const counts = `exits: ${day.exits}, with a profit: ${day.wins}; open positions: ${holdingsOf(this.#desk).length}`;
    const summary = `DAILY RESULT ${result}; ${counts}; ${signed(profit)} ${code} in all`;
    const before = new Map(Object.entries(day.membersBefore ?? {}));
    const ofMembers = withHolds(members ?? [], this.#desk, blocksOf(this.#desk, this.#desk.acting.nowNs))
      .filter(({ state }) => state !== "removed")
      .map(
        (member) =>
          `${member.name} (${weightText(member.weight)}): ${signed(member.profit - (before.get(member.name) ?? 0))}, ${signed(member.profit)} in all; equity ${member.equity.toFixed(decimalsToShow(member.equity))}; ${memberStateText(member)}`,
      );
    this.#tell("report", [summary, ...ofMembers, ...this.#blocks.reminder].join("\n"));
  }

  /** Each start raises the alerts anew whose cause lasts. */
  #alert(notification: Notification): void {
    const { to, state, alert } = notification;
    if (!isChat(to)) return this.#sender.send(this.#desk.name, notification);
    const { alerts } = this.#memory;
    const key = `${to.kind} ${alert.kind.name} ${alert.subject}`;
    // Ages and shares change while the cause stays the same.
    const detail = alert.detail.replaceAll(/\d+/g, "0");
    for (const [each, { atMs }] of Object.entries(alerts))
      if (this.#msOf() - atMs > ALERT_KNOWN_MS) Reflect.deleteProperty(alerts, each);
    const { life: epoch } = this.#options.process;
    if (state === "firing" && key in alerts && alerts[key].epoch < epoch && alerts[key].detail === detail) {
      alerts[key].epoch = epoch;
      return;
    }
    this.#sender.send(this.#label, notification, () => {
      if (state === "resolved") Reflect.deleteProperty(alerts, key);
      else alerts[key] = { detail, epoch, atMs: this.#msOf() };
      this.#save();
    });
  }

  #tell(kind: ChatItem["kind"], what: string, atMs = this.#msOf()): void {
    const text = `${this.#label}: ${what} (${chatTime(atMs)})`;
    for (const chat of new Set(this.#options.chats)) this.#sender.tell(chat, { kind, text });
  }

  get #label(): string {
    return `${this.#options.mode} ${this.#options.title ?? this.#desk.name}`;
  }

  #msOf(timeNs = this.#desk.acting.nowNs): number {
    return this.#originMs + timeNs / NS_PER_MILLISECOND;
  }

  #save(): void {
    try {
      writeNewsMemory(this.#options.folder.file(FILE), this.#memory);
      this.#isSaved = true;
    } catch (error) {
      if (this.#isSaved) this.#options.log(`a restart may repeat notifications: ${(error as Error).message}`);
      this.#isSaved = false;
    }
  }
}

function changeText(change: PositionChange, { options }: Desk, holdings: readonly HoldingStatus[]): string {
  const { first, isExit, qty, notional, entryNotional, profit, cost, heldQty, pairProfit } = change;
  const { instrument } = options.listing.markets[first.market].listed;
  const onGrid = (value: number, grid = instrument.tick): string =>
    formatOnGrid(Math.round(value / Number(grid.text)), grid);
  const verb = first.side === "buy" ? "bought" : "sold";
  const deal = `${options.roster.namesOf(first.agent).shown} ${verb} ${onGrid(qty, instrument.lot)} ${first.instrument} at ${onGrid(notional / qty)} on ${first.venue}`;
  const held = heldQty === 0 ? "now flat" : `now holds ${onGrid(heldQty, instrument.lot)}`;
  if (isExit) {
    const { byExchange, exit, tag = "order" } = first;
    const ownReason = exit === undefined ? tag : (REASONS[exit] ?? exit);
    const reason = byExchange === undefined ? ownReason : EXCHANGE_REASONS[byExchange];
    const { code } = options.listing.assets.assets[options.reportingAsset];
    const result = `${signed(profit)} ${code} (${signed((100 * profit) / cost)}%)`;
    const ofLeg = change.isOfPair === true ? "; one leg of a hedged pair" : "";
    const ofPair = pairProfit === undefined ? ofLeg : `; the hedged pair has made ${signed(pairProfit)} ${code}`;
    return `EXIT ${deal}; ${result} from ${onGrid(entryNotional / qty)}; ${held}; reason: ${reason}${ofPair}`;
  }
  const {
    stopPrices = [],
    targetPrices = [],
    stopQty,
  } = holdings.find(
    (each) => each.agent === first.agent && each.venue === first.venue && each.symbol === first.instrument,
  ) ?? {};
  const exits = [...stopPrices.map((price) => `stop ${price}`), ...targetPrices.map((price) => `take-profit ${price}`)];
  if (stopQty !== undefined) exits.push(`only ${stopQty} have a stop`);
  return [`ENTRY ${deal}`, held, ...exits, ...(first.tag === undefined ? [] : [`tag: ${first.tag}`])].join("; ");
}

function lateFundingText({ agent, instrument, venue, amount }: FundingPaid, { options }: Desk): string {
  const { code } = options.listing.assets.assets[options.reportingAsset];
  return `FUNDING ${options.roster.namesOf(agent).shown} ${instrument} on ${venue}; ${signed(-amount)} ${code}, which belongs to a trade that is already closed`;
}

function signed(amount: number): string {
  return `${amount < 0 ? "-" : "+"}${Math.abs(amount).toFixed(decimalsToShow(amount))}`;
}
