import type { ByVenue } from "../../backtest/venues/venue-options.ts";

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
