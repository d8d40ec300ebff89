// A repeated --exchange, and the options that may name one of them, as in --fee binance=0.1%.
import { InvalidArgumentError } from "commander";
import { UserError } from "../../core/errors.ts";

const FLAGS = { cash: "--cash", fee: "--fee", makerFee: "--maker-fee", address: "--address" } as const;
const KEYS = Object.keys(FLAGS) as (keyof typeof FLAGS)[];

interface OwnFlags {
  readonly cash?: number | undefined;
  /** Fractions of a fill's value. */
  readonly fee?: number | undefined;
  readonly makerFee?: number | undefined;
  readonly address?: string | undefined;
}

export interface ExchangeFlags extends OwnFlags {
  /** The first of `exchanges`. Undefined in a made-up market, whose venues only bear their names. */
  readonly exchange?: string | undefined;
  /** In lower case, and in the order given. */
  readonly exchanges?: readonly string[] | undefined;
  /** What was given for single exchanges. `cash` is then the sum of the parts. */
  readonly byExchange?: ReadonlyMap<string, OwnFlags> | undefined;
}

interface Given {
  readonly exchange: string | undefined;
  readonly value: number | string;
}

export function exchangeNames(text: string, earlier: readonly string[] = []): string[] {
  const name = text.toLowerCase();
  if (earlier.includes(name)) return [...earlier];
  if (name.includes(",")) throw new InvalidArgumentError("Expected one exchange: repeat the option for more.");
  return [...earlier, name];
}

/** Parses `VALUE` and `EXCHANGE=VALUE`. The last value for an exchange counts. */
export function byExchange(parse: (text: string) => number | string): (text: string, earlier?: Given[]) => Given[] {
  return (text, earlier) => {
    const named = /^([A-Za-z][\w.-]*)=(.*)$/.exec(text);
    const exchange = named?.[1].toLowerCase();
    const others = earlier?.filter((given) => given.exchange !== exchange) ?? [];
    return [...others, { exchange, value: parse(named?.[2] ?? text) }];
  };
}

/** Turns the lists that those parsers have collected into `ExchangeFlags`. @throws {UserError} */
export function withExchangeFlags<Options extends object>(parsed: Options): Options & ExchangeFlags {
  const lists = parsed as Partial<Record<keyof OwnFlags, Given[]> & { exchange: string[] }>;
  const own = new Map<string, OwnFlags>();
  let common: OwnFlags = { cash: undefined, fee: undefined, makerFee: undefined, address: undefined };
  for (const key of KEYS)
    for (const { exchange, value } of lists[key] ?? []) {
      if (exchange === undefined) common = { ...common, [key]: value };
      else own.set(exchange, { ...own.get(exchange), [key]: value });
    }

  const ofParts = [...own.values()].reduce((sum, part) => sum + (part.cash ?? 0), 0);
  if (ofParts > 0 && common.cash !== undefined)
    throw new UserError("--cash: expected one amount for all exchanges or a part for each, found both");
  return {
    ...parsed,
    ...common,
    ...(ofParts > 0 && { cash: Number(ofParts.toPrecision(14)) }),
    exchange: lists.exchange?.[0],
    exchanges: lists.exchange,
    byExchange: own.size === 0 ? undefined : own,
  };
}

/** The options as they hold at one exchange. */
export function flagsAt<Flags extends ExchangeFlags>(flags: Flags, exchange: string): Flags & { exchange: string } {
  return { ...flags, ...flags.byExchange?.get(exchange), exchange };
}

/** @throws {UserError} if an option names another exchange than these */
export function checkNamedExchanges(flags: ExchangeFlags, exchanges: readonly string[]): void {
  for (const [name, own] of flags.byExchange ?? []) {
    const key = KEYS.find((each) => each in own);
    if (key !== undefined && !exchanges.includes(name)) throw unknownExchange(FLAGS[key], name, exchanges);
  }
}

export function unknownExchange(place: string, name: string, exchanges: readonly string[]): UserError {
  const others = exchanges.length === 0 ? "" : `, or name ${exchanges.join(" or ")}`;
  return new UserError(`${place}: ${name} is not among the exchanges: add --exchange ${name}${others}`);
}

/** The arguments that give an option's values for single exchanges again. */
export function namedArgs(flags: ExchangeFlags, key: keyof OwnFlags): string[] {
  return [...(flags.byExchange ?? [])].flatMap(([name, { [key]: value }]) => {
    if (value === undefined) return [];
    const text = key === "fee" || key === "makerFee" ? `${Math.round(Number(value) * 1e6) / 100}bp` : value;
    return [FLAGS[key], `${name}=${text}`];
  });
}
