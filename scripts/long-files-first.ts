import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";

/** Where files are that take seconds: they start processes, or fly whole scenarios. */
const LONG =
  /\/(test\/(e2e|modes|scenarios|recordings|simulation)|src\/lab\/studies)\/|\/(forge|wallet-commands)\.chain\./;

/** These took twice as long in a worker that had run many other files. */
const FIRST = /\/test\/research\//;

/**
 * Begins with the long test files, so that no core is left with one of them when the others are done. The test runner
 * does so by itself where it remembers the times of an earlier run; on a clean checkout it goes by the files' sizes.
 */
export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}

function rankOf({ moduleId }: TestSpecification): number {
  if (FIRST.test(moduleId)) return 0;
  return LONG.test(moduleId) ? 1 : 2;
}
