import type { Lots, Ticks } from "../../../core/units.ts";
import { HOUR_MS } from "../../../core/bar-interval.ts";
import { roundDown } from "../../../core/nearly-whole.ts";
import type { DeniedReason } from "../../../desk/model/denied-reason.ts";
import { DENIED_REASONS } from "../../../desk/model/denied-reason.ts";
import type { Exits } from "../../../desk/model/exits.ts";
import type { IntentTerms } from "../../../desk/model/intent.ts";
import type { LimitEntry } from "../../../desk/model/limits.ts";
import type { SideName } from "../../../model/side.ts";
import { Side } from "../../../model/side.ts";
import type { RiskVerdict } from "../../../desk/model/intent-outcome.ts";
import type { Facts } from "../../decision-event.ts";
import type { Market } from "../../market.ts";
import { amountText } from "../account-facts.ts";
import type { MarketStanding } from "../../agent-account.ts";
import { lotRisk, openRisk, riskLimitOf, worstTicksOf } from "../open-risk.ts";
import type { OwnOrder } from "../own-orders.ts";
import type { Rationale } from "../trader-memory.ts";
import { deny } from "../refusal.ts";
import type { TradingSession } from "../trading-session.ts";
import type { Turn } from "./tool.ts";
import { requireUnrestricted } from "./tool.ts";

/** An order that a model wants, in ticks and lots. */
export interface Proposal extends Rationale {
  readonly market: Market;
  readonly side: SideName;
  readonly opens: boolean;
  readonly qtyLots: Lots;
  readonly limitTicks: Ticks | undefined;
  readonly stopTicks: Ticks | undefined;
  readonly profitTicks: Ticks | undefined;
}

/** The unit of the limit behind a rule, for those whose findings mean something to a model. */
export const FINDING_UNITS: Partial<Record<DeniedReason, LimitEntry["unit"]>> = {
  orderSize: "lots",
  position: "lots",
  orderNotional: "money",
  riskPerTrade: "money",
  grossExposure: "money",
  netExposure: "money",
  dailyLoss: "money",
  drawdown: "money",
  concentration: "millionths",
  priceCollar: "millionths",
  slippage: "millionths",
  marketMoved: "millionths",
  tooVolatile: "millionths",
  positionCount: "count",
  orderRate: "count",
};

/** What a model can do about a rule of the desk. */
const ADVICE: Partial<Record<DeniedReason, string>> = {
  riskPerTrade: "Order less, or set a closer stop.",
  stopRequired: "Give a stop_price.",
  marketMoved: "Decide again on a new snapshot.",
  priceCollar: "Move limit_price closer to the market.",
  slippage: "Order less, or use a limit order.",
  minNotional: "An order needs at least the snapshot's min_quantity.",
  freeBalance: "Order less, or cancel a working order. A short sale needs credit or a contract.",
  selfCross: "Cancel that order, or choose another price.",
  positionCount: "Close one first.",
};
/** The rules that value a market order at its worst price. */
const BY_WORST_PRICE: ReadonlySet<unknown> = new Set<DeniedReason>([
  "riskPerTrade",
  "orderNotional",
  "freeBalance",
  "budget",
]);

/** The runtime's own rules, which come before the desk's. @throws {Refusal} */
export function checkProposal(session: TradingSession, turn: Turn, proposal: Proposal): void {
  const { market, side, opens } = proposal;
  const { agent, notation, nowMs, orders, settings, state } = session;
  if (!opens) {
    if (exitsOf(proposal) !== undefined)
      deny("exitsOnReduce", "An order that reduces has no stop or take-profit. Leave them out.");
    const held = agent.position(market);
    if (held === 0)
      deny("noPosition", `You hold nothing in ${notation.symbol(market)}, so there is nothing to reduce.`);
    if (signOf(side) * held > 0)
      deny("wrongSide", held > 0 ? "You are long: sell to reduce." : "You are short: buy to reduce.");
    return;
  }
  requireUnrestricted(turn);
  // The desk would take such an order for a reduction that needs no stop, and it could open a position later.
  const opposed = orders.open.find((order) => order.market === market && order.opens && order.side !== side);
  if (signOf(side) * agent.position(market) < 0)
    deny("oppositePosition", "Close the opposite position first, with effect reduce.");
  if (opposed !== undefined) deny("oppositePosition", `Cancel your opposite entry first: order ${opposed.id}.`);
  // A desk's own checks deny this.
  if (session.candles !== undefined && side === "sell" && !session.canShort(market))
    deny("freeBalance", "A short sale needs credit or a contract.");
  if (Number.isNaN(entryTicksOf(session, proposal)))
    deny("emptySide", `Nobody is ${side === "buy" ? "selling" : "buying"} now. Wait, or use a limit order.`);
  checkExits(session, proposal);
  state.entriesMs = state.entriesMs.filter((atMs) => atMs > nowMs - HOUR_MS);
  if (state.entriesMs.length < settings.entriesPerHourMax) return;
  const wait = state.entriesMs.length === 0 ? "" : ` Wait until ${notation.date(state.entriesMs[0] + HOUR_MS)}.`;
  deny("entriesPerHour", `At most ${settings.entriesPerHourMax} entries are allowed in an hour.${wait}`);
}

