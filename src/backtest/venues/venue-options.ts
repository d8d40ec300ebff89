// Options that may differ by venue, as in `--fee binance=0.1%`.
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { USUAL_EXCHANGES } from "../../connectors/connector.ts";
import { editDistance } from "../../core/suggestion.ts";
import { isKnownExchange } from "../../data/folders/venue-files.ts";
import { type BacktestSettings, VENUE_SETTINGS, type VenueSettings } from "../settings.ts";

/** One value, or values by venue, among which `*` stands for all other venues. */
export type ByVenue<Value> = Value | Readonly<Record<string, Value>>;

export type VenueOptions = {
  readonly [Name in keyof VenueSettings]?: ByVenue<NonNullable<VenueSettings[Name]>> | undefined;
};

/** Parts the values for all venues from those for one. The parts of the cash make its sum. @throws {UserError} */
export function splitByVenue(options: VenueOptions): VenueSettings & Pick<BacktestSettings, "byVenue"> {
  const shared: Record<string, unknown> = {};
  const byVenue = new Map<string, VenueSettings>();
  for (const name of VENUE_SETTINGS) {
    const given = options[name];
    const { "*": ofAll, ...named } = typeof given === "object" ? given : { "*": given };
    shared[name] = ofAll;
    for (const [written, value] of Object.entries<unknown>(named)) {
      const venue = written.toLowerCase();
      byVenue.set(venue, { ...byVenue.get(venue), [name]: value });
    }
  }
  const parts = [...byVenue.values()].flatMap(({ cash }) => cash ?? []);
  if (parts.length > 0 && shared["cash"] !== undefined)
    throw new UserError("--cash: expected either one sum or a part for each venue, found both");
  if (parts.length > 0) shared["cash"] = parts.reduce((sum, part) => sum + part, 0);
  return { ...shared, ...(byVenue.size > 0 && { byVenue: Object.fromEntries(byVenue) }) };
}

/** @throws {UserError} if an option names a venue that the data lacks */
export function checkVenueOptions({ byVenue = {} }: BacktestSettings, venues: readonly string[]): void {
  for (const [venue, own] of Object.entries(byVenue)) {
    const flag = Object.keys(own)[0].replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`);
    checkVenue(`--${flag}`, venue, venues);
  }
}

/** A venue may have any name, but a misspelt exchange would pay another fee. @throws {UserError} */
export function checkVenueSpelling(venue: string, { fee, byVenue }: BacktestSettings): void {
  if (isKnownExchange(venue) || /\d$/.test(venue) || (byVenue?.[venue]?.fee ?? fee) !== undefined) return;
  const meant = USUAL_EXCHANGES.find((exchange) => exchange.length > 4 && editDistance(exchange, venue) === 1);
  if (meant !== undefined)
    throw new UserError(`--data: the fees of ${venue} are not known; did you mean ${meant}? If not, give --fee`);
}

/** @throws {UserError} */
export function checkVenue(place: string, venue: string, venues: readonly string[]): void {
  if (venues.includes(venue)) return;
  const others = venues.length === 0 ? "" : `, only of ${namesText(venues)}`;
  throw new UserError(`${place}: there is no data of the venue ${venue}${others}: name it, as in --data ${venue}=FILE`);
}
