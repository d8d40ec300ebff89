// Which rows of a real desk's log `export` takes, and how it writes them.
import { groupOf, type LoggedRow, strategiesOf } from "../../runs/compliance-log/session-log.ts";
import { formatTimeOfDay } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { LogFilter } from "../../runs/compliance-log/log-filter.ts";
import { parseQuery } from "../../runs/compliance-log/log-query.ts";
import { LogRow } from "../../runs/compliance-log/log-row.ts";
import { columnPlace } from "../../results/events/columns.ts";
import { hint } from "../../world/scenario/name-checks.ts";
import { spanOf } from "./desk-span.ts";
import { type TapedResults, utcOf } from "./desk-tapes.ts";
import type { ExportCommandOptions } from "./export-options.ts";

export function logRowOf(desk: TapedResults, row: LoggedRow): LogRow {
  const time = formatTimeOfDay(desk.headers[0].scenario.start + row.timeNs, 9);
  const shared = { agent: desk.name, mode: desk.mode, time, utc: utcOf(desk, row.timeNs) };
  const logRow = new LogRow();
  for (const [name, value] of Object.entries({ ...row, ...shared })) logRow.set(columnPlace(name), value);
  return logRow;
}

/** @param all the desks whose names the options may use @throws {UserError} with every time and name that they do not have */
export function filterOf(
  desk: TapedResults,
  all: readonly TapedResults[],
  options: ExportCommandOptions,
): (row: LoggedRow) => boolean {
  const namesOf = (each: TapedResults): string[] => [each.name, ...[...strategiesOf(each)].flat()];
  const isAmong = (names: readonly string[], name: string): boolean =>
    names.includes(name) || names.includes(groupOf(name));
  const known = [...new Set(all.flatMap(namesOf))];
  const unknown = options.agent.find((name) => !isAmong(known, name));
  if (unknown !== undefined) throw new UserError(`--agent: there is no ${unknown} in this run${hint(unknown, known)}`);
  const venues = all.flatMap(({ headers }) => headers.flatMap(({ scenario }) => scenario.venues));
  const query = parseQuery(
    { ...options, ...spanOf(desk, options), agent: [] },
    { ...desk.headers[0].scenario, venues },
    ["deskStarted"],
  );
  // An exchange may date a fill before the desk's first start.
  const filter = new LogFilter({ ...query, fromNs: query.fromNs ?? -Infinity });
  const hasWantedAgent = options.agent.some((name) => isAmong(namesOf(desk), name));
  const isOfAgent = ({ by, strategy = "", kind, source }: LoggedRow): boolean => {
    if (options.agent.length === 0) return true;
    // A start and the market's data concern each agent of the desk.
    if (by === undefined && (kind === "deskStarted" || source === "delivery")) return hasWantedAgent;
    return [desk.name, by ?? "", groupOf(by ?? ""), strategy].some((name) => options.agent.includes(name));
  };
  return (row) => {
    const { timeNs, source, kind, venue, instrument } = row;
    const allInstruments = instrument === undefined || undefined;
    return filter.passesHeader({ event: 0, timeNs, source, kind, venue, instrument, allInstruments }) && isOfAgent(row);
  };
}
