import type { Nanos } from "../../core/units.ts";

/** The inputs to provider selection. */
export interface Candidate {
  readonly isUp: boolean;
  /** Up, and within its limits. */
  readonly isFit: boolean;
  /** Since when it has been fit; Infinity where it is not. */
  readonly fitSinceNs: Nanos;
}

/**
 * Which provider a venue's data shall come from. The first that is fit takes over from one that is not; where none is, one
 * that is up is better than one that is down. A preferred one is gone back to when it has been fit for long enough.
 *
 * @param candidates in order of preference. @param active the place of the one that it is now
 */
export function chooseProvider(
  candidates: readonly Candidate[],
  active: number,
  { nowNs, backAfterNs }: { readonly nowNs: Nanos; readonly backAfterNs: Nanos },
): number {
  const present = candidates[active];
  if (present.isFit) {
    const back = candidates.findIndex(({ isFit, fitSinceNs }) => isFit && nowNs - fitSinceNs >= backAfterNs);
    return back >= 0 && back < active ? back : active;
  }
  const fit = candidates.findIndex(({ isFit }) => isFit);
  if (fit >= 0) return fit;
  const up = candidates.findIndex(({ isUp }) => isUp);
  return present.isUp || up < 0 ? active : up;
}
