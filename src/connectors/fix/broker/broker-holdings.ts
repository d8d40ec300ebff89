import type { FixMessage } from "../../../fix/message.ts";
import { timestampOf } from "../../../fix/message.ts";
import type { ExchangeHoldings } from "../../connector.ts";
import { decimalSum } from "../../remote/exchange-amounts.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { Type } from "../message-types.ts";
import { amountIn, productOf } from "../fix-symbols.ts";
import { mayAsk } from "./broker-profile.ts";
import type { BrokerSession } from "./broker-session.ts";
import { minus, NO_FILLS } from "./fill-amounts.ts";

type Position = NonNullable<ExchangeHoldings["positions"]>[number];

/** Positions and cash: the broker's where it can be asked, and otherwise the sums of the fills. */
export async function holdingsAt(session: BrokerSession): Promise<ExchangeHoldings> {
  const { route, ledger, instruments } = session;
  const [shown, collateral] = await Promise.all([
    mayAsk(route, "positions") ? askPositions(session) : undefined,
    mayAsk(route, "collateral") ? askCollateral(session) : undefined,
  ]);
  if (shown !== undefined && collateral !== undefined) return { positions: shown, balances: collateral };
  const totals = new Map([[instruments[0].quote, route.cash ?? "0"]]);
  const positions = instruments.map(({ symbol, quote, multiplier = "1" }): Position => {
    let tally = ledger.tallies.get(symbol) ?? NO_FILLS;
    const { qty = shown === undefined ? tally.qty : "0", entryPrice = tally.lastPrice } =
      shown?.find((each) => each.symbol === symbol) ?? {};
    // Contracts that no fill explains were not free. The last known price keeps a late report from moving the balance.
    if (qty !== tally.qty) {
      const lastPrice = tally.lastPrice === "0" ? entryPrice : tally.lastPrice;
      const cash = minus(tally.cash, productOf(minus(qty, tally.qty), lastPrice, multiplier));
      ledger.tallies.set(symbol, (tally = { qty, cash, lastPrice }));
    }
    totals.set(quote, decimalSum(totals.get(quote) ?? "0", tally.cash, productOf(qty, entryPrice, multiplier)));
    return { symbol, qty, entryPrice };
  });
  return { positions, balances: Array.from(totals, ([asset, total]) => ({ asset, total })) };
}

async function askPositions(session: BrokerSession): Promise<Position[]> {
  const { route, symbols } = session;
  const now = timestampOf(Date.now());
  const reports = await session.list({
    subject: "positions",
    types: [Type.positionsRequest, Type.positionReport],
    idTag: Tag.posReqId,
    fields: { [Tag.transactTime]: now, [Tag.clearingBusinessDate]: now.slice(0, 8), ...route.tags.positions },
  });
  return reports.flatMap((report) => {
    const symbol = symbols.symbolIn(report);
    return symbol === undefined
      ? []
      : { symbol, qty: netQtyIn(report), entryPrice: symbols.priceIn(report, Tag.settlPrice, symbol) };
  });
}

/** A report may also list the parts of a position, such as that of the day's start. */
function netQtyIn(report: FixMessage): string {
  const parts = report.group(Tag.noPositions);
  const [whole = report] = ["FIN", "TOT"].flatMap((type) => parts.filter((part) => part.get(Tag.posType) === type));
  return minus(amountIn(whole, Tag.longQty, "0"), amountIn(whole, Tag.shortQty, "0"));
}

async function askCollateral(session: BrokerSession): Promise<ExchangeHoldings["balances"]> {
  const reports = await session.list({
    subject: "collateral",
    types: [Type.collateralInquiry, Type.collateralReport],
    idTag: Tag.collInquiryId,
    fields: session.route.tags.collateral ?? {},
  });
  return reports.map((report) => ({
    asset: report.get(Tag.currency) ?? session.instruments[0].quote,
    total: amountIn(report, Tag.endCash),
  }));
}
