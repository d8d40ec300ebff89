// A table's process can serve all runs of one job, such as a backtest with its checks or a sweep. It must not outlast the
// job, or a program's next call would miss an edit of the file.
import type { PythonTables } from "./python-tables.ts";

/** By file: the processes that wait for their next run. Two members of a swarm may have the same file. */
const idle = new Map<string, PythonTables[]>();
let jobs = 0;

/** Until it is disposed of, the runs of this thread share the processes of tables. */
export function keepTables(): Disposable {
  jobs++;
  return {
    [Symbol.dispose]: () => {
      if (--jobs > 0) return;
      for (const tables of [...idle.values()].flat()) tables.close();
      idle.clear();
    },
  };
}

export function takeKeptTables(path: string): PythonTables | undefined {
  return idle.get(path)?.pop();
}

/** Ends the process, unless it is sound and a job keeps it. */
export function releaseTables(path: string, tables: PythonTables): void {
  if (jobs === 0 || !tables.python.isIdle) tables.close();
  else idle.set(path, [...(idle.get(path) ?? []), tables]);
}
