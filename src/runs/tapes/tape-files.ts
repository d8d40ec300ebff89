import { globSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { tapeName } from "../../results/kinds/run-files.ts";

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
 * The files of an epoch's tape. A replay must begin with the first, because agents remember all that they have seen. Later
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
    const newestFirst = tapeFilesIn(folder)
      .filter((file) => file.epoch !== epoch || file.part !== 1)
      .toReversed();
    let bytes = 0;
    for (const { path } of newestFirst) {
      bytes += statSync(path).size;
      if (bytes <= bytesMax) continue;
      rmSync(path);
      log(`${path} is deleted to make room; --keep-all keeps old tapes`);
    }
  }
}

export interface TapeFile {
  readonly path: string;
  readonly epoch: number;
  /** From 1. */
  readonly part: number;
}

/** All tapes of a desk and their further parts, oldest first. */
export function tapeFilesIn(folder: string): TapeFile[] {
  const files = globSync([tapeName("*"), partName("*")], { cwd: realpathSync(folder) }).flatMap((name) => {
    const [, epoch, part = 1] = /^\w+-(\d+)(?:-(\d+))?\.ndjson\.gz$/.exec(name) ?? [];
    return epoch === undefined ? [] : { path: join(folder, name), epoch: Number(epoch), part: Number(part) };
  });
  return files.sort((one, other) => one.epoch - other.epoch || one.part - other.part);
}

function partName(place: string): string {
  return `continued-${place}.ndjson.gz`;
}
