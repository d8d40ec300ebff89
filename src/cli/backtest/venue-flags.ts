import type { ByVenue } from "../../backtest/venues/venue-options.ts";
import { splitVenuePath } from "../../data/venue-files.ts";

/** Lets an option be given for one venue, as in `--fee binance=0.1%`, beside a value for all others. */
export function byVenue<Value extends number | string>(
  parse: (text: string) => Value,
): (text: string, earlier: ByVenue<Value> | undefined) => ByVenue<Value> {
  return (text, earlier) => {
    const [, venue = "*", written = text] = /^([a-z][\w-]*)=(.*)$/is.exec(text) ?? [];
    const value = parse(written);
    if (typeof earlier === "object") return { ...earlier, [venue.toLowerCase()]: value };
    if (venue === "*") return value;
    return { ...(earlier !== undefined && { "*": earlier }), [venue.toLowerCase()]: value };
  };
}

/** Keeps the last path for each venue, and the last that names none. */
export function pathByVenue(text: string, earlier: readonly string[] = []): string[] {
  const { venue } = splitVenuePath(text);
  return [...earlier.filter((each) => splitVenuePath(each).venue !== venue), text];
}
