import { appendFileSync, createReadStream, existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";

import { boundedLines, BytesMax } from "./bounded-read.ts";
import { syncName } from "./durable-name.ts";

/** A map in a file of JSON lines. An entry is on disk when `set` returns, and a kill can damage only the one under way. */
export class DurableMap<Value> {
  /** Lines that could not be read. */
  damaged = 0;
  readonly #path: string;
  readonly #entries = new Map<string, Value>();

  private constructor(path: string) {
    this.#path = path;
  }

  /** The file is made with its first entry. */
  static async open<Value>(path: string): Promise<DurableMap<Value>> {
    const map = new DurableMap<Value>(path);
    if (!existsSync(path)) return map;
    for await (const line of boundedLines(createReadStream(path), BytesMax.text, path)) {
      try {
        if (line.trim() !== "") map.#entries.set(...(JSON.parse(line) as [string, Value]));
      } catch {
        map.damaged++;
      }
    }
    return map;
  }

  get size(): number {
    return this.#entries.size;
  }

  values(): Value[] {
    return [...this.#entries.values()];
  }

  get(key: string): Value | undefined {
    return this.#entries.get(key);
  }

  /** @param flush false for an entry that a power cut may take, although a kill cannot */
  set(key: string, value: Value, { flush = true } = {}): void {
    if (this.size === 0) mkdirSync(dirname(this.#path), { recursive: true });
    // The line before may be torn.
    appendFileSync(this.#path, `\n${JSON.stringify([key, value])}`, { flush });
    if (this.size === 0) syncName(this.#path);
    this.#entries.set(key, value);
  }
}
