import { printable } from "../../core/printable.ts";

const TEXT_CHARS_MAX = 80;
const ITEMS_MAX = 8;
const DEPTH_MAX = 2;
const SIGNIFICANT_DIGITS = 7;

/**
 * Any content of a message in words, such as `side “buy”, lots 20 and venues (“A” and “B”)`. What is left out is
 * counted, or marked with an ellipsis.
 */
export function contentText(content: unknown, depth = 0): string {
  if (typeof content === "string") return `“${shortened(content, TEXT_CHARS_MAX)}”`;
  if (typeof content === "boolean") return content ? "yes" : "no";
  if (typeof content === "number") return numberText(content);
  if (typeof content === "bigint") return shortened(String(content), TEXT_CHARS_MAX);
  if (typeof content !== "object" || content === null) return "nothing";
  const isList = Array.isArray(content);
  const items: readonly unknown[] = isList ? content : Object.keys(content);
  if (items.length === 0) return "nothing";
  if (depth > DEPTH_MAX) return "…";
  const texts = items.slice(0, ITEMS_MAX).map((item) => {
    if (isList) return contentText(item, depth + 1);
    const name = String(item);
    return `${shortened(name, TEXT_CHARS_MAX)} ${contentText(Reflect.get(content, name), depth + 1)}`;
  });
  if (items.length > ITEMS_MAX) texts.push(`${items.length - ITEMS_MAX} more`);
  return depth === 0 ? listText(texts) : `(${listText(texts)})`;
}

/** "a, b and c". */
export function listText(items: readonly string[]): string {
  return items.length < 2 ? items.join() : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`;
}

/** Foreign text as one line, which ends in an ellipsis if it was longer. */
export function shortened(text: string, charsMax: number): string {
  if (text.length <= charsMax) return printable(text);
  // Half of a surrogate pair is no character.
  return `${printable(text.slice(0, charsMax)).replace(/\p{Surrogate}$/u, "")}…`;
}

/** A whole number may be an id or a time, so it keeps every digit. */
function numberText(value: number): string {
  if (Number.isInteger(value)) return String(value);
  const wholeDigits = String(Math.trunc(Math.abs(value))).length;
  const rounded = Number(value.toPrecision(Math.max(SIGNIFICANT_DIGITS, wholeDigits + 2)));
  return rounded === value ? String(value) : `about ${rounded}`;
}
