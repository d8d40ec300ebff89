import { foreignFields, type InstrumentDescription } from "../../model/instrument-description.ts";
import type { InstrumentFilters } from "../../connectors/connector.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { withOpening } from "../../world/scenario/described-instruments.ts";
import { zoneOffsets } from "../../world/scenario/zone-offsets.ts";
import { decimalSum } from "../../connectors/remote/exchange-amounts.ts";

type Typed = Scenario["venues"][number]["instruments"][number];

const OF_FUTURES: ReadonlySet<string> = new Set(["multiplier", "margin"]);

/** Adds what an exchange tells of a dated future, or a user's broker of a share. The scenario's fees and hours prevail. */
export function withListedTerms(typed: Typed, filters: InstrumentFilters): Typed {
  const { multiplier, expiresMs, feePerContract, hours } = filters;
  if (filters.described !== undefined)
    return { ...typed, described: withBrokerTerms(typed.described, filters.described) };
  if (multiplier === undefined) return typed;
  const fees = feePerContract !== undefined && { fees: { perContract: Number(feePerContract) } };
  const described = { ...(typed.described?.timeZone === undefined && hours), ...fees, ...typed.described };
  return {
    ...typed,
    multiplier: decimalSum(multiplier),
    expiresMs,
    described: withOpening({ ...described, kind: "future" }),
  };
}

/** What a user has stated of an instrument, over what a broker's file says. Hours in two zones are not mixed. */
export function withBrokerTerms(
  stated: InstrumentDescription | undefined,
  listed: InstrumentDescription,
): InstrumentDescription {
  const isOtherZone = stated?.timeZone !== undefined && stated.timeZone !== listed.timeZone;
  const { fees, splits } = listed;
  const withoutHours = { ...(fees && { fees }), ...(splits && { splits }) };
  return withOpening({ ...(isOtherZone ? withoutHours : listed), ...stated });
}

/** Adds the rules of the time zones that exchanges have named. */
export function withListedZones(scenario: Scenario): Scenario {
  let { zones } = scenario;
  for (const { described: { timeZone } = {} } of scenario.venues.flatMap(({ instruments }) => instruments)) {
    if (timeZone === undefined || zones?.[timeZone] !== undefined) continue;
    const offsets = zoneOffsets(timeZone);
    if (offsets === undefined) throw new Error(`this machine does not know the time zone ${timeZone}`);
    zones = { ...zones, [timeZone]: offsets };
  }
  return { ...scenario, ...(zones && { zones }) };
}

/** A sentence for each field that takes a future for something else, or the reverse. */
export function kindProblems({ symbol, described = {} }: Typed, listed: InstrumentFilters, exchange = ""): string[] {
  const { kind, multiplier = listed.multiplier } = described;
  const problems: string[] = [];
  if (listed.multiplier === undefined) {
    if (kind === "future" && listed.isContract !== true)
      problems.push(`kind is coin at ${exchange}, but is described as future`);
    // A user's broker may list shares, with their hours and fees.
    const foreign = foreignFields(described).filter((field) => listed.described === undefined || OF_FUTURES.has(field));
    for (const field of foreign)
      problems.push(`${field} cannot hold at ${exchange}, which has its own rules: leave it out`);
  } else if (kind !== undefined && kind !== "future")
    problems.push(`kind is future at ${exchange}, but is described as ${kind}`);
  else if (Number(multiplier) !== Number(listed.multiplier))
    problems.push(`multiplier is ${listed.multiplier} at ${exchange}, but is described as ${multiplier}`);
  return problems.map((text) => `${symbol}: ${text}`);
}
