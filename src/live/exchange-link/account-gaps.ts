import { withDesk } from "../../desk/model/block-kinds.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { type DeadManPolicy, usualDeadManPolicy } from "./dead-man-switch.ts";
import type { CheckedAccount } from "./exchange-access.ts";

interface Safeguards {
  readonly folder: DeskFolder;
  readonly isWatched?: boolean | undefined;
  readonly deadManSwitch?: DeadManPolicy | undefined;
}

/** What a desk cannot make safe on a live account, for its start to say. */
export function accountGaps(account: CheckedAccount, { folder, isWatched, deadManSwitch }: Safeguards): string[] {
  const { spec, connector } = account;
  const gaps: string[] = [];
  if (connector.armDeadMan === undefined) {
    // A swap ends at its deadline, and only V3 has orders that rest.
    if (isWatched !== true && spec.exchange !== "uniswap-v2")
      gaps.push(
        `${spec.name} has no dead-man switch: run ${withDesk("tradeswarm watch", folder.path)}, or orders stay there if this process dies`,
      );
  } else if (deadManSwitch === undefined && usualDeadManPolicy(account) === "untouched")
    gaps.push(
      `${spec.name}: the dead-man switch stays off, because it would cancel everybody's orders on this account. ` +
        "After a power cut, a resting entry can fill and has no stop until the desk is back. If the account is this " +
        "desk's alone, add --dead-man-switch unlessStops (deadManSwitch in a scenario)",
    );
  return gaps;
}