/**
 * The desk applies `tradeRiskMax` to each order, which does not bind a model that can send six.
 * @returns undefined if the entry fits beside the risk that is open already
 */
export function cutToOpenRisk(
  session: TradingSession,
  proposal: Proposal,
  replaced?: OwnOrder,
): RiskVerdict | undefined {
  const { market, opens, qtyLots } = proposal;
  const limit = opens ? riskLimitOf(session, market)?.value : undefined;
  if (limit === undefined) return undefined;
  const [open, ofLot] = [openRisk(session, market, replaced), lotRisk(session, proposal)];
  const lots = roundDown(Math.max(0, limit - open) / ofLot);
  if (open === 0 || !(lots < qtyLots)) return undefined;
  const finding = { scope: undefined, limit, found: open + qtyLots * ofLot };
  return { lots: lots < market.instrument.qtyLotsMin ? 0 : lots, rule: "riskPerTrade", finding };
}

/** Asks the desk about as many lots as the open risk leaves. */
export function withinOpenRisk(
  session: TradingSession,
  proposal: Proposal,
  ask: (qtyLots: Lots) => RiskVerdict,
): RiskVerdict {
  const cut = cutToOpenRisk(session, proposal);
  if (cut?.lots === 0) return cut;
  const verdict = ask(cut?.lots ?? proposal.qtyLots);
  return verdict.lots === cut?.lots ? cut : verdict;
}

export function preview(session: TradingSession, proposal: Proposal): RiskVerdict {
  return withinOpenRisk(session, proposal, (qtyLots) =>
    session.account.preview(proposal.market, termsOf({ ...proposal, qtyLots })),
  );
}

/** Refuses exits that would close a position as soon as it is opened. */
export function checkExits(session: TradingSession, proposal: Proposal): void {
  const { market, side, stopTicks, profitTicks } = proposal;
  const { bidTicks, askTicks } = session.account.market(market);
  const sign = signOf(side);
  const [below, above] = sign > 0 ? ["below", "above"] : ["above", "below"];
  const entryTicks = entryTicksOf(session, proposal);
  for (const ticks of [entryTicks, sign > 0 ? bidTicks : askTicks]) {
    if (stopTicks !== undefined && ticks > 0 && sign * (ticks - stopTicks) <= 0)
      deny("stopOnWrongSide", `stop_price must be ${below} ${session.notation.price(market, ticks)}.`);
  }
  if (profitTicks !== undefined && sign * (profitTicks - entryTicks) <= 0)
    deny("takeProfitOnWrongSide", `take_profit_price must be ${above} ${session.notation.price(market, entryTicks)}.`);
}

export function exitsOf({ stopTicks, profitTicks }: Proposal): Exits | undefined {
  if (stopTicks === undefined && profitTicks === undefined) return undefined;
  return { ...(stopTicks !== undefined && { stopTicks }), ...(profitTicks !== undefined && { profitTicks }) };
}

function termsOf(proposal: Proposal): IntentTerms {
  const { side, qtyLots, limitTicks, opens } = proposal;
  return { side: Side[side], qtyLots, limitTicks, reduceOnly: !opens, exits: exitsOf(proposal) };
}

