import { readSync, writeFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { assert } from "../../core/assert.ts";
import { openScratchFile } from "../../store/scratch-file.ts";
import type { BlockEntry } from "./chart-file.ts";

const MEMORY_BYTES_MAX = 32 * 2 ** 20;
const COPY_BYTES = 2 ** 22;

/** Blocks as plain data: the first ones in a nameless file if there are many, and the rest in memory. */
export interface BlockSpool {
  fd: number | undefined;
  filedBytes: number;
  bytes: number;
  readonly blocks: Uint8Array[];
}

export function newSpool(): BlockSpool {
  return { fd: undefined, filedBytes: 0, bytes: 0, blocks: [] };
}

/** Takes ownership of the block. */
export function addBlock(spool: BlockSpool, block: Uint8Array, firstKey = 0, rows = 0): BlockEntry {
  const entry = [firstKey, spool.bytes, block.length, rows, crc32(block)] as const;
  spool.blocks.push(block);
  spool.bytes += block.length;
  if (spool.bytes - spool.filedBytes > MEMORY_BYTES_MAX) {
    spool.fd ??= openScratchFile(spool.blocks);
    for (const each of spool.blocks.splice(0)) writeFileSync(spool.fd, each);
    spool.filedBytes = spool.bytes;
  }
  return entry;
}

/** All its bytes, in order. */
export function* piecesOf({ fd, filedBytes, blocks }: BlockSpool): Generator<Uint8Array> {
  for (let offset = 0; offset < filedBytes;) {
    assert(fd !== undefined, "filed blocks have a file");
    const piece = Buffer.allocUnsafe(Math.min(COPY_BYTES, filedBytes - offset));
    const bytes = readSync(fd, piece, 0, piece.length, offset);
    offset += bytes;
    yield piece.subarray(0, bytes);
  }
  yield Buffer.concat(blocks);
}

/** The same blocks without a file, so that they can be sent to another machine. */
export function inMemory(spool: BlockSpool): BlockSpool {
  return { fd: undefined, filedBytes: 0, bytes: spool.bytes, blocks: [...piecesOf(spool)] };
}
