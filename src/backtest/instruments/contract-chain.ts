import { hash } from "node:crypto";
import { namesText } from "../../core/names-text.ts";
import { UserError } from "../../core/errors.ts";
import { contractOf, descriptionOf } from "../../model/instrument-description.ts";
import type { InstrumentDescription, InstrumentDescriptions } from "../../model/instrument-description.ts";
import type { Calendar } from "../../core/calendar.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { CorporateAction } from "../../data/bar-types.ts";
import { blocksOf, copyRow, ROW_SLOTS, SpoolWriter } from "../../data/series/row-spool.ts";
import { blocksWithin, chunksOf, extentOf, spooledBars } from "../../data/series/spooled-bars.ts";
import type { SpooledBars } from "../../data/series/spooled-bars.ts";
import { daysOf } from "../../data/time/market-calendar.ts";
import { calendarOf } from "../../data/time/time-zones.ts";

/** Replaces the contracts of each future that is to roll by one series of the contract that is held, at its own prices. @throws {UserError} */
export function chainContracts(
  series: readonly SpooledBars[],
  layers: readonly InstrumentDescriptions[],
  findings: Finding[],
): SpooledBars[] {
  const listedUnder = new Map(
    layers
      .flatMap((all) => Object.entries(all))
      .flatMap(([root, { contracts = [] }]) => contracts.map((symbol) => [symbol, root] as const)),
  );
  const groups = Map.groupBy(series, (bars) => {
    const root = listedUnder.get(bars.symbol) ?? contractOf(bars.symbol)?.root;
    const { rollDays, contracts } = descriptionOf(layers, root ?? bars.symbol);
    const isAmong = contracts?.includes(bars.symbol) ?? rollDays !== undefined;
    return root !== undefined && isAmong ? root : bars;
  });
  return Array.from(groups, ([root, contracts]) => {
    if (typeof root !== "string") return root;
    if (series.some(({ symbol }) => symbol === root))
      throw new UserError(
        `--data: expected either ${root} or its contracts, such as ${contracts[0].symbol}, found both`,
      );
    return chain(root, contracts, descriptionOf(layers, root), findings);
  });
}

interface Contract {
  readonly bars: SpooledBars;
  /** Each row's opening price by its time, of the whole file. */
  readonly opens: ReadonlyMap<number, number>;
  readonly lastMs: number;
  readonly lastClose: number;
  /** The month in its name, or else its last row. */
  readonly expiryMs: number;
}

