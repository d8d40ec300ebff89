// What a table's rows mean that its writer may not have meant.
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { Flag } from "../../agents/strategy/tables/follow-row.ts";
import { FUNDING_NAMES, namesFunding } from "../../agents/strategy/tables/frame-columns.ts";
import type { SignalTable, WholeTable } from "../../agents/strategy/tables/table-rows.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import type { Stage } from "../engine/stage.ts";

const CHECK = "table";

/** @param tables those of the run's agents; empty for any other strategy */
export function* tableFindings(tables: readonly WholeTable[], { options, settings }: Stage): Iterable<Finding> {
  const made = tables.length === 0 ? undefined : remoteOf(options.agent)?.tables()?.made(settings.parameters);
  if (made === undefined) return;
  if (namesFunding(made.words) && !tables.some((table) => hasFunding(table))) {
    const sentence = "The table reads the funding rate, which was NaN in every row: give the rates with --funding.";
    yield { check: CHECK, severity: "warning", sentence };
  }

  const signals = tables.flatMap(({ rows }) => ("flags" in rows ? [rows] : []));
  const flags = signals.reduce((all, each) => all | each.flags.reduce((some, row) => some | row, 0), 0);
  const hasExits = made.terms.exits !== undefined || signals.some((each) => hasExitPrices(each));
  if (!hasExits && flags === (Flag.enterLong | Flag.enterShort)) {
    const sentence =
      "No position could be closed, because an entry does not close the other side: return exit_long and exit_short too.";
    yield { check: CHECK, severity: "warning", sentence };
  }

  const [{ rows }] = tables;
  if ("blankRows" in rows && rows.blankRows !== undefined) {
    const { count, firstMs } = rows.blankRows;
    const sentence = `The holdings were kept through ${plural(count, "row")} in which all weights are NaN, first at ${timeText(firstMs)}. If those should close everything, add .fillna(0).`;
    yield { check: CHECK, severity: "note", sentence };
  }
}

function hasFunding({ candles }: WholeTable): boolean {
  const columns = candles.flatMap((each) => FUNDING_NAMES.map((name) => each.columns.get(name)));
  return columns.some((values) => values?.some((value) => !Number.isNaN(value)) === true);
}

function hasExitPrices({ stopPrice, profitPrice }: SignalTable): boolean {
  return (stopPrice ?? profitPrice) !== undefined;
}
