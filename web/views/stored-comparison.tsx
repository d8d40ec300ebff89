import { useFlight } from "../session/flight.ts";
import { RunCurves } from "./run-curves.tsx";
import { RunDifferences } from "./run-differences.tsx";
import type { ReactNode } from "react";

/** This run beside another, as the list compares two: by their returns, which need no common currency or cash. */
export function StoredComparison({ other }: { other: string }): ReactNode {
  const { folder } = useFlight().status;
  const runs = [
    { folder, name: "This run", detail: "" },
    { folder: other, name: "The other run", detail: "" },
  ];
  return (
    <div className="view stored-comparison">
      <RunCurves runs={runs} />
      <RunDifferences a={folder} b={other} />
    </div>
  );
}
