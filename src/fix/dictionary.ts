import { parseXml, XmlElement } from "@rgrove/parse-xml";

import { errorMessage, UserError } from "../core/errors.ts";
import { parseTimestamp } from "./message.ts";
import type { Field, FixMessage } from "./message.ts";
import { MessageFault } from "./tags.ts";

interface Layout {
  /** A tag that counts a repeating group has the layout of its entries. */
  readonly tags: Map<number, Layout | undefined>;
  readonly required: number[];
}

interface FieldRule {
  readonly type: string;
  /** Empty if any value will do. */
  readonly values: ReadonlySet<string>;
}

const FORMATS: ReadonlyMap<string, Pick<RegExp, "test">> = new Map(
  Object.entries({
    "QTY PRICE PRICEOFFSET AMT FLOAT PERCENTAGE": /^-?(\d+(\.\d*)?|\.\d+)$/,
    "SEQNUM LENGTH NUMINGROUP": /^\d+$/,
    INT: /^-?\d+$/,
    CHAR: /^.$/,
    BOOLEAN: /^[YN]$/,
    UTCTIMESTAMP: { test: (text: string): boolean => !Number.isNaN(parseTimestamp(text)) },
  }).flatMap(([types, format]) => types.split(" ").map((type) => [type, format] as const)),
);
/** BodyLength and CheckSum, which the reader has checked and removed. */
const FRAME_TAGS = new Set([9, 10]);

/** The messages and fields that two parties have agreed on, in QuickFIX's XML. */
export class Dictionary {
  readonly #fields = new Map<number, FieldRule>();
  readonly #messages = new Map<string, Layout>();
  readonly #header: Layout;
  readonly #trailer: Layout;

  /**
   * @param texts one file, or FIXT's followed by that of the application
   * @throws {UserError}
   */
  constructor(texts: readonly string[], origin: string) {
    try {
      const sections = texts.flatMap((text) => elementsOf(parseXml(text).root));
      const all = (section: string): XmlElement[] =>
        sections.filter(({ name }) => name === section).flatMap(elementsOf);
      for (const field of all("fields")) {
        const values = new Set(elementsOf(field).map(({ attributes }) => attributes["enum"]));
        this.#fields.set(Number(field.attributes["number"]), { type: field.attributes["type"] ?? "", values });
      }
      const layoutOf = layoutsFrom([...all("fields"), ...all("components")]);
      for (const message of all("messages"))
        this.#messages.set(message.attributes["msgtype"], layoutOf(elementsOf(message)));
      this.#header = layoutOf(all("header"));
      this.#trailer = layoutOf(all("trailer"));
      if (this.#messages.size === 0 || this.#header.tags.size === 0) throw new Error("it needs a header and messages");
    } catch (error) {
      throw new UserError(`${origin} is not a FIX dictionary: ${errorMessage(error)}`);
    }
  }

  /**
   * @returns the body: each field alone, and each repeating group whole
   * @throws {MessageFault}
   */
  check(message: FixMessage): Field[][] {
    const layout = this.#messages.get(message.type);
    if (layout === undefined) throw new MessageFault("invalidType");
    for (const tag of [...this.#header.required, ...layout.required]) message.required(tag);
    const { fields } = message;
    const parts = [this.#header, layout, this.#trailer];
    const seen = new Set<number>();
    const body: Field[][] = [];
    for (let at = 0, reached = 0; at < fields.length;) {
      const [tag] = fields[at];
      const part = parts.findIndex(({ tags }) => tags.has(tag));
      const end = endOf(fields, at, parts[part] ?? layout);
      // BeginString and MsgType are known to be right.
      for (const field of fields.slice(Math.max(2, at), end)) this.#checkValue(field);
      if (seen.has(tag)) throw new MessageFault("repeatedTag", tag);
      if (part < reached) throw new MessageFault(part < 0 ? "foreignTag" : "misplacedTag", tag);
      if (parts[part] === layout) body.push(fields.slice(at, end));
      seen.add(tag);
      [at, reached] = [end, part];
    }
    return body;
  }

  #checkValue([tag, value]: Field): void {
    const rule = this.#fields.get(tag);
    if (value === "") throw new MessageFault("emptyValue", tag);
    if (rule === undefined) throw new MessageFault("invalidTag", tag);
    if (FORMATS.get(rule.type)?.test(value) === false) throw new MessageFault("wrongFormat", tag);
    const values = rule.type.startsWith("MULTIPLE") ? value.split(" ") : [value];
    if (rule.values.size > 0 && !values.every((each) => rule.values.has(each)))
      throw new MessageFault("wrongValue", tag);
  }
}

/** Where the field at `start` ends, with the group that it counts. */
function endOf(fields: readonly Field[], start: number, layout: Layout): number {
  const [countTag, count] = fields[start];
  const entry = layout.tags.get(countTag);
  if (entry === undefined) return start + 1;
  const [firstTag] = entry.tags.keys();
  let [at, entries] = [start + 1, 0];
  for (; at < fields.length && entry.tags.has(fields[at][0]); at = endOf(fields, at, entry))
    if (fields[at][0] === firstTag) entries++;
  if (entries !== Number(count)) throw new MessageFault("wrongGroupCount", countTag);
  return at;
}

function layoutsFrom(definitions: readonly XmlElement[]): (members: readonly XmlElement[]) => Layout {
  const named = new Map(definitions.map((each) => [`${each.name} ${each.attributes["name"]}`, each]));
  const known = new Map<XmlElement, Layout>();
  const nested = (element: XmlElement): Layout => {
    const layout = known.get(element) ?? layoutOf(elementsOf(element));
    known.set(element, layout);
    return layout;
  };
  const layoutOf = (members: readonly XmlElement[]): Layout => {
    const layout: Layout = { tags: new Map(), required: [] };
    for (const member of members) {
      const name = `${member.name === "component" ? "component" : "field"} ${member.attributes["name"]}`;
      const definition = named.get(name);
      if (definition === undefined) throw new Error(`the ${name} is not defined`);
      const tag = Number(definition.attributes["number"]);
      if (FRAME_TAGS.has(tag)) continue;
      const { tags, required } =
        member.name === "component"
          ? nested(definition)
          : { tags: new Map([[tag, member.name === "group" ? nested(member) : undefined]]), required: [tag] };
      for (const each of tags) layout.tags.set(...each);
      if (member.attributes["required"] === "Y") layout.required.push(...required);
    }
    return layout;
  };
  return layoutOf;
}

function elementsOf(parent: XmlElement | null): XmlElement[] {
  return parent?.children.filter((child) => child instanceof XmlElement) ?? [];
}
