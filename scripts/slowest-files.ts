import { relative } from "node:path";

import type { Reporter, TestModule } from "vitest/node";

const FILES_NAMED = 10;
/** A run of only a few files shows their times anyway. */
const SUITE_FILES_MIN = 50;
const MS_PER_SECOND = 1_000;

export interface FileTime {
  /** From the root of the project. */
  readonly file: string;
  readonly durationMs: number;
}

/** Names the test files that take the longest when a suite ends, so that its growth is seen before it hurts. */
export class SlowestFiles implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    if (modules.length < SUITE_FILES_MIN) return;
    const times = modules.map((module) => {
      return { file: relative(process.cwd(), module.moduleId), durationMs: module.diagnostic().duration };
    });
    process.stdout.write(slowestFilesText(times));
  }
}

/** The slowest files with their seconds and their share of all files' time. */
export function slowestFilesText(times: readonly FileTime[]): string {
  const allMs = times.reduce((sum, { durationMs }) => sum + durationMs, 0);
  const slowest = times.toSorted((a, b) => b.durationMs - a.durationMs).slice(0, FILES_NAMED);
  const rows = slowest.map(({ file, durationMs }) => {
    const share = ((100 * durationMs) / allMs).toFixed(0);
    return `  ${secondsText(durationMs).padStart(8)} ${share.padStart(3)} %  ${file}\n`;
  });
  return `\nSlowest of ${times.length} test files, which took ${secondsText(allMs)} together:\n${rows.join("")}\n`;
}

function secondsText(durationMs: number): string {
  return `${(durationMs / MS_PER_SECOND).toFixed(1)} s`;
}
