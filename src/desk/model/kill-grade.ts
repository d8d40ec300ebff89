/**
 * How hard the kill switch hits a scope: positions may only be made smaller; nothing is sent, and everything canceled;
 * everything is canceled, and then positions are closed at the market.
 */
export const KILL_GRADES = ["reduceOnly", "halt", "flatten"] as const;
export type KillGrade = (typeof KILL_GRADES)[number];

export function gradeText(grade: KillGrade): string {
  return grade === "reduceOnly" ? "reduce only" : grade;
}

/** The hardest grade among the kills of the whole desk; null without one. */
export function strictestKillOf(
  kills: readonly { readonly scope: string; readonly grade: KillGrade }[],
): KillGrade | null {
  const ofAll = kills.filter(({ scope }) => scope === "portfolio" || scope === "swarm");
  return KILL_GRADES.findLast((each) => ofAll.some(({ grade }) => grade === each)) ?? null;
}