/** What was asked and allowed, by which rule, and the risk and reward of the allowed part. */
export function verdictFacts(session: TradingSession, proposal: Proposal, { lots, rule, finding }: RiskVerdict): Facts {
  const { notation } = session;
  const { market, qtyLots, stopTicks, profitTicks } = proposal;
  const standing = session.account.market(market);
  const hasNoMid = rule === "marketMoved" && finding?.found === Infinity;
  const unit = !hasNoMid && rule && FINDING_UNITS[rule];
  const entryTicks = entryTicksOf(session, proposal);
  const resultAt = (ticks: Ticks): number =>
    Math.round(resultOf(standing, { ...proposal, qtyLots: lots }, entryTicks, ticks));
  return {
    status: lots === 0 ? "denied" : lots < qtyLots ? "reduced" : "accepted",
    asked_quantity: notation.quantity(market, qtyLots),
    allowed_quantity: notation.quantity(market, lots),
    ...(rule && {
      rule,
      scope: finding?.scope?.kind ?? (rule === "riskPerTrade" ? "position" : null),
      ...adviceFacts(session, proposal, rule),
    }),
    ...(hasNoMid && {
      rule: "emptySide",
      next: "A side of the book is empty, or was in your snapshot. Wait for prices.",
    }),
    ...(unit &&
      finding && {
        asked: amountText(notation, market, unit, finding.found),
        allowed: amountText(notation, market, unit, finding.limit),
      }),
    ...(lots > 0 && { notional: notation.money(lots * entryTicks * standing.tickLotUnits) }),
    ...(lots > 0 && stopTicks !== undefined && { loss_at_stop: notation.money(0 - resultAt(stopTicks)) }),
    ...(lots > 0 && profitTicks !== undefined && { gain_at_take_profit: notation.money(resultAt(profitTicks)) }),
  };
}

function adviceFacts(session: TradingSession, proposal: Proposal, rule: DeniedReason): Facts {
  if (rule === "reducingOnly" && !proposal.opens) return { next: claimsText(session, proposal) };
  const together =
    rule === "riskPerTrade" && session.settings.riskPer !== "order"
      ? ["The position and its working entries count together."]
      : [];
  const next = [DENIED_REASONS.find(({ name }) => name === rule)?.meaning, ...together, ADVICE[rule]].join(" ").trim();
  const worstTicks = worstTicksOf(session, proposal);
  if (!BY_WORST_PRICE.has(rule) || worstTicks === entryTicksOf(session, proposal)) return { next };
  const worst = session.notation.price(proposal.market, worstTicks);
  return {
    worst_price: worst,
    next: `${next} A market order counts at its worst price, ${worst}: use a limit order, which counts at its own.`,
  };
}

/** Why a reduction was cut: orders and take-profits that would trade before it keep their lots. */
function claimsText({ account, notation, orders }: TradingSession, { market, side, limitTicks }: Proposal): string {
  const { lots, exits } = account.holding(market);
  const isAhead = (ticks: Ticks): boolean => limitTicks !== undefined && signOf(side) * (ticks - limitTicks) >= 0;
  const claims = [
    ...exits.flatMap(({ profitTicks, lots: all, sentLots: claimed = all }) =>
      claimed > 0 && profitTicks !== undefined && isAhead(profitTicks)
        ? `the take-profit of ${notation.quantity(market, claimed)} at ${notation.price(market, profitTicks)}`
        : [],
    ),
    ...orders.open
      .filter((order) => order.market === market && order.side === side)
      .filter((order) => order.limitTicks === undefined || isAhead(order.limitTicks))
      .map(({ id }) => `order ${id}`),
  ];
  const held = `You hold ${notation.quantity(market, Math.abs(lots))}`;
  return claims.length === 0
    ? `${held}, and all closing orders together cannot exceed that.`
    : `${held}, but ${claims.join(" and ")} came first. A nearer price or a market order gets all lots; get_positions shows what rests now.`;
}

/** The profit between two prices, after a taker's fees on both. */
export function resultOf(
  { tickLotUnits, takerFeeMillionths, fixedFees }: MarketStanding,
  { side, qtyLots }: Pick<Proposal, "side" | "qtyLots">,
  entryTicks: number,
  exitTicks: Ticks,
): number {
  const { lotUnits = 0, orderUnits = 0, orderUnitsMin = 0 } = fixedFees ?? {};
  const feeAt = (ticks: number): number =>
    Math.max(orderUnitsMin, orderUnits + qtyLots * (lotUnits + (ticks * tickLotUnits * takerFeeMillionths) / 1e6));
  return signOf(side) * qtyLots * (exitTicks - entryTicks) * tickLotUnits - feeAt(entryTicks) - feeAt(exitTicks);
}

/** NaN for a market order into an empty side. */
function entryTicksOf({ account }: TradingSession, { market, side, limitTicks }: Proposal): Ticks {
  return limitTicks ?? (account.market(market)[side === "buy" ? "askTicks" : "bidTicks"] || Number.NaN);
}

function signOf(side: SideName): number {
  return side === "buy" ? 1 : -1;
}
