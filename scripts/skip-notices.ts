/** The first folder in the path that a notice of test/recordings.ts names. */
const MISSING_RECORDING = /^SKIPPED: recording \S*?\/data\/([^/\s]+)/;

/** Whether a line of output says that a test has not run for want of data or a program. */
export function isSkipNotice(line: string): boolean {
  return line.startsWith("SKIPPED: ");
}

/** Counts the notices about outside data by its folders, and keeps each other notice once. */
export function skipSummary(notices: readonly string[]): string[] {
  const folders = notices.flatMap((notice) => MISSING_RECORDING.exec(notice)?.[1] ?? []).toSorted();
  const others = [...new Set(notices.filter((notice) => !MISSING_RECORDING.test(notice)))];
  if (folders.length === 0) return others;
  const counts = Array.from(
    Map.groupBy(folders, (folder) => folder),
    ([folder, { length }]) => `${folder} (${length})`,
  );
  return [
    'SKIPPED: groups of tests that need outside data, and so are not proven. See "Outside data" in CONTRIBUTING.md.',
    `         By folder: ${counts.join(", ")}`,
    ...others,
  ];
}
