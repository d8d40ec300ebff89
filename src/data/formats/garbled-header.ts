import { UserError } from "../../core/errors.ts";
import { readHead, type TextSource } from "../../store/import/line-reader.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { isGarbled, UTF8_ADVICE } from "../../store/text-encoding.ts";
import type { BarOptions } from "../bar-types.ts";
import { isForeignWord } from "../columns/header-words.ts";
import { NoMarketData } from "./readings.ts";
import { type TextTable, textTable } from "./text-table.ts";

/** A header stands among so many first lines. */
const TOP_LINES = 10;

/** Like `textTable`. @throws {UserError} that advises UTF-8, where another encoding keeps the header from being understood */
export async function readableTable(text: TextSource, options: BarOptions): Promise<TextTable | undefined> {
  const table = await textTable(text, options).catch(async (error: unknown) => {
    const problem = error instanceof UserError ? await encodingProblem(text) : undefined;
    if (problem === undefined) throw error;
    const message = `${(error as UserError).message}. Its ${problem}`;
    throw error instanceof NoMarketData ? new NoMarketData(message) : new UserError(message);
  });
  if (table === undefined || !mayMisread(table)) return table;
  const name = table.names.find((each) => isGarbled(each)) ?? "";
  throw new UserError(`${text.place}: its header is not UTF-8, found ${excerpt(name)}: ${UTF8_ADVICE}`);
}

/** Names the first garbled line that may be the header. */
export async function encodingProblem(text: TextSource): Promise<string | undefined> {
  const top = (await readHead(text)).slice(0, TOP_LINES);
  const at = top.findIndex((line) => isGarbled(line));
  return at < 0 ? undefined : `line ${at + 1} is not UTF-8: ${UTF8_ADVICE}`;
}

/** In a header that is not English, a garbled name may be that of a price or of the volume. */
function mayMisread({ names, sets }: TextTable): boolean {
  // UTF-16 without its mark has names that look right, and no number that can be read.
  if (names.some((name) => name.includes("\0"))) return true;
  if (sets.some(({ symbol = "" }) => isGarbled(symbol))) return true;
  return names.some((name) => isGarbled(name)) && names.some((name) => isForeignWord(name));
}
