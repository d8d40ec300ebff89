import { NS_PER_MINUTE, NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import { type Block, blockText } from "../../desk/model/block-kinds.ts";

/** How long a block must last to be news. Most faults pass sooner, and nobody needs to hear of them. */
const NEWS_AFTER_NS: Readonly<Record<Block["waitsFor"], Nanos>> = {
  person: 5 * NS_PER_SECOND,
  recovery: NS_PER_MINUTE,
  schedule: Infinity,
  nextOrder: Infinity,
};
/** A lost feed blocks every market of a wide universe. */
const NAMED_MAX = 5;

/** Words the beginning and the end of what keeps a desk from trading, for a chat. */
export class BlockNews {
  readonly #folder: string;
  #known = new Map<string, { readonly block: Block; readonly sinceNs: Nanos; readonly isTold: boolean }>();

  /** @param folder the desk's */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @returns the messages about what has changed since the last call */
  look(blocks: readonly Block[], nowNs: Nanos): string[] {
    const before = this.#known;
    const begun: Block[] = [];
    this.#known = new Map();
    for (const block of blocks) {
      const key = `${block.name} ${block.subject}`;
      const { sinceNs = nowNs, isTold = false } = before.get(key) ?? {};
      const isNews = nowNs - sinceNs >= NEWS_AFTER_NS[block.waitsFor];
      if (isNews && !isTold) begun.push(block);
      this.#known.set(key, { block, sinceNs, isTold: isNews });
    }
    const ended = [...before].filter(([key, { isTold }]) => isTold && !this.#known.has(key));
    return [
      ...listed(
        "NO LONGER BLOCKED",
        ended.map(([, { block }]) => `${block.subject} (${block.name})`),
      ),
      ...listed(
        "BLOCKED",
        begun.map((block) => blockText(block, this.#folder)),
      ),
    ];
  }

  /** What still holds orders back, for the daily message. */
  get reminder(): string[] {
    const lasting = [...this.#known.values()].filter(({ block }) => block.waitsFor !== "schedule");
    return listed(
      "STILL BLOCKED",
      lasting.map(({ block }) => blockText(block, this.#folder)),
    );
  }
}

function listed(title: string, texts: readonly string[]): string[] {
  if (texts.length === 0) return [];
  const more = texts.length > NAMED_MAX ? [`and ${texts.length - NAMED_MAX} more`] : [];
  return [`${title} ${[...texts.slice(0, NAMED_MAX), ...more].join("\n")}`];
}
