import type { InterventionsView } from "../../src/runs/dashboard/state.ts";

type Intervention = InterventionsView["latest"][number];

export interface InterventionChanges {
  /** Those that only one of the runs has got, in order of time. */
  readonly only: readonly (Intervention & { readonly side: "own" | "other" })[];
  /** Set if a list has lost its beginning. Nothing up to this time was compared. */
  readonly comparedAfterNs: number | undefined;
}

export function interventionChanges(
  runs: Readonly<Record<"own" | "other", InterventionsView | undefined>>,
): InterventionChanges {
  const cutsNs = Object.values(runs).flatMap((view) =>
    view !== undefined && view.count > view.latest.length ? view.latest[0].timeNs : [],
  );
  const comparedAfterNs = cutsNs.length === 0 ? undefined : Math.max(...cutsNs);
  const [own, other] = [runs.own, runs.other].map(
    (view) => view?.latest.filter(({ timeNs }) => timeNs > (comparedAfterNs ?? -1)) ?? [],
  );
  const only = [
    ...without(own, other).map((each) => ({ ...each, side: "own" as const })),
    ...without(other, own).map((each) => ({ ...each, side: "other" as const })),
  ];
  return { only: only.sort((a, b) => a.timeNs - b.timeNs), comparedAfterNs };
}

function without(all: readonly Intervention[], others: readonly Intervention[]): Intervention[] {
  return all.filter(({ timeNs, text }) => !others.some((each) => each.timeNs === timeNs && each.text === text));
}
