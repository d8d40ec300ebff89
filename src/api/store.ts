/** Recordings of real markets: imported once into the project's own columnar file, read many times. */
export type { ColumnArray, ColumnSpec, ColumnType } from "../store/columnar/column.ts";
export { DatasetError, type DatasetFault } from "../store/columnar/dataset-error.ts";
export { type ChunkIndexEntry, type DatasetFooter, readDatasetSummary } from "../store/columnar/dataset-footer.ts";
export type { DatasetClosing, DatasetHeader } from "../store/columnar/dataset-header.ts";
export { DatasetReader } from "../store/columnar/dataset-reader.ts";
export { DatasetWriter } from "../store/columnar/dataset-writer.ts";
export {
  RECORDING_COLUMNS,
  type RecordingChunk,
  type RecordingRow,
  RowFlag,
  RowKind,
  type RowKindName,
} from "../store/columnar/recording-chunk.ts";
export { openDataset, readDataset, type Recording, RecordingReader } from "../store/columnar/recording-reader.ts";
export { RecordingWriter } from "../store/columnar/recording-writer.ts";
export { importRecording } from "../data/recordings/import-recording.ts";
export type { ImportGap, ImportOptions, ImportProgress, ImportSummary } from "../store/import/import-types.ts";
export { type LineFault, QUARANTINE_CODES, type QuarantineCode } from "../store/import/quarantine.ts";

/** The journal on disk: a run's flight recorder, described in docs/internals/journal.md. */
export { ENTRY_KINDS, EntryKind, entryKindName, isRecordEntryKind } from "../store/journal/entry-kind.ts";
export type { EntryKindFacts, EntryKindName, JsonEntryKind, RecordEntryKind } from "../store/journal/entry-kind.ts";
export { MemorySource } from "../store/journal/byte-source.ts";
export type { ByteSource } from "../store/journal/byte-source.ts";
export { JournalCorrupt, JournalUnusable } from "../store/journal/journal-error.ts";
export type { Corruption } from "../store/journal/journal-error.ts";
export { JournalReader } from "../store/journal/journal-reader.ts";
export type { JournalEntry } from "../store/journal/journal-reader.ts";
export type { JournalSink } from "../store/journal/journal-sink.ts";
export { JournalWriter, SEGMENT_BUFFER_BYTES } from "../store/journal/journal-writer.ts";
export type { JournalWriterOptions } from "../store/journal/journal-writer.ts";
export { MAX_JSON_BYTES } from "../store/journal/layout.ts";
export { openJournal, truncateTornTail, verifyJournal, verifySource } from "../store/journal/recovery.ts";
export type { JournalReport } from "../store/journal/recovery.ts";
export type { ChainPosition } from "../store/journal/segment-encoder.ts";
export type { JournalTail } from "../store/journal/segment-reader.ts";
