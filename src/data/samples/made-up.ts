// How a table says that it is made up: by a column, which other tools keep when they cut, join or convert it.
import { namesText } from "../../core/names-text.ts";
import { MADE_UP_KINDS, type MadeUp, madeUpText } from "../../model/made-up-kinds.ts";

export { MADE_UP_KINDS, type MadeUp, madeUpText };

export const MADE_UP_COLUMN = "made_up";

/** The hash of examples/synthetic-1d.csv. It has no such column, because stored runs need the file to stay as it is. */
const EXAMPLE_SHA256 = "d5e4be623bec57088987c584def0b06d75e455723ccd16e26ff2d11c6658c3dc";

/** Judges a table by its header and its first row. @returns undefined for a table without the column */
export function madeUpOfTable(names: readonly string[], firstRow: readonly string[]): MadeUp | undefined {
  const at = names.findIndex((name) => isMadeUpColumn(name));
  if (at < 0) return undefined;
  const cell = (firstRow.at(at) ?? "").trim();
  return cell === "" ? "partly" : (MADE_UP_KINDS.find((kind) => kind === cell) ?? "yes");
}

/** Judges the files of a series by their hashes. */
export function madeUpOfFiles(files: readonly { readonly sha256: string }[]): MadeUp | undefined {
  return joinedMadeUp(files.map(({ sha256 }) => (sha256 === EXAMPLE_SHA256 ? "yes" : undefined)));
}

export function isMadeUpColumn(name: string): boolean {
  return name.toLowerCase() === MADE_UP_COLUMN;
}

/** The origin of a series that is joined from tables with these origins. */
export function joinedMadeUp(origins: readonly (MadeUp | undefined)[]): MadeUp | undefined {
  if (new Set(origins).size <= 1) return origins.at(0);
  return origins.includes(undefined) ? "partly" : "yes";
}

interface Series {
  readonly symbol: string;
  readonly madeUp?: MadeUp | undefined;
}

interface TestedData {
  readonly bars: Series;
  readonly others?: readonly Series[] | undefined;
  readonly funding?: Pick<Series, "madeUp"> | undefined;
}

/** The sentence for a result on this data. @returns undefined if all of it is real */
export function madeUpOf({ bars, others = [], funding }: TestedData): string | undefined {
  const series = [bars, ...others];
  const marked = series.filter(({ madeUp }) => madeUp !== undefined);
  const madeUp = joinedMadeUp(marked.map((each) => each.madeUp));
  if (madeUp === undefined) return funding?.madeUp && madeUpText(funding.madeUp, "funding rates");
  if (marked.length === series.length) return madeUpText(madeUp);
  return madeUpText(madeUp, `prices of ${namesText(marked.map(({ symbol }) => symbol))}`);
}
