import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { OWN_GUARD, SHUTDOWN, WATCHER, WITH_ALL_ORDERS, handOf } from "../../desk/monitor/kill-sources.ts";
import { DeskAction, deskOperation } from "../../model/desk-control.ts";

/** The messages that end all kills of a scope, whoever has engaged them. */
export function releasesOfAll(scope: number | undefined): Int32Array[] {
  const hands = ["operator", WITH_ALL_ORDERS, OWN_GUARD, WATCHER, SHUTDOWN].map(handOf);
  return KILL_GRADES.flatMap((_, grade) =>
    hands.map((item) => deskOperation(DeskAction.releaseKill, { scope, grade, item })),
  );
}
