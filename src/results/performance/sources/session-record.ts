import { createReadStream, existsSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../../../core/errors.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import { boundedLines, BytesMax } from "../../../store/bounded-read.ts";
import type { EquityRow, FillRow, FundingRow, SessionSummary } from "../../summary/session-results.ts";
import { RESULT_FILES } from "../../summary/session-results.ts";
import type { TrackFill, TrackRecord } from "../track-record.ts";
import { TrackRecorder } from "../track-recorder.ts";
import { deskCharges, deskDetails } from "./desk-details.ts";
import { calendarIn, marketCalendarsOf } from "./local-calendars.ts";
import type { SessionFill } from "./session-fills.ts";
import { tradedTitle } from "./traded-title.ts";
import { attributeFills } from "./session-fills.ts";
import { Readable } from "node:stream";
import { MemberCurves } from "./member-curves.ts";
import { quotedExit } from "../../events/desk-fills.ts";
import { savedMaker } from "./saved-maker.ts";
import { type OwnedLevels, withExitPaths } from "../exit-paths.ts";
import { type FundingPaid, withTradeFunding } from "../trade-funding.ts";

export interface SessionFacts {
  readonly summary: SessionSummary;
  readonly mode: "paper" | "live";
  /** The Unix time of the market's start. */
  readonly originMs: number;
  /** The benchmark of a desk without fills. */
  readonly instrument: string;
  /** Rows to read in place of the folder's equity curve. */
  readonly curve?: Buffer | undefined;
}

/**
 * The track record of a desk process over all its epochs, from the rows in its results folder.
 * @returns undefined if the desk never valued its accounts
 * @throws {UserError} at a damaged row
 */
export async function sessionRecord(folder: string, facts: SessionFacts): Promise<TrackRecord | undefined> {
  const { summary, mode, originMs } = facts;
  const unpriced = new Map<string, number>();
  const fills = await sessionFills(folder, originMs, unpriced);
  const instrument = fills.at(0)?.instrument ?? facts.instrument;
  let recorder: TrackRecorder | undefined;
  let startingCash = 0;
  let timeMs = 0;
  let quotes: EquityRow["quotes"];
  let makerUnits: EquityRow["maker"];
  let booked = 0;
  const members = new MemberCurves();
  const exitPriceOf = (entry: TrackFill): number | undefined => quotedExit(quotes, entry);
  /** By the time of each split: its ratio, which keeps the benchmark's price from jumping. */
  const splits = new Map<number, number>();
  const split = (fill: TrackFill): void => {
    const ratio = recorder?.openTrades.splitBy(fill) ?? 1;
    if (fill.instrument === instrument) splits.set(fill.timeMs, ratio);
  };
  const bookFillsUntil = (untilMs: number): void => {
    for (; booked < fills.length && fills[booked].timeMs <= untilMs; booked++) {
      const fill = fills[booked];
      if (fill.cause === undefined) recorder?.fill(fill);
      else if (fill.cause === "split") split(fill);
      else recorder?.transfer(fill);
    }
  };
  for await (const row of rowsOf<EquityRow>(join(folder, RESULT_FILES.equity), facts.curve)) {
    const profit = Number(row.profit);
    if (Number.isNaN(profit)) continue;
    // A successor's clock may be slightly behind.
    timeMs = Math.max(timeMs, originMs + row.timeNs / NS_PER_MILLISECOND);
    if (recorder === undefined) {
      startingCash = summary.capital ?? Number(row.equity) - profit;
      const startMs = Math.min(timeMs, fills.at(0)?.timeMs ?? timeMs);
      const calendar = calendarIn(summary.marketDays, instrument);
      recorder = new TrackRecorder({ currency: summary.asset, startingCash, startMs, ...(calendar && { calendar }) });
    }
    ({ quotes } = row);
    makerUnits = row.maker;
    bookFillsUntil(timeMs);
    recorder.openTrades.mark(exitPriceOf);
    const [bid = 0, ask = 0] = quotes?.[instrument] ?? [];
    const splitFactor = [...splits.values()].reduce((product, ratio) => product * ratio, 1);
    recorder.mark(timeMs, startingCash + profit, bid > 0 && ask > 0 ? (splitFactor * (bid + ask)) / 2 : NaN);
    members.mark(
      timeMs,
      (row.members ?? []).map(([name, equity, made]) => ({
        name,
        profit: Number(made),
        budget: Number(equity) - Number(made),
      })),
    );
  }
  if (recorder === undefined) return undefined;
  bookFillsUntil(Infinity);
  for (const charge of deskCharges(summary)) recorder.charge(charge);
  const traded = new Set(fills.map((fill) => fill.instrument));
  const details = deskDetails([summary], summary.capital);
  const findings = [...details.findings];
  const failed = summary.alerts.findLast(({ alert }) => alert === "agentFailed");
  if (failed !== undefined) {
    const sentence = `The code of ${failed.subject} has failed, so the results are not those of its rules: see the desk's log.`;
    findings.push({ check: "failure", severity: "warning", sentence });
  }
  for (const sentence of summary.fundingWarnings ?? [])
    findings.push({ check: "funding", severity: "warning", sentence });
  if (unpriced.size > 0) {
    const amounts = Array.from(unpriced, ([asset, amount]) => `${Number(amount.toPrecision(8))} ${asset}`).join(
      " and ",
    );
    const sentence = `Fees of ${amounts} are missing from the costs and the profit, because nobody quoted a price for them: the real result is worse by their worth.`;
    findings.push({ check: "fees", severity: "warning", sentence });
  }
  if (summary.loweredCapital !== undefined) {
    const sentence = `The capital was lowered from ${summary.capital} to ${summary.loweredCapital} ${summary.asset}. The whole desk's returns and drawdowns here are shares of the higher amount, so the later ones look smaller than they were.`;
    findings.push({ check: "capital", severity: "warning", sentence });
  }
  const maker = savedMaker(folder, (text) =>
    findings.push({ check: "maker", severity: "warning", sentence: `${text}.` }),
  );
  const record = recorder.finish(
    {
      ...(summary.madeUp !== undefined && { madeUp: summary.madeUp }),
      name: summary.name,
      mode,
      instrument,
      ...tradedTitle(traded, instrument),
      marketCalendars: marketCalendarsOf(summary.marketDays, traded),
      ...details,
      findings,
      maker: maker && makerUnits && { ...maker, units: makerUnits, originMs },
    },
    exitPriceOf,
  );
  const withPaths = withExitPaths(record, await readExits(folder, originMs));
  return members.addedTo(withTradeFunding(withPaths, await readFunding(folder, originMs)), summary);
}

/**
 * A desk's fills and transfers, each with the agent whose trade it belongs to. Prices and fees are in the reporting asset.
 * @param unpriced gets the sums of the fees that have no price, by asset
 */
export async function sessionFills(
  folder: string,
  originMs: number,
  unpriced?: Map<string, number>,
): Promise<SessionFill[]> {
  const read = (file: string, sums?: Map<string, number>): Promise<SessionFill[]> | [] =>
    existsSync(join(folder, file)) ? readFills(join(folder, file), originMs, sums) : [];
  return attributeFills(await read(RESULT_FILES.fills, unpriced), await read(RESULT_FILES.transfers));
}

/** The changes of stops and take-profits, which lie among the candles. That file may have been deleted. */
async function readExits(folder: string, originMs: number): Promise<OwnedLevels[]> {
  const path = join(folder, RESULT_FILES.charts);
  const changes: OwnedLevels[] = [];
  for await (const row of existsSync(path) ? rowsOf<OwnedLevels>(path) : [])
    if (!("close" in row)) changes.push({ ...row, timeMs: originMs + row.timeMs });
  return changes;
}

/** Each payment once, in the reporting asset. Earlier releases wrote none. */
export async function readFunding(folder: string, originMs: number): Promise<FundingPaid[]> {
  const path = join(folder, RESULT_FILES.funding);
  const payments = new Map<string, FundingPaid>();
  for await (const row of existsSync(path) ? rowsOf<FundingRow>(path) : []) {
    const { timeNs, agent, strategy, venue, symbol, party } = row;
    const timeMs = originMs + timeNs / NS_PER_MILLISECOND;
    const payment = { agent, book: strategy ?? agent, instrument: symbol, venue, timeMs, amount: row.valued };
    payments.set(`${agent} ${venue} ${symbol} ${timeNs} ${party}`, payment);
  }
  return [...payments.values()];
}

async function readFills(path: string, originMs: number, unpriced?: Map<string, number>): Promise<SessionFill[]> {
  const fills: SessionFill[] = [];
  for await (const row of rowsOf<FillRow>(path)) {
    const { timeNs, agent, venue, symbol, side, price, qty, fee, valued, cause, liquidity, unpricedFees = [] } = row;
    for (const { asset, amount } of unpricedFees) unpriced?.set(asset, (unpriced.get(asset) ?? 0) + Number(amount));
    const amounts = valued ?? { price: Number(price), qty: Number(qty), fee: Number(fee) };
    const timeMs = originMs + timeNs / NS_PER_MILLISECOND;
    fills.push({
      timeMs,
      agent,
      venue,
      instrument: symbol,
      side,
      ...amounts,
      quotedPrice: Number(price),
      cause,
      liquidity,
    });
  }
  return fills;
}

/** Leaves out a last line that is still being written, or that a crash has torn. */
export async function* rowsOf<Row>(path: string, content?: Buffer): AsyncGenerator<Row> {
  let number = 0;
  let damage: UserError | undefined;
  for await (const line of boundedLines(
    content === undefined ? createReadStream(path) : Readable.from(content),
    BytesMax.text,
    path,
  )) {
    if (damage !== undefined) throw damage;
    number++;
    try {
      yield JSON.parse(line) as Row;
    } catch {
      damage = new UserError(`${path}:${number}: expected a line of JSON, found ${JSON.stringify(line.slice(0, 40))}`);
    }
  }
}