function chain(
  root: string,
  given: readonly SpooledBars[],
  { rollDays = 5, ...stated }: InstrumentDescription,
  findings: Finding[],
): SpooledBars {
  const { facts } = given[0].source;
  const odd = given.find(
    ({ kind, intervalMs, count }) => kind !== "candles" || (intervalMs !== facts.intervalMs && count > 1),
  );
  if (odd !== undefined)
    throw new UserError(
      `--data: expected candles of one interval for the contracts of ${root}, found others in ${odd.symbol}`,
    );
  const shown = given.reduce((busiest, each) => (each.count > busiest.count ? each : busiest)).session;
  const days = daysOf(stated, shown, 0);
  const calendar = calendarOf({ ...days, timeZone: days.timeZone ?? facts.timeZone, opensOnSundays: true });
  const dayOf = ({ lastMs }: Contract): number => calendar.dayNumber(lastMs);
  const contracts: Contract[] = [];
  // A far contract may have only a few early rows, and the last ones all end with the data.
  for (const each of given.map((bars) => readContract(bars)).sort((a, b) => a.expiryMs - b.expiryMs))
    if (contracts.every((earlier) => dayOf(earlier) < dayOf(each))) contracts.push(each);
  const [writer, row] = [new SpoolWriter(), new Float64Array(ROW_SLOTS)];
  const actions: CorporateAction[] = [];
  const steps = [contracts[0].bars.symbol];
  const late: string[] = [];
  let fromMs = -Infinity;
  for (const [at, held] of contracts.entries()) {
    const next = contracts.at(at + 1);
    const roll = next && rollOf(held, next, Math.max(fromMs + 1, rollDayMs(held, rollDays, calendar)));
    for (const block of blocksWithin(held.bars.source.spool, { fromMs, toMs: roll?.timeMs ?? Infinity }))
      for (let index = 0; index < block[0].length; index++) {
        copyRow(block, index, row);
        writer.add(row);
      }
    if (next === undefined || roll === undefined) break;
    actions.push(roll);
    fromMs = roll.timeMs;
    steps.push(`${next.bars.symbol} from ${timeText(fromMs)}`);
    if (!held.opens.has(fromMs)) late.push(`${held.bars.symbol} at ${timeText(fromMs)}`);
  }
  if (late.length > 0) {
    const sentence = `In ${plural(late.length, "roll")} of ${root} the contracts have no bar in common (${namesText(late)}), so the old one was sold at its last close and the move to the next opening was missed: give contracts that overlap.`;
    findings.push({ check: "late rolls", severity: "warning", sentence });
  }
  findings.push({
    check: "contracts",
    severity: "note",
    sentence: `${root} joins ${namesText(steps)}: rollDays in --instruments sets the days.`,
  });
  const spool = writer.finish();
  const period = {
    fromMs: Math.min(...given.map(({ firstMs }) => firstMs)),
    toMs: Math.max(...given.map(({ lastMs }) => lastMs)) + 1,
  };
  return spooledBars({
    spool,
    further: new Map(given.flatMap(({ source }) => [...(source.further ?? [])])),
    facts: {
      ...facts,
      ...extentOf(blocksWithin(spool, period)),
      symbol: root,
      ...(shown && { session: shown }),
      tick: given.reduce((finest, { tick }) => (Number(tick) < Number(finest) ? tick : finest), facts.tick),
      sha256: hash(
        "sha256",
        given
          .map(({ sha256 }) => sha256)
          .sort()
          .join(""),
      ),
      defects: given.flatMap(({ defects }) => defects),
      assumptions: [...facts.assumptions, `Holds ${steps.join(", then ")}.`],
      actions,
    },
  });
}

function readContract(bars: SpooledBars): Contract {
  const opens = new Map<number, number>();
  let [lastMs, lastClose] = [NaN, NaN];
  for (const { openMs, open, close } of chunksOf(blocksOf(bars.source.spool))) {
    for (let row = 0; row < open.length; row++) opens.set(openMs[row], open[row]);
    [lastMs, lastClose] = [openMs[open.length - 1], close[open.length - 1]];
  }
  const named = contractOf(bars.symbol);
  if (named === undefined) return { bars, opens, lastMs, lastClose, expiryMs: lastMs };
  // A year of one or two digits is the next that ends in them.
  const [firstYear, cycle] = [new Date(bars.firstMs).getUTCFullYear(), named.year < 10 ? 10 : 100];
  const year = firstYear + ((((named.year - firstYear) % cycle) + cycle) % cycle);
  if (lastMs > Date.UTC(year + 1, named.month))
    throw new UserError(
      `${bars.symbol} has rows of two decades, up to ${timeText(lastMs)}: write its years with two digits`,
    );
  return { bars, opens, lastMs, lastClose, expiryMs: Date.UTC(year, named.month - 1) };
}

function rollDayMs({ opens }: Contract, rollDays: number, calendar: Calendar): number {
  const days = [...new Set(Array.from(opens.keys(), (timeMs) => calendar.dayNumber(timeMs)))];
  return calendar.daysFrom(days[Math.max(0, days.length - 1 - rollDays)], 1).startMs;
}

/** At the first opening that both have; without one, from the old one's last close to the new one's next opening. */
function rollOf(held: Contract, next: Contract, earliestMs: number): CorporateAction {
  for (const [timeMs, open] of next.opens) {
    const old = timeMs > held.lastMs ? held.lastClose : held.opens.get(timeMs);
    if (timeMs >= earliestMs && old !== undefined) return { timeMs, split: 1, dividend: 0, rollGap: open - old };
  }
  throw new UserError(
    `${held.bars.symbol} cannot roll: ${next.bars.symbol} has no bar from ${timeText(earliestMs)} on`,
  );
}
