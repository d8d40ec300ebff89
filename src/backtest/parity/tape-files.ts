import { globSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tapeName } from "../../runs/kinds/run-files.ts";

/** Tapes must not fill the disk that the desk's journal needs. */
const BYTES_MAX = 2 ** 30;
const PARTS = 16;

export interface TapeFilesOptions {
  readonly folder: string;
  readonly epoch: number;
  /** The most for this epoch's first file, and about as much again for all other tapes in the folder. */
  readonly bytesMax?: number;
  /** Whether to delete nothing. */
  readonly keepsAll?: boolean | undefined;
  readonly log: (text: string) => void;
}

/**
 * The files of an epoch's tape. Only the first can be rerun, because agents remember all that they have seen. Later
 * parts are a record of inputs and decisions. The oldest parts and tapes of earlier epochs make room for them.
 */
export class TapeFiles {
  /** From 1. */
  part = 1;
  /** Of that part. */
  bytes = 0;
  readonly #options: TapeFilesOptions;

  constructor(options: TapeFilesOptions) {
    this.#options = options;
  }

  get path(): string {
    const { folder, epoch } = this.#options;
    return join(folder, this.part === 1 ? tapeName(epoch) : partName(`${epoch}-${this.part}`));
  }

  append(packed: Buffer): void {
    const { bytesMax = BYTES_MAX, keepsAll = false, log } = this.#options;
    if (this.bytes > 0 && this.bytes + packed.length > (this.part === 1 ? bytesMax : bytesMax / PARTS)) {
      if (this.part === 1) log(`${this.path} is full: the tape goes on in parts, which tradeswarm parity cannot rerun`);
      this.part++;
      this.bytes = 0;
    }
    if (this.bytes === 0 && !keepsAll) this.#makeRoom();
    writeFileSync(this.path, packed, { flag: this.bytes === 0 ? "w" : "a", mode: 0o600 });
    this.bytes += packed.length;
  }

  #makeRoom(): void {
    const { folder, epoch, bytesMax = BYTES_MAX, log } = this.#options;
    const newestFirst = globSync([tapeName("*"), partName("*")], { cwd: folder })
      .filter((name) => name !== tapeName(epoch) && /^\w+(-\d+)+\.ndjson\.gz$/.test(name))
      .map((name) => ({ path: join(folder, name), place: [...(name.match(/\d+/g) ?? []), 1].map(Number) }))
      .sort((a, b) => b.place[0] - a.place[0] || b.place[1] - a.place[1]);
    let bytes = 0;
    for (const { path } of newestFirst) {
      bytes += statSync(path).size;
      if (bytes <= bytesMax) continue;
      rmSync(path);
      log(`${path} is deleted to make room; --keep-all keeps old tapes`);
    }
  }
}

function partName(place: string): string {
  return `continued-${place}.ndjson.gz`;
}
