import { UserError } from "../../../core/errors.ts";
import { contractOf } from "../../../model/instrument-description.ts";
import { CME_HOURS } from "../../../model/known-symbols.ts";
import { readSecrets } from "../../../store/keys/secrets.ts";
import type { Exchange, ExchangeSpec, InstrumentFilters } from "../../connector.ts";
import { keyPrefixOf } from "../../exchange-keys.ts";
import { readFeedText } from "../../feeds/feed-text.ts";
import { type Definition, termsByName, termsOf } from "../dbn/definition.ts";
import { DatabentoLine } from "./databento-line.ts";
import type { Gateway } from "./gateway-session.ts";
import { SharedSession } from "./shared-session.ts";

const GATEWAY = "tcp://glbx-mdp3.lsg.databento.com";
const PORT = 13_000;

/** CME's futures from Databento's live gateway. @throws {UserError} without a key, or for a symbol that is no contract */
export function openDatabento(spec: ExchangeSpec): Exchange {
  const symbols = spec.instruments.map(({ symbol }) => symbol);
  const odd = symbols.find((symbol) => !/^[A-Z\d]+$/.test(symbol) || contractOf(symbol) === undefined);
  if (odd !== undefined)
    throw new UserError(`${spec.name}: expected one contract by CME's name, such as ESH7, found ${odd}`);
  const gateway = gatewayOf(spec);
  const session = new SharedSession(gateway, spec.exchange === "databento" ? "mbp-1" : "mbp-10", symbols);
  const name = `${gateway.host}:${gateway.port}`;
  const noAccounts = new UserError(
    `${spec.name}: Databento takes no orders: use paper, or a broker with fix: { feed: ${spec.exchange} }`,
  );
  return {
    feed: {
      rules: {
        book: { goesOn: "one" },
        trades: { goesOn: "unnumbered" },
        start: "asked",
        isUnordered: false,
        countsFrames: false,
      },
      providers: [{ stream: name, snapshots: name }],
      createLines: (providers) => providers.map((options) => new DatabentoLine(session, options)),
      read: readFeedText,
    },
    instruments: async () => {
      await session.define();
      return symbols.flatMap((symbol) => session.definitions.get(symbol) ?? []).map((each) => filtersOf(each, spec));
    },
    noAccounts,
    connector: () => {
      throw noAccounts;
    },
  };
}

function gatewayOf(spec: ExchangeSpec): Gateway {
  if (spec.testnet === true) throw new UserError(`${spec.name}: Databento has no testnet`);
  const name = `${keyPrefixOf(spec)}_API_KEY`;
  const [key = ""] = readSecrets([name]);
  if (!/^[\w-]{32}$/.test(key))
    throw new UserError(`${name}: expected the 32 letters, digits and hyphens of a Databento key`);
  const { hostname, port } = new URL(spec.address ?? GATEWAY);
  return { host: hostname.replaceAll(/[[\]]/g, ""), port: Number(port || PORT), key };
}

/** A definition's price limits are left out: they are those of the week's first day. */
function filtersOf(definition: Definition, { instruments, address }: ExchangeSpec): InstrumentFilters {
  const { symbol } = definition;
  const stated = instruments.find((each) => each.symbol === symbol)?.described;
  const {
    currency = "USD",
    tick = stated?.tick,
    multiplier = stated?.multiplier,
    expiresMs,
    band,
  } = termsOf(definition);
  if (multiplier === undefined || tick === undefined) {
    const field = tick === undefined ? "tick" : "multiplier";
    throw new UserError(
      `${symbol}: its definition does not tell its ${field}: state it under instruments, or with --instrument ${symbol}:${field}=VALUE`,
    );
  }
  // Grains and livestock have other hours, and a stand-in has none.
  const hasUsualHours = address === undefined && termsByName(symbol).multiplier !== undefined;
  return {
    symbol,
    base: symbol,
    quote: currency,
    tick: String(tick),
    lot: "1",
    isContract: true,
    multiplier: String(multiplier),
    expiresMs,
    band,
    stops: "alone",
    ...(hasUsualHours && { hours: CME_HOURS }),
  };
}
