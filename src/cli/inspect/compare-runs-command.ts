import { ExitCode } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { type ComparedRun, compareRuns, type RunComparison } from "../../runs/comparison/compare-runs.ts";
import { type ComparisonTables, comparisonTables } from "../../runs/comparison/comparison-tables.ts";
import { percentText, plural, signed } from "../../core/figure-text.ts";
import { heightMark } from "../../results/report/sparkline.ts";
import { wrap } from "../../results/report/results/results-text.ts";
import { createTerminal, styled, table } from "../shell/terminal.ts";

const CURVE_COLUMNS = 64;
/** Of each file's lines, and of the options. The JSON has the rest. */
const ROWS_SHOWN = 40;

/** `tradeswarm compare <run> <run>` @returns the exit code */
export async function compareRunsCommand(
  paths: Readonly<Record<"a" | "b", string>>,
  options: { readonly json?: boolean | undefined; readonly quiet?: boolean | undefined },
): Promise<number> {
  const terminal = createTerminal(options);
  const comparison = await compareRuns(paths);
  if (options.json === true) terminal.outJson(comparison);
  else terminal.out(comparisonText(comparison));
  return ExitCode.ok;
}

function comparisonText(comparison: RunComparison): string {
  const { madeUp, warnings } = comparison;
  const { runs, figures, options, code, trade, sames } = comparisonTables(comparison);
  const aligned = (rows: ComparisonTables["options"]): string[] => {
    const shown = rows.slice(0, 1 + ROWS_SHOWN).map((row) => row.map(printable));
    return [table(shown, { indent: "  ", align: "left" }), ...restLine(rows.length - shown.length, "option")];
  };
  const paragraphs = [
    madeUp === undefined ? [] : wrap(printable(madeUp), 80),
    runs.map((row) => printable(row.join("  "))),
    warnings.flatMap((warning) => wrap(printable(`warning: ${warning}`), 80)).map((line) => styled("yellow", line)),
    [table(figures, { indent: "  " })],
    curveLines(comparison),
    options.length === 0 ? [] : [styled("bold", "Options that differ"), ...aligned(options)],
    ...code.map((file) => codeLines(file)),
    trade.length === 0 ? [] : [styled("bold", "The first trade that differs"), ...aligned(trade)],
    sames,
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join("\n"))).join("\n\n");
}

function codeLines({ title, lines, remark }: ComparisonTables["code"][number]): string[] {
  const shown = lines.slice(0, ROWS_SHOWN);
  const width = Math.max(0, ...shown.map(({ line }) => String(line).length));
  return [
    styled("bold", `Lines that differ: ${printable(title)}`),
    ...shown.map(({ side, line, text }) => {
      const place = `  ${side.toUpperCase()} ${String(line).padStart(width)}`;
      return styled(side === "a" ? "red" : "green", `${place}  ${printable(text.replaceAll("\t", "  "))}`.trimEnd());
    }),
    ...restLine(lines.length - shown.length, "line"),
    ...(remark === undefined ? [] : [`  ${remark}`]),
  ];
}

function restLine(count: number, noun: string): string[] {
  return count > 0 ? [`  and ${plural(count, `more ${noun}`)}, which --json has`] : [];
}

/** Both curves on one scale: by date if their periods overlap, and otherwise each from its start. */
function curveLines({ a, b }: RunComparison): string[] {
  const startOf = ({ from }: ComparedRun): number => Date.parse(from);
  const isByDate = startOf(a) < Date.parse(b.to) && startOf(b) < Date.parse(a.to);
  const originOf = (run: ComparedRun): number => (isByDate ? Math.min(startOf(a), startOf(b)) : startOf(run));
  const spanMs = Math.max(...[a, b].map((run) => Date.parse(run.to) - originOf(run)));
  const gains = [...a.curve, ...b.curve].map(([, gain]) => gain);
  const lowest = Math.min(...gains);
  const highest = Math.max(...gains);
  const lineOf = (run: ComparedRun): string =>
    Array.from({ length: CURVE_COLUMNS }, (_, column) => {
      const timeMs = originOf(run) + (spanMs * column) / (CURVE_COLUMNS - 1);
      const point = run.curve.findLast(([atMs]) => atMs <= timeMs);
      if (point === undefined || timeMs > Date.parse(run.to)) return " ";
      return heightMark(point[1], { low: lowest, high: highest });
    }).join("");
  const scale = `from ${signed(percentText(lowest))} to ${signed(percentText(highest))}`;
  const title = `Return ${isByDate ? "by date" : "since each run's start"}, on a scale ${scale}`;
  return [styled("bold", title), `  A  ${lineOf(a)}`.trimEnd(), `  B  ${lineOf(b)}`.trimEnd()];
}
