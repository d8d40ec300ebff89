import type { StudyResult } from "../src/lab/study/study-result.ts";

/** A result that the docs show: the numbers of a real run, from which tables, charts and sentences follow. */
export type PublishedStudy = Pick<
  StudyResult,
  "study" | "command" | "parameters" | "seeds" | "samples" | "versions" | "commit"
>;

/** Where a study's published result stands, relative to the root. `scripts/publish-study.ts` writes it. */
export function publishedPath(name: string): string {
  return `docs/studies/${name}.json`;
}
