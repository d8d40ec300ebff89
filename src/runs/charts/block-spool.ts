import { readSync, writeFileSync } from "node:fs";
import { crc32 } from "node:zlib";
import { assert } from "../../core/assert.ts";
import { openScratchFile } from "../../store/scratch-file.ts";
import type { BlockEntry } from "./chart-file.ts";

/** Fresh memory costs more than a write, so a long run fills the same bytes again and again. */
const MEMORY_BYTES = 4 * 2 ** 20;

/** Blocks as plain data: the first ones in a nameless file if there are many, and the rest in memory. */
export interface BlockSpool {
  fd: number | undefined;
  filedBytes: number;
  bytes: number;
  memory: Uint8Array;
}

export function newSpool(): BlockSpool {
  return { fd: undefined, filedBytes: 0, bytes: 0, memory: new Uint8Array(0) };
}

/** Copies the block. */
export function addBlock(spool: BlockSpool, block: Uint8Array, firstKey = 0, rows = 0): BlockEntry {
  const entry = [firstKey, spool.bytes, block.length, rows, crc32(block)] as const;
  if (spool.bytes - spool.filedBytes + block.length > spool.memory.length) {
    if (spool.bytes > spool.filedBytes) writeFileSync((spool.fd ??= openScratchFile(spool)), unfiled(spool));
    spool.filedBytes = spool.bytes;
    if (block.length > spool.memory.length) spool.memory = Buffer.allocUnsafe(Math.max(MEMORY_BYTES, block.length));
  }
  spool.memory.set(block, spool.bytes - spool.filedBytes);
  spool.bytes += block.length;
  return entry;
}

/** All its bytes, in order. A piece is valid until the next is taken. */
export function* piecesOf(spool: BlockSpool): Generator<Uint8Array> {
  const { fd, filedBytes } = spool;
  const piece = Buffer.allocUnsafe(Math.min(MEMORY_BYTES, filedBytes));
  for (let offset = 0; offset < filedBytes;) {
    assert(fd !== undefined, "filed blocks have a file");
    const bytes = readSync(fd, piece, 0, piece.length, offset);
    offset += bytes;
    yield piece.subarray(0, bytes);
  }
  yield unfiled(spool);
}

/** The same blocks without a file, so that they can be sent to another machine. */
export function inMemory(spool: BlockSpool): BlockSpool {
  const memory = Buffer.concat(Array.from(piecesOf(spool), (piece) => new Uint8Array(piece)));
  return { fd: undefined, filedBytes: 0, bytes: spool.bytes, memory };
}

function unfiled({ memory, bytes, filedBytes }: BlockSpool): Uint8Array {
  return memory.subarray(0, bytes - filedBytes);
}
