// A repeated --exchange, and the options that may name one of them, as in --fee binance=0.1%.
import { resolve } from "node:path";
import { brokerNameOf, isBrokerFile } from "../../model/broker-name.ts";
import { UserError } from "../../core/errors.ts";
import { PLAN_OPTIONS, type RunPlan } from "../shell/plan-options.ts";

const KEYS = ["cash", "fee", "makerFee", "address", "leverage"] as const;

interface OwnFlags {
  readonly cash?: number | undefined;
  /** Fractions of a fill's value. */
  readonly fee?: number | undefined;
  readonly makerFee?: number | undefined;
  readonly address?: string | undefined;
  readonly leverage?: number | undefined;
}

export interface ExchangeFlags extends OwnFlags {
  /** The first of `exchanges`. Undefined in a made-up market, whose venues only bear their names. */
  readonly exchange?: string | undefined;
  /** In lower case, and in the order given. */
  readonly exchanges?: readonly string[] | undefined;
  /** By exchange: the user's files that are exchanges, as they were typed. */
  readonly brokerFiles?: Readonly<Record<string, string>> | undefined;
  /** What was given for single exchanges. `cash` is then the sum of the parts. */
  readonly byExchange?: ReadonlyMap<string, OwnFlags> | undefined;
}

/** Parts the values for all exchanges from those for one. @throws {UserError} */
export function withExchangeFlags<Options extends object>(parsed: Options): Options & ExchangeFlags {
  const plan: RunPlan = parsed;
  const own = new Map<string, OwnFlags>();
  let common: OwnFlags = {};
  for (const key of KEYS) {
    const given = plan[key];
    const { "*": ofAll, ...named } = typeof given === "object" ? given : { "*": given };
    common = { ...common, [key]: ofAll };
    for (const [exchange, value] of Object.entries<unknown>(named))
      own.set(exchange, { ...own.get(exchange), [key]: value });
  }

  const ofParts = [...own.values()].reduce((sum, part) => sum + (part.cash ?? 0), 0);
  if (ofParts > 0 && common.cash !== undefined)
    throw new UserError("--cash: expected one amount for all exchanges or a part for each, found both");
  const exchanges = plan.exchange?.map((each) => (isBrokerFile(each) ? brokerNameOf(each) : each));
  const twice = exchanges?.find((name, at) => exchanges.indexOf(name) < at);
  if (twice !== undefined) throw new UserError(`--exchange: two of them are called ${twice}: expected each name once`);
  const files = (plan.exchange ?? []).filter((each) => isBrokerFile(each));
  return {
    ...parsed,
    ...common,
    ...(ofParts > 0 && { cash: Number(ofParts.toPrecision(14)) }),
    exchange: exchanges?.[0],
    exchanges,
    ...(files.length > 0 && { brokerFiles: Object.fromEntries(files.map((file) => [brokerNameOf(file), file])) }),
    byExchange: own.size === 0 ? undefined : own,
  };
}

/** The reverse of `withExchangeFlags`, for flags whose leverage is settled. @param renamed gives each exchange's new name */
export function planOf(
  flags: Omit<RunPlan, keyof ExchangeFlags> & ExchangeFlags,
  renamed = (exchange: string): string => exchange,
): RunPlan {
  let plan: RunPlan = {
    ...flags,
    exchange: flags.exchanges?.map((exchange) => flags.brokerFiles?.[exchange] ?? renamed(exchange)),
  };
  for (const key of KEYS.filter((each) => each !== "leverage")) {
    const named = [...(flags.byExchange ?? [])].flatMap(([exchange, own]) =>
      own[key] === undefined ? [] : [[renamed(exchange), own[key]] as const],
    );
    // Beside its parts, `cash` is only their sum.
    const ofAll = key === "cash" || flags[key] === undefined ? {} : { "*": flags[key] };
    if (named.length > 0) plan = { ...plan, [key]: { ...ofAll, ...Object.fromEntries(named) } };
  }
  return plan;
}

/** The options as they hold at one exchange. */
export function flagsAt<Flags extends ExchangeFlags>(
  flags: Flags,
  exchange: string,
): Flags & { exchange: string; brokerFile: string | undefined } {
  const file = flags.brokerFiles?.[exchange];
  return { ...flags, ...flags.byExchange?.get(exchange), exchange, brokerFile: file && resolve(file) };
}

/** @throws {UserError} if an option names another exchange than these */
export function checkNamedExchanges(flags: ExchangeFlags, exchanges: readonly string[]): void {
  for (const [name, own] of flags.byExchange ?? []) {
    const key = KEYS.find((each) => each in own);
    if (key !== undefined && !exchanges.includes(name))
      throw unknownExchange(PLAN_OPTIONS[key].flags.split(" ")[0], name, exchanges);
  }
}

export function unknownExchange(place: string, name: string, exchanges: readonly string[]): UserError {
  const others = exchanges.length === 0 ? "" : `, or name ${exchanges.join(" or ")}`;
  return new UserError(`${place}: ${name} is not among the exchanges: add --exchange ${name}${others}`);
}

/** The brokers' files of a command line and of a swarm's members. @throws {UserError} if two have one name */
export function joinedBrokerFiles(
  { brokerFiles = {} }: ExchangeFlags,
  swarm: Pick<ExchangeFlags, "brokerFiles"> | undefined,
): Readonly<Record<string, string>> {
  for (const [name, file] of Object.entries(swarm?.brokerFiles ?? {}))
    if (resolve(brokerFiles[name] ?? file) !== file)
      throw new UserError(`--exchange: ${brokerFiles[name]} and a member's ${file} are both called ${name}`);
  return { ...swarm?.brokerFiles, ...brokerFiles };
}
