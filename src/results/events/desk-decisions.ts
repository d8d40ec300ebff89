import { INT32_MAX } from "../../core/units.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import { scopeText } from "../../desk/monitor/scope-text.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { limitChangeTexts } from "../summary/limit-changes.ts";

export const DECISION_KINDS = [
  "intentDenied",
  "killEngaged",
  "killReleased",
  "limitChanged",
  "strategySwitched",
  "positionTransferred",
  "reserveChanged",
] as const;

/** A decision inside a desk, which no venue sees. */
export interface Decision {
  readonly kind: (typeof DECISION_KINDS)[number];
  /** Where the intent was to trade; undefined where it concerns more than one market. */
  readonly market?: DeskMarket | undefined;
  /** By column. */
  readonly describes: Readonly<Record<string, number | string | undefined>>;
}

export function denialOf(
  { roster, path }: Desk,
  { agent, market, side, qtyLots, limitTicks }: Intent,
  { reason, finding, clampedBy }: Extract<IntentOutcome, { kind: "denied" }>,
): Decision {
  return {
    kind: "intentDenied",
    market: path.portfolio.listing.markets[market],
    describes: {
      by: roster.agents[agent],
      scope: finding.scope && scopeText(finding.scope),
      reason,
      limit: clampedBy,
      side: SIDE_NAMES[side],
      price: amountIn(limitTicks, INT32_MAX),
      qty: amountIn(qtyLots, Number.MAX_SAFE_INTEGER),
    },
  };
}

/** An intent may be denied because its amounts are none. */
function amountIn(value: number | undefined, max: number): number | undefined {
  return Number.isSafeInteger(value) && Math.abs(value as number) <= max ? value : undefined;
}

export function decisionsIn(entry: DeskEntry, { path, roster }: Desk): readonly Decision[] {
  switch (entry.kind) {
    case "killEngaged":
      return [
        {
          kind: entry.kind,
          describes: { by: entry.by, scope: scopeText({ kind: entry.scope, name: entry.name }), setting: entry.grade },
        },
      ];
    case "killReleased":
      return [
        {
          kind: entry.kind,
          describes: { by: entry.by, scope: scopeText({ kind: entry.scope, name: entry.name }), setting: entry.grade },
        },
      ];
    case "strategySwitched": {
      const { by, strategy, reason, to } = entry;
      return [
        {
          kind: entry.kind,
          describes: { by, scope: scopeText({ kind: "strategy", name: strategy }), reason, setting: to },
        },
      ];
    }
    case "positionTransferred": {
      const { kind, market, buyer, seller, cause: reason, priceTicks: price, qtyLots: qty } = entry;
      return [buyer, seller].map((agent) => ({
        kind,
        market: path.portfolio.listing.markets[market],
        describes: { by: roster.agents[agent], side: agent === buyer ? "buy" : "sell", reason, price, qty },
      }));
    }
    case "reserveChanged": {
      const { kind, reserve, primary, stage } = entry;
      return [{ kind, describes: { by: reserve, scope: scopeText({ kind: "agent", name: primary }), setting: stage } }];
    }
    case "limitsChanged": {
      const { decimals } = path.portfolio.listing.assets.assets[path.risk.desk.valuation.reportingAsset];
      return limitChangeTexts(entry.change, decimals).map(({ by, scope, of, limit, before, value }) => ({
        kind: "limitChanged",
        describes: {
          by,
          scope: scopeText({ kind: scope, name: of }),
          limit,
          previousSetting: before,
          setting: value,
        },
      }));
    }
    default:
      return [];
  }
}
