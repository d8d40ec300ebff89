import { printable } from "../../core/printable.ts";
import { previousRunOf } from "../../runs/comparison/previous-run.ts";
import { percentText, signed } from "../../core/figure-text.ts";
import { commandLine } from "../shell/shell-word.ts";

const CHANGES_NAMED = 2;

/** @returns a line with its line break, or nothing if this is the first backtest on its data */
export function previousRunLine(folder: string): string {
  const previous = previousRunOf(folder);
  if (previous === undefined) return "";
  const { totalReturn, changes } = previous;
  const named = [...changes.slice(0, CHANGES_NAMED), ...(changes.length > CHANGES_NAMED ? ["more"] : [])];
  const found = `Previous run on this data: ${signed(percentText(totalReturn))}`;
  if (named.length === 0) return `${found}, with the same code and options.\n`;
  const command = commandLine(["compare", previous.folder, folder]);
  const listed = named.join(", ").replace(/, (?=[^,]*$)/, " and ");
  return `${found}, and it differs in ${printable(listed)}: ${command}\n`;
}
