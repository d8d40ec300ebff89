import { LineReader, type ReadOptions, type TextLine, type TextSource } from "./line-reader.ts";

export interface MergeOptions<Source, Item> extends ReadOptions {
  readonly parse: (line: TextLine, source: Source) => Item;
  /** Undefined for an item without a time, which is delivered as soon as its file reaches it. */
  readonly timeOf: (item: Item) => number | undefined;
  readonly onItem: (item: Item, line: TextLine, source: Source) => void;
}

interface Cursor<Source, Item> {
  readonly source: Source;
  readonly reader: LineReader;
  time: number;
  current: { readonly item: Item; readonly line: TextLine } | undefined;
  following: Cursor<Source, Item>["current"];
}

/**
 * Reads several texts as one, in order of time. Lines of one text keep their order.
 * @returns a warning for each text whose packing is damaged
 */
export async function readMerged<Source extends TextSource, Item>(
  sources: readonly Source[],
  options: MergeOptions<Source, Item>,
): Promise<string[]> {
  const { parse, timeOf, onItem } = options;
  const cursors = sources.map((source): Cursor<Source, Item> => {
    return {
      source,
      reader: new LineReader(source, options),
      time: -Infinity,
      current: undefined,
      following: undefined,
    };
  });
  const queue = [...cursors];
  try {
    while (queue.length > 0) {
      const [cursor] = queue;
      const { source, reader, current: due, following: current } = cursor;
      if (due !== undefined) onItem(due.item, due.line, source);
      const line = reader.take() ?? (await reader.next());
      const following = line && { item: parse(line, source), line };
      cursor.current = current;
      cursor.following = following;
      if (current === undefined) {
        if (following === undefined) queue.shift();
        continue;
      }
      // The earlier of two lines counts, so that one damaged time cannot hold back the rest of its file.
      cursor.time = Math.min(timeOf(current.item) ?? -Infinity, (following && timeOf(following.item)) ?? Infinity);
      let at = 0;
      for (; at + 1 < queue.length && queue[at + 1].time < cursor.time; at++) queue[at] = queue[at + 1];
      queue[at] = cursor;
    }
  } finally {
    for (const { reader } of cursors) await reader.close();
  }
  return cursors.flatMap(({ source, reader: { damage } }) => {
    const name = sources.length > 1 ? source.name : "the input";
    return damage === undefined ? [] : [`${name} is damaged (${damage}): what could be unpacked was imported`];
  });
}
