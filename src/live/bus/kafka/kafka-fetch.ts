import type { Connection } from "@platformatic/kafka";
import { BATCH_HEAD, IS_COMPRESSED, IS_CONTROL, Reader, readRecordsBatch, ResponseError } from "@platformatic/kafka";
import { createAPI, fetchV11, FetchIsolationLevels } from "@platformatic/kafka/apis";
import { PING_MS } from "../broker-silence.ts";

/** One page is decoded without a pause, so it is small. A broker sends a larger batch whole. */
const PAGE_BYTES = 2 ** 17;
/** Where a batch has these fields: https://kafka.apache.org/documentation/#recordbatch */
const BATCH = { length: 8, attributes: 21, lastOffsetDelta: 23, records: 61 } as const;

export interface KafkaRecord {
  readonly offset: bigint;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** Consecutive records of a topic's first partition. */
export interface KafkaPage {
  readonly records: readonly KafkaRecord[];
  /** The offset of each batch that was left unread because it is compressed. */
  readonly compressed: readonly bigint[];
  readonly nextOffset: bigint;
  readonly bytes: number;
}

/**
 * The client's own reader unpacks every batch, and one stranger's megabyte can unpack to gigabytes while orders wait.
 * Desks compress nothing, so this one hands the batches over as they are.
 */
const fetchBatches = createAPI(fetchV11.api.key, fetchV11.api.version, fetchV11.createRequest, batchesIn, false, false);

/** Reads from an offset on, without a consumer group. If there is nothing yet, it waits for up to `PING_MS`. */
export async function fetchPage(connection: Connection, topic: string, from: bigint): Promise<KafkaPage> {
  const anyEpoch = { currentLeaderEpoch: -1, lastFetchedEpoch: -1 };
  const partitions = [{ partition: 0, fetchOffset: from, partitionMaxBytes: PAGE_BYTES, ...anyEpoch }];
  // Reading only what is committed would stop at a stranger's open transaction.
  const isolation = FetchIsolationLevels.READ_UNCOMMITTED;
  const [bytesMin, noSession, noSessionEpoch] = [1, 0, -1];
  const wanted = [{ topicId: topic, partitions }];
  const request = [PING_MS, bytesMin, PAGE_BYTES, isolation, noSession, noSessionEpoch, wanted] as const;
  return pageOf(await fetchBatches.async(connection, ...request, [], ""), from);
}

function pageOf(batches: Buffer, from: bigint): KafkaPage {
  const records: KafkaRecord[] = [];
  const compressed: bigint[] = [];
  let nextOffset = from;
  let at = 0;
  while (at + BATCH.records <= batches.length) {
    const end = at + BATCH_HEAD + batches.readUInt32BE(at + BATCH.length);
    // The broker cuts the last batch where the page is full.
    if (end > batches.length) break;
    const batch = batches.subarray(at, end);
    const firstOffset = batch.readBigInt64BE();
    const attributes = batch.readInt16BE(BATCH.attributes);
    if ((attributes & IS_COMPRESSED) !== 0) compressed.push(firstOffset);
    else if ((attributes & IS_CONTROL) === 0)
      for (const { offsetDelta, key, value } of readRecordsBatch(Reader.from(batch)).records) {
        const offset = firstOffset + BigInt(offsetDelta);
        if (offset >= from) records.push({ offset, key, value });
      }
    nextOffset = firstOffset + BigInt(batch.readInt32BE(BATCH.lastOffsetDelta)) + 1n;
    at = end;
  }
  return { records, compressed, nextOffset, bytes: at };
}

/** Reads a Fetch response of version 11 about one partition: https://kafka.apache.org/protocol#The_Messages_Fetch */
function batchesIn(_correlationId: number, apiKey: number, apiVersion: number, reader: Reader): Buffer {
  const checkErrorCode = (): void => {
    const code = reader.readInt16();
    if (code !== 0) throw new ResponseError(apiKey, apiVersion, { "": [code, null] }, undefined);
  };
  reader.skip(4); // The time for which it was throttled.
  checkErrorCode();
  reader.skip(4); // The session.
  // A broker answers without a topic while it holds a client to its quota.
  if (reader.readInt32() === 0) return Buffer.alloc(0);
  reader.readString(false);
  reader.skip(4 + 4); // The number of partitions, and the index of the first.
  checkErrorCode();
  reader.skip(3 * 8); // The high watermark, the last stable offset and the first offset.
  reader.skip(16 * Math.max(0, reader.readInt32())); // The aborted transactions.
  reader.skip(4); // The preferred replica.
  return reader.readNullableBytes(false) ?? Buffer.alloc(0);
}
