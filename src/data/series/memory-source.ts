import type { TextSource } from "../../store/import/line-reader.ts";

export function memorySource(content: Buffer, names: Pick<TextSource, "name" | "place">): TextSource {
  return {
    ...names,
    bytes: content.length,
    async *pieces({ onBytesRead }) {
      yield await Promise.resolve(content);
      onBytesRead?.(content.length);
      return undefined;
    },
  };
}
