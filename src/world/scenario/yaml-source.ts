import { Lexer, LineCounter, Parser, isAlias, isCollection, isMap, isNode, isScalar, isSeq, parseDocument } from "yaml";
import type { Document, Pair } from "yaml";
import { plainDecimal } from "../../core/plain-decimal.ts";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Finding, Path } from "./finding.ts";
import { PROBLEMS_MAX, pathText } from "./finding.ts";

/** Levels of lists and mappings inside each other. A scenario has six; agents' own parameters may have more. */
export const NESTING_MAX = 32;

/** Aliases in a text. The library searches the earlier ones for each. */
const ALIASES_MAX = 5_000;

/** Characters that aliases may stand for, all together. */
const ALIASED_CHARS_MAX = 8_000_000;

/** Characters of a value that a message repeats. */
const SHOWN_CHARS_MAX = 60;

const NESTED_TOO_DEEPLY = `is nested too deeply: expected at most ${NESTING_MAX} levels`;

/** Each match ends with the culprit. */
const PASTED = [
  [/^[`~](?=``|~~)/gm, "found a Markdown fence: remove this line, and keep only what stands between the fences"],
  [/^ *\t/gm, "found a tab: indent with spaces"],
  [/^[^#"'\n]*?[\u00A0\u2007\u202F]/gm, "found a no-break space: replace it with an ordinary one"],
  [/^[^#"'\n]*?[\u200B\u2060]/gm, "found a zero-width space: remove it"],
] as const;

/** A YAML text that was read, and where each of its values stands. */
export class YamlSource {
  /** The parsed text, as plain objects and lists. */
  readonly value: unknown;
  readonly #text: string;
  readonly #document: Document;
  readonly #lines: LineCounter;
  /** The node of each alias and the pairs of each mapping by key. The library would search for them at each use. */
  readonly #targets = new Map<unknown, unknown>();
  readonly #pairs = new Map<unknown, Map<string, Pair>>();

  /** @throws {UserError} with every problem, when the text is no YAML, or not one that plain values can stand for */
  constructor(text: string, file: string) {
    this.#text = text;
    this.#lines = new LineCounter();
    this.#document = parse(text, file, this.#lines);
    const problems = [...this.#syntaxProblems(), ...this.#valueProblems()];
    if (problems.length > 0)
      throw new UserError(`${file} is no valid YAML`, {
        problems: [...this.pastingProblems(problems), ...problems].slice(0, PROBLEMS_MAX),
      });
    // Aliases were limited above; the library's own count takes quadratic time.
    this.value = this.#document.toJS({ maxAliasCount: -1 });
    if (isDeeperThan(NESTING_MAX, this.value))
      throw new UserError(`${file} ${NESTED_TOO_DEEPLY}, found more with its aliases written out`);
  }

  /** What pasting has left in the text, to explain the problems found. Elsewhere it may be part of a comment or a text. */
  pastingProblems(found: readonly Problem[]): Problem[] {
    return PASTED.flatMap(([pattern, message]) => {
      const places = [...this.#text.matchAll(pattern)]
        .slice(0, PROBLEMS_MAX)
        .map((match) => this.#placeOf(match.index + match[0].length - 1));
      const place = places.find(({ line }) => found.some((problem) => Math.abs((problem.line ?? 0) - line) <= 1));
      return place === undefined ? [] : { path: "", message, ...place };
    });
  }

  /** Where the value at a path begins; for a missing one, where what should hold it begins. */
  place(path: Path): { readonly line: number; readonly column: number } {
    let node: unknown = this.#document.contents;
    let offset = startOf(node) ?? 0;
    for (const step of path) {
      const { key, child } = this.#enter(node, step);
      const start = startOf(key) ?? startOf(child);
      if (start === undefined) break;
      offset = start;
      node = child;
    }
    return this.#placeOf(offset);
  }

  /** What stands at a path, in a few words for a message; undefined when nothing does. */
  textAt(path: Path): string | undefined {
    let node: unknown = this.#document.contents;
    for (const step of path) node = this.#enter(node, step).child;
    if (node === null) return "nothing";
    const target = this.#targets.get(node) ?? node;
    if (isMap(target)) return "a mapping";
    if (isSeq(target)) return "a list";
    if (!isScalar(target)) return undefined;
    if (target.value === null) return "nothing";
    const [from, to] = target.range ?? [0, 0];
    const text = this.#text.slice(from, to).trim().replaceAll(/\s+/g, " ");
    return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
  }

  #enter(node: unknown, step: PropertyKey): { readonly key?: unknown; readonly child: unknown } {
    const target = this.#targets.get(node) ?? node;
    if (isSeq(target)) return { child: target.items[Number(step)] };
    if (!isMap(target)) return { child: undefined };
    const pair = this.#pairs.get(target)?.get(String(step));
    return { key: pair?.key, child: pair?.value };
  }

  #syntaxProblems(): Problem[] {
    const { errors, warnings } = this.#document;
    return [...errors, ...warnings].map(({ code, message, pos }) => ({
      path: "",
      message: code === "MULTIPLE_DOCS" ? "expected one document, found the start of another" : firstLine(message),
      ...this.#placeOf(pos[0]),
    }));
  }

  /** What is right as YAML, and yet means nothing here. */
  #valueProblems(): Problem[] {
    const problems: Problem[] = [];
    // An alias refers to what stands before it. To ask the library about each one would take the square of the time.
    const anchors = new Map<string, unknown>();
    // Of anchored nodes that are complete, with their own aliases written out.
    const chars = new Map<unknown, number>();
    let aliasedChars = 0;
    const report = ({ path, message }: Finding, node: unknown): unknown =>
      problems.push({ path: pathText(path), message, ...this.#placeOf(startOf(node) ?? 0) });
    const look = (node: unknown, path: Path): void => {
      if (isNode(node) && !isAlias(node) && node.anchor !== undefined) anchors.set(node.anchor, node);
      const aliasedBefore = aliasedChars;
      if (isCollection(node) && path.length >= NESTING_MAX) report({ path: [], message: NESTED_TOO_DEEPLY }, node);
      else if (isSeq(node)) node.items.forEach((item, index) => look(item, [...path, index]));
      else if (isMap(node)) {
        const pairs = new Map<string, Pair>();
        this.#pairs.set(node, pairs);
        for (const pair of node.items) {
          const { key, value } = pair;
          if (!isScalar(key))
            report({ path, message: "expected a plain key, found a mapping or a list as a key" }, key);
          else {
            const name = String(key.value);
            if (pairs.has(name)) report({ path, message: "expected each key once, found this one again" }, key);
            pairs.set(name, pair);
            look(value, [...path, name]);
          }
        }
      } else if (isAlias(node)) {
        const target = anchors.get(node.source);
        this.#targets.set(node, target);
        aliasedChars += chars.get(target) ?? 0;
        if (target === undefined) report({ path, message: `there is no anchor &${node.source}` }, node);
        else if (!chars.has(target))
          report({ path, message: `*${node.source} refers to a value that contains it` }, node);
        else if (this.#targets.size === ALIASES_MAX + 1)
          report({ path, message: `expected at most ${ALIASES_MAX} aliases, found more` }, node);
        else if (aliasedBefore <= ALIASED_CHARS_MAX && aliasedChars > ALIASED_CHARS_MAX)
          report({ path, message: `expected aliases for at most ${ALIASED_CHARS_MAX} characters, found more` }, node);
      } else if (isScalar(node) && typeof node.value === "number" && losesDigits(node.source ?? "", node.value)) {
        report(
          {
            path,
            message: `${node.source?.slice(0, SHOWN_CHARS_MAX)} has more digits than a YAML number keeps; a price or an amount may stand in quotes`,
          },
          node,
        );
      }
      if (isNode(node) && node.anchor !== undefined) {
        const [from, to] = node.range ?? [0, 0];
        chars.set(node, to - from + aliasedChars - aliasedBefore);
      }
    };
    look(this.#document.contents, []);
    return problems;
  }

  #placeOf(offset: number): { readonly line: number; readonly column: number } {
    const { line, col } = this.#lines.linePos(offset);
    return { line, column: col };
  }
}

/** Whether a text is a mapping with this key, even if it has mistakes elsewhere. @throws {UserError} if it is nested too deeply */
export function hasTopKey(text: string, key: string): boolean {
  const { contents } = parse(text, "the text", new LineCounter());
  return isMap(contents) && contents.has(key);
}

function parse(text: string, file: string, lineCounter: LineCounter): Document {
  // The library's check of keys takes quadratic time, and so do its excerpts of one long line.
  return parseDocument(screened(text, file), {
    lineCounter,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: "error",
  });
}

/**
 * Refuses deep nesting before the library recurses into it.
 * @returns the text, cut where it has more stray tokens than would be reported
 */
function screened(text: string, file: string): string {
  const parser = new Parser();
  let errors = 0;
  for (const lexeme of new Lexer().lex(text)) {
    for (const { type } of parser.next(lexeme)) if (type === "error") errors++;
    if (errors > PROBLEMS_MAX) return text.slice(0, parser.offset);
    // The exact limit is checked later, on the values.
    if (parser.stack.length > 2 * NESTING_MAX) {
      const line = text.slice(0, parser.offset).split("\n").length;
      throw new UserError(`${file} ${NESTED_TOO_DEEPLY}, found more in line ${line}`);
    }
  }
  return text;
}

function isDeeperThan(levels: number, value: unknown): boolean {
  return (
    value instanceof Object && (levels === 0 || Object.values(value).some((item) => isDeeperThan(levels - 1, item)))
  );
}

/** Whether parsing changes a number's value, as with 0.10000000000000001. */
function losesDigits(source: string, value: number): boolean {
  const written = /^[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?$/i.test(source) ? plainDecimal(source) : undefined;
  return written !== undefined && written !== plainDecimal(String(value));
}

function startOf(node: unknown): number | undefined {
  const range: unknown = node instanceof Object && "range" in node ? node.range : undefined;
  return Array.isArray(range) ? (range[0] as number) : undefined;
}

function firstLine(text: string): string {
  return text.split("\n", 1)[0].replace(/ at line.*$/, "");
}
