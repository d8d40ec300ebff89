import { powerOfTen } from "../../core/decimal.ts";
import type { Units } from "../../core/units.ts";
import type { CapitalEntry } from "../../desk/model/entries/swarm-entry.ts";
import type { DeskOptions } from "../desk-options.ts";

type Reporting = Pick<DeskOptions, "listing" | "reportingAsset">;

export function transfersText({ members, transfers = [] }: CapitalEntry, desk: Reporting): string {
  const parts = transfers.flatMap((units, at) =>
    units === 0 ? [] : `${members[at].name} ${units < 0 ? "gives" : "gets"} ${moneyText(Math.abs(units), desk)}`,
  );
  return `rebalancing: ${parts.join(", ")}`;
}

/** What the givers could not pay from their free cash, where no sale follows. */
export function duesText({ members, maySell }: CapitalEntry, desk: Reporting): string[] {
  return members.flatMap(({ name, weight, dueUnits }) => {
    if (dueUnits >= 0 || (maySell && weight > 0)) return [];
    const advice = weight > 0 ? ". To sell for it at once, start with --rebalance-now" : "";
    return `rebalancing: ${name} still owes ${moneyText(0 - dueUnits, desk)}, and pays as its own exits free cash${advice}`;
  });
}

export function moneyText(units: Units, { listing, reportingAsset }: Reporting): string {
  const { code, decimals } = listing.assets.assets[reportingAsset];
  return `${Number((units / powerOfTen(decimals)).toPrecision(7))} ${code}`;
}
