import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { priceOf, qtyOf } from "../../agents/strategy/plain-numbers.ts";
import type { BookTask } from "../../agents/tasks/book-task.ts";
import { readSettings } from "../../agents/tasks/task-settings.ts";
import { formatDuration, formatTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_DAY } from "../../core/units.ts";
import { readDataset } from "../../store/columnar/recording-reader.ts";
import { instrumentsOf, marketsOf } from "../../world/markets.ts";
import { checkScenario } from "../../world/scenario/check.ts";
import { desk as deskSchema } from "../../world/scenario/desk-schema.ts";
import { pathText } from "../../world/scenario/finding.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { type Scenario, scenarioSchema } from "../../world/scenario/schema.ts";
import { learnerFileOf } from "./agent-files.ts";
import type { Learner } from "./environment.ts";
import { drivenSectionsOf } from "../../world/scenario/driven-sections.ts";

/** A learner's own desk can pay for this many of its largest positions. */
const FUNDED_POSITIONS = 4;

/** Where a learner trades. */
export const seatSettings = z.object({
  symbol: z.string().optional(),
  venue: z.string().optional(),
  desk: z.string().optional(),
  cash: z.number().positive().optional(),
  limits: z.record(z.string(), z.unknown()).optional(),
});

export interface BookLearner extends Learner {
  readonly task: BookTask;
  readonly seat: z.output<typeof seatSettings>;
}

/** A file, or the name of a scenario that comes with the package. */
export function scenarioPath(given: string): string {
  const own = `${fileURLToPath(new URL("../../../scenarios/", import.meta.url))}${given}.yaml`;
  return !existsSync(given) && existsSync(own) ? own : given;
}

/** A recording's book alone, 1 ms away and without fees. */
export function scenarioOfRecording(path: string): Scenario {
  if (!path.endsWith(".tsd") || !existsSync(path))
    throw new UserError(`data: expected a .tsd file that tradeswarm data import has written, found ${path}`);
  const { header, receiveTime, price, rows } = readDataset(path);
  const { symbol, tick, bookTick, lot } = header.instrument;
  const early = price.subarray(0, 10_000).toSorted();
  const bookTicks = Math.round((early[early.length >> 1] * Number(tick)) / Number(bookTick));
  const referencePrice = (bookTicks * Number(bookTick)).toFixed(bookTick.split(".").at(1)?.length);
  const instrument = { symbol, base: "BASE", quote: "QUOTE", tick: bookTick, lot, referencePrice };
  const fields = {
    version: 1,
    name: "recording",
    start: formatTimeOfDay(Number(BigInt(header.startUnixNs) % BigInt(NS_PER_DAY)) + receiveTime[0]),
    duration: formatDuration(receiveTime[rows - 1] - receiveTime[0]),
    venues: [{ name: "RECORDED", instruments: [instrument] }],
    network: { kind: "constant", delay: "1ms" },
    recorded: { symbol },
  };
  return parseScenario(JSON.stringify(fields), `the scenario of ${path}`);
}

/** Adds a learner, on a desk of its own unless it names one. @throws {UserError} */
export function withLearner(scenario: Scenario, learner: BookLearner, number: number): Scenario {
  const { name, seat, task } = learner;
  const driven = drivenSectionsOf(scenario).at(0);
  const { symbol = driven?.symbol, venue = driven?.venue, limits = {} } = seat;
  const markets = marketsOf(scenario, instrumentsOf(scenario), () => 0);
  const market = markets.find(
    (each) => each.symbol === (symbol ?? each.symbol) && each.venue === (venue ?? each.venue),
  );
  if (market === undefined) {
    const listed = markets.map((each) => `${each.symbol} at ${each.venue}`).join(", ");
    throw new UserError(`${name}: expected one of ${listed}, found ${[symbol ?? [], venue ?? []].flat().join(" at ")}`);
  }
  if (seat.desk !== undefined && (seat.cash ?? seat.limits) !== undefined)
    throw new UserError(`${name}: the cash and limits of the desk ${seat.desk} belong in the scenario`);
  const { base, quote, referencePriceTicks, multiplier = 1 } = market.instrument;
  const qty = qtyOf(market, FUNDED_POSITIONS * task.positionLotsMax);
  const cash = seat.cash ?? Math.ceil(qty * multiplier * priceOf(market, referencePriceTicks));
  if (cash === 0 && seat.desk === undefined)
    throw new UserError(`${name}: ${market.symbol} has no referencePrice, so the setting cash is needed`);
  const own = readSettings(deskSchema, {
    name: `rl${String.fromCodePoint(97 + Math.floor(number / 26), 97 + (number % 26))}`,
    reports: quote,
    cash: { [quote]: cash },
    credit: { [base]: Math.ceil(qty) },
    limits: Object.entries(limits).map(([limit, value]) => ({ scope: "portfolio", limit, value })),
  });
  const group = readSettings(scenarioSchema.shape.agents.unwrap().element, {
    name,
    file: learnerFileOf(learner),
    desk: seat.desk ?? own.name,
    symbol: market.symbol,
    venue: market.venue,
  });
  const desks = seat.desk === undefined ? [...scenario.desks, own] : scenario.desks;
  const joined = { ...scenario, desks, agents: [...scenario.agents, group] };
  const problems = checkScenario(joined).map(({ path, message }) => ({ path: pathText(path), message }));
  if (problems.length > 0) throw new UserError(`${name} cannot join ${scenario.name}`, { problems });
  return joined;
}
