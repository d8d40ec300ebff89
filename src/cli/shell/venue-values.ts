// Values that may differ by venue, as in --fee binance=0.1%.
import { existsSync } from "node:fs";
import { InvalidArgumentError } from "commander";
import type { ByVenue } from "../../backtest/venues/venue-options.ts";
import { splitVenuePath } from "../../data/folders/venue-files.ts";

const AT_VENUE = /^([a-z][\w.-]*)=(.*)$/is;

/** Lets an option be given for one venue, as in `--fee binance=0.1%`, beside a value for all others. */
export function byVenue<Value extends number | string>(
  parse: (text: string) => Value,
): (text: string, earlier: ByVenue<Value> | undefined) => ByVenue<Value> {
  return (text, earlier) => {
    const [, venue = "*", written = text] = AT_VENUE.exec(text) ?? [];
    const value = parse(written);
    if (typeof earlier === "object") return { ...earlier, [venue.toLowerCase()]: value };
    if (venue === "*") return value;
    return { ...(earlier !== undefined && { "*": earlier }), [venue.toLowerCase()]: value };
  };
}

/** The texts from which `byVenue` makes this value again. */
export function venueTexts<Value extends number | string>(
  value: ByVenue<Value>,
  spell: (value: Value) => string,
): string[] {
  if (typeof value !== "object") return [spell(value)];
  return Object.entries(value).map(([venue, own]) => (venue === "*" ? spell(own) : `${venue}=${spell(own)}`));
}

/** For an option that names venues in a backtest, and cannot here. @param reason a sentence without its full stop */
export function forAllVenues<Value>(parse: (text: string) => Value, reason: string): (text: string) => Value {
  return (text) => {
    if (AT_VENUE.test(text)) throw new InvalidArgumentError(`${reason}: give it without a venue's name.`);
    return parse(text);
  };
}

/** The path of a recording for a scenario. */
export function pathOfNoVenue(text: string): string {
  const { venue, path } = splitVenuePath(text);
  if (venue === undefined || !existsSync(path)) return text;
  throw new InvalidArgumentError("The scenario says which venue plays a recording: give it without a venue's name.");
}

/** Keeps the last path for each venue, and the last that names none. */
export function pathByVenue(text: string, earlier: readonly string[] = []): string[] {
  const { venue } = splitVenuePath(text);
  return [...earlier.filter((each) => splitVenuePath(each).venue !== venue), text];
}
