import { UserError } from "../../core/errors.ts";
import { isSpotExchange } from "../../world/scenario/exchange-venues.ts";
import { checkNamedExchanges, type ExchangeFlags, flagsAt } from "./exchange-options.ts";

/**
 * A strategy on a desk has one leverage, of which a spot exchange grants at most 1. So `--leverage binance-usdm=3` stands
 * for `--leverage 3` wherever both mean the same.
 * @throws {UserError} where no single leverage gives each exchange what was asked
 */
export function withOneLeverage<Flags extends ExchangeFlags>(flags: Flags): Flags {
  const { exchanges = [], byExchange } = flags;
  if (![...(byExchange?.values() ?? [])].some((own) => own.leverage !== undefined)) return flags;
  checkNamedExchanges(flags, exchanges);

  // A made-up market lends at each of its venues, whatever their names.
  const mostAt = (exchange: string): number =>
    flags.exchange !== undefined && isSpotExchange(exchange) ? 1 : Infinity;
  const spot = exchanges.find((exchange) => (byExchange?.get(exchange)?.leverage ?? 0) > mostAt(exchange));
  if (spot !== undefined) throw new UserError(`--leverage: ${spot} is a spot market and lends nothing`);

  const asked = exchanges.map((exchange) => Math.min(flagsAt(flags, exchange).leverage ?? 1, mostAt(exchange)));
  const leverage = Math.max(...asked);
  if (exchanges.every((exchange, at) => asked[at] === Math.min(leverage, mostAt(exchange))))
    return { ...flags, leverage };
  const found = exchanges.map((exchange, at) => `${asked[at]} at ${exchange}`).join(" and ");
  throw new UserError(
    `--leverage: a desk gives a strategy one leverage for all of its exchanges, found ${found}: give one, such as --leverage ${Math.min(...asked)}`,
  );
}
