import { resolve } from "node:path";
import { withoutComments } from "../../loading/code/without-comments.ts";
import { modulesOf } from "../../loading/inputs/agent-modules.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";

const SOURCE_FILE = /\.(?:[cm]?[jt]s|py)$/;
const FUNDING_FIELD = /(?:\.|[{,]\s*|\[["'])funding(?:Rate|_rate|Paid|_paid)\b/;

interface StrategySource {
  readonly path: string;
  readonly text: string;
  /** The text without its comments. */
  readonly code: string;
}

/** A strategy's file, and the user's own source files that it imports. */
export function strategySources(file: string): StrategySource[] {
  const paths = modulesOf(resolve(file)).filter((path) => SOURCE_FILE.test(path));
  return paths.map((path) => {
    const text = boundedFile(path, BytesMax.text).toString();
    return { path, text, code: withoutComments(text, path) };
  });
}

/** Where there is no funding, a bar's rate is undefined, and a rule that compares it never fires. */
export function readsFundingRate(source: string): boolean {
  return FUNDING_FIELD.test(source) && FUNDING_FIELD.test(withoutComments(source));
}
