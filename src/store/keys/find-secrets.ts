// Recognises secrets in code, settings and commands, so that none gets into a run's folder. Runs are sent and uploaded.
import { isAbsolute } from "node:path";
import { LEFT_OUT, NAME, RANDOM, SETTINGS, SHAPES, VAGUE_NAME, withoutSecretShapes } from "./secret-shapes.ts";

/** What may stand between a name and its literal: a type, and then `=`, `:`, or the `??` or comma before a default. */
const IS = String.raw`["'\]]{0,2}\)?\s*(?::\s*\w+\s*=|[:=]|\?\?|\|\||or\b)\s*[br]?`;
const QUOTE = "[\"'`]";
/** Neither a template nor the name of an environment variable is a secret. */
const LITERAL = String.raw`(?!\$\{|\{|[A-Z][A-Z\d]*_[A-Z_]+["'\x60])[^"'\x60\n]+`;

/** The first group of each is the secret. */
const IN_CODE: readonly RegExp[] = [
  new RegExp(`${NAME}${IS}${QUOTE}(${LITERAL})`, "gi"),
  new RegExp(`${VAGUE_NAME}${IS}${QUOTE}(${RANDOM})${QUOTE}`, "gi"),
  new RegExp(String.raw`(?:getenv|environ\.get)\(\s*["'][\w-]*${NAME}["']\s*,\s*["'](${LITERAL})`, "gi"),
  /hook[^\n]{0,60}?(?:\n[^\n]{0,20}?)?\bhttps?:\/\/[^\s/"'`]+\/(?![$]?\{)([^\s"'`,}]+)/gi,
];
const IN_YAML: readonly RegExp[] = [
  new RegExp(String.raw`${NAME}: +([^\s"'#{[][^\s,}]*)`, "gi"),
  new RegExp(`${VAGUE_NAME}: +(${RANDOM})`, "gi"),
];
const SECRET_FIELD = new RegExp(`${NAME}$`, "i");
const SECRET_VARIABLE = /(?:^|_)(?:\w*KEY|SECRET|TOKEN|PASS(?:WORD|WD|PHRASE)?|MNEMONIC|(?:WEB)?HOOK(?:_URL)?)$/i;
/** A shorter text may stand anywhere by chance. */
const SECRET_CHARS_MIN = 8;
/** To search the environment takes longer than a quick service takes to answer, so a search holds this long. */
const RECENT_MS = 100;
let recent = { known: [] as readonly string[], untilMs: -Infinity };

/** Whether source code or a file of settings has a secret written into it. */
export function hasSecret(text: string, { isYaml }: { readonly isYaml: boolean }): boolean {
  const patterns = [...SHAPES, ...IN_CODE, ...(isYaml ? IN_YAML : [])];
  return patterns.some((pattern) => text.search(pattern) >= 0) || knownSecrets().some((each) => text.includes(each));
}

/** A copy of plain data, such as a scenario or a command, without its secrets and the recipients of its alerts. */
export function withoutSecretFields<Value>(given: Value): Value {
  const known = knownSecrets();
  const cleaned = (value: unknown, name: string): unknown => {
    if (typeof value === "string") {
      if (value !== "" && SECRET_FIELD.test(name)) return LEFT_OUT;
      const isVague = /(?:key|token)$/i.test(name) && new RegExp(`^${RANDOM}$`, "i").test(value);
      return isVague ? LEFT_OUT : without(withoutSecretShapes(value), known);
    }
    if (Array.isArray(value)) return value.map((item) => cleaned(item, name));
    if (!(value instanceof Object) || Object.getPrototypeOf(value) !== Object.prototype) return value;
    const { kind } = value as { readonly kind?: unknown };
    if (name === "to" && kind === "webhook") return { kind, url: LEFT_OUT };
    if (name === "to" && kind === "command") return { kind, command: [LEFT_OUT] };
    return Object.fromEntries(Object.entries(value).map(([key, own]) => [key, cleaned(own, key)]));
  };
  return cleaned(given, "") as Value;
}

/** A copy of plain data whose texts lack all keys that are known or have the shape of one. No field loses its value by its name. */
export function withoutSecretTexts<Value>(given: Value): Value {
  if (performance.now() > recent.untilMs) recent = { known: knownSecrets(), untilMs: performance.now() + RECENT_MS };
  const { known } = recent;
  const cleaned = (value: unknown): unknown => {
    if (typeof value === "string") return without(withoutSecretShapes(value), known);
    if (Array.isArray(value)) return value.map((item) => cleaned(item));
    if (!(value instanceof Object)) return value;
    return Object.fromEntries(Object.entries(value).map(([key, own]) => [without(key, known), cleaned(own)]));
  };
  return cleaned(given) as Value;
}

/** A finished page or JSON text without the secrets that this process was given in its environment or its arguments. */
export function withoutKnownSecrets(text: string): string {
  return without(text, knownSecrets());
}

function knownSecrets(): string[] {
  const variables = Object.entries(process.env).flatMap(([name, value = ""]) =>
    SECRET_VARIABLE.test(name) && !isAbsolute(value) ? [value.trim()] : secretsIn(value, SHAPES),
  );
  const found = [...variables, ...process.argv.flatMap((word) => secretsIn(word))];
  // A number would be cut out of the figures.
  const secrets = found.filter((each) => each.length >= SECRET_CHARS_MIN && Number.isNaN(Number(each)));
  // An error repeats a key as its request's address has it.
  return [...new Set(secrets.flatMap((each) => [each, encodeURIComponent(each)]))];
}

function secretsIn(text: string, patterns: readonly RegExp[] = [...SHAPES, ...SETTINGS]): string[] {
  return patterns.flatMap((pattern) => Array.from(text.matchAll(pattern), ([, secret]) => secret));
}

function without(text: string, secrets: readonly string[]): string {
  let rest = text;
  // One secret may be a part of another.
  for (const secret of secrets.toSorted((a, b) => b.length - a.length)) rest = rest.replaceAll(secret, LEFT_OUT);
  return rest;
}
