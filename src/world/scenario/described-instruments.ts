import { UserError } from "../../core/errors.ts";
import { descriptionOf, isFuture } from "../../model/instrument-description.ts";
import type { InstrumentDescription, InstrumentDescriptions } from "../../model/instrument-description.ts";
import { describedByName } from "../../model/known-symbols.ts";
import type { Finding } from "./finding.ts";
import type { ReadFile } from "./graph-file.ts";
import { checkInstruments, parseInstruments } from "./instruments-file.ts";
import type { Scenario } from "./schema.ts";
import { zoneOffsets } from "./zone-offsets.ts";
import type { ZoneOffsets } from "./zone-offsets.ts";

type Typed = Scenario["venues"][number]["instruments"][number];

/** As in a backtest: otherwise the fees of whole shares would be cut to cents. */
export const MONEY_DECIMALS = 5;
/** What simulated venues lend of an asset to all desks together, whose own checks then hold them to their margins. */
export const MARGIN_CREDIT_UNITS = 1e15;

/** Gives each venue's instrument its description, so that the stored scenario needs no file. */
export function describeInstruments(given: Scenario, readFile: ReadFile): { scenario: Scenario; findings: Finding[] } {
  const findings: Finding[] = [];
  if (given.instruments === undefined) return { scenario: given, findings };
  const layers = [given.instruments].flat().flatMap((layer): InstrumentDescriptions[] => {
    try {
      return [typeof layer === "string" ? parseInstruments(readFile(layer), layer) : checkInstruments(layer, "it")];
    } catch (error) {
      findings.push(...problemsOf(error, layer));
      return [];
    }
  });
  const venues = given.venues.map((venue, v) => ({
    ...venue,
    instruments: venue.instruments.map((typed, i): Typed => {
      const stated = descriptionOf(layers, typed.symbol);
      for (const message of contradictions(stated, typed, "here"))
        findings.push({ path: ["venues", v, "instruments", i], message });
      return (venue.exchange ?? venue.localChain) === undefined
        ? completed(typed, layers)
        : { ...typed, described: withOpening(stated) };
    }),
  }));
  const zones: Record<string, ZoneOffsets> = {};
  for (const zone of new Set(
    venues.flatMap(({ instruments }) => instruments.flatMap(({ described }) => described?.timeZone ?? [])),
  )) {
    const offsets = zoneOffsets(zone);
    if (offsets === undefined)
      findings.push({
        path: ["instruments"],
        message: `unknown time zone "${zone}": expected a name such as America/New_York`,
      });
    else zones[zone] = offsets;
  }
  return { scenario: { ...given, instruments: layers, venues, zones }, findings };
}

/** What is stated about a symbol, over what its name tells, over the terms of a share in dollars. */
export function inferredDescription(layers: readonly InstrumentDescriptions[], symbol: string): InstrumentDescription {
  const stated = descriptionOf(layers, symbol);
  const byName = describedByName(symbol, isFuture(stated));
  const named = byName.kind === "future" && (stated.kind ?? "future") !== "future" ? {} : byName;
  const kind = stated.kind ?? (isFuture(stated) ? "future" : named.kind) ?? "share";
  const grid = kind !== "coin" && kind !== "currency" && { tick: "0.01", lot: "1" };
  // Two contracts on one coin are two assets.
  return {
    currency: "USD",
    ...grid,
    ...named,
    base: kind === "future" ? symbol : (named.base ?? symbol),
    ...stated,
    kind,
  };
}

/** A market whose days end at a stated time opens then. */
export function withOpening(described: InstrumentDescription): InstrumentDescription {
  const opens = described.opens ?? described.dayEnds;
  return opens === undefined ? described : { ...described, opens };
}

/** A sentence for each field in which a listing differs from a description. */
export function contradictions(
  stated: InstrumentDescription,
  listing: Pick<Typed, "symbol" | "base" | "quote" | "tick" | "lot" | "minNotional">,
  where: string,
): string[] {
  return (["base", "currency", "tick", "lot", "minNotional"] as const).flatMap((field) => {
    const [said, listed = ""] = [stated[field], listing[field === "currency" ? "quote" : field]];
    const agrees = said === undefined || listed === "" || said === listed || Number(said) === Number(listed);
    return agrees ? [] : `${listing.symbol}: ${field} is ${listed} ${where}, but is described as ${said}`;
  });
}

/** The assets of the simulated instruments that are held on margin. */
export function marginedAssets({ venues }: Scenario): Set<string> {
  return new Set(
    venues
      .flatMap(({ instruments }) => instruments)
      .flatMap(({ isMargined, base, quote }) => (isMargined === true ? [base, quote] : [])),
  );
}

function completed(typed: Typed, layers: readonly InstrumentDescriptions[]): Typed {
  const described = withOpening(inferredDescription(layers, typed.symbol));
  const { kind, base = "", currency = "", tick = "", lot = "", minNotional, multiplier, margin } = described;
  return {
    ...typed,
    base: typed.base || base,
    quote: typed.quote || currency,
    tick: typed.tick || String(tick),
    lot: typed.lot || String(lot),
    ...(minNotional !== undefined && { minNotional: String(minNotional) }),
    ...(multiplier !== undefined && { multiplier: String(multiplier) }),
    moneyDecimals: MONEY_DECIMALS,
    isMargined: kind === "future" || margin !== undefined,
    described,
  };
}

function problemsOf(error: unknown, layer: unknown): Finding[] {
  if (!(error instanceof UserError) || error.problems.length === 0)
    return [{ path: ["instruments"], message: `cannot be read: ${(error as Error).message}` }];
  return error.problems.map(({ path, message, line = 1 }) => ({
    path: ["instruments"],
    message: `${typeof layer === "string" ? `${layer}:${line} ` : ""}${path}: ${message}`,
  }));
}
