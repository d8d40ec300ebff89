// Whose limit holds where several name one: the command line's, then the swarm's file's, then the strategy's own.
import { LOSS_LIMITS, withSharesNamed } from "../../../desk/model/limits.ts";
import type { LimitTexts } from "../swarm-file.ts";
import type { StatedDesk } from "./stated-desk.ts";

export interface LimitsLeft {
  readonly limits: LimitTexts;
  /** One for each limit that has given way to another value. */
  readonly notes: readonly string[];
}

/** A file's limits without those that `above` sets otherwise. A loss in money and one in percent are the same limit. */
export function limitsBeneath({ file, limits }: Pick<StatedDesk, "file" | "limits">, above: LimitTexts): LimitsLeft {
  const left: Record<string, LimitTexts[string]> = {};
  const notes: string[] = [];
  for (const [name, value] of Object.entries(limits)) {
    const winner = sameLimitIn(above, name);
    if (winner === undefined || above[name] === value) left[name] = value;
    else notes.push(`${winner} holds, and not ${name}=${value} of ${file}`);
  }
  return { limits: left, notes };
}

/** @returns such as `dailyLossMax=500` */
export function sameLimitIn(limits: LimitTexts, name: string): string | undefined {
  return Object.entries(withSharesNamed(limits))
    .find(([other]) => kindOfLimit(other) === kindOfLimit(name))
    ?.join("=");
}

function kindOfLimit(name: string): string {
  return Object.values(LOSS_LIMITS).find(({ share }) => share === name)?.money ?? name;
}
