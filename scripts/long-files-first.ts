import { relative } from "node:path";

import type { TestSpecification } from "vitest/node";
import { BaseSequencer } from "vitest/node";

import { readCosts } from "./ci/costs.ts";

/** Begins with the dearest files of test/costs.tsv, so that no core is left with one of them when the others are done. */
export class LongFilesFirst extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root, mode } = this.ctx.config;
    const rows = readCosts(root).filter(({ part }) => part === mode);
    const seconds = new Map(rows.map(({ file, cpuSeconds }) => [file, cpuSeconds]));
    const secondsOf = ({ moduleId }: TestSpecification): number =>
      seconds.get(relative(root, moduleId).replaceAll("\\", "/")) ?? 0;
    return Promise.resolve(files.toSorted((a, b) => secondsOf(b) - secondsOf(a) || (a.moduleId < b.moduleId ? -1 : 1)));
  }
}
