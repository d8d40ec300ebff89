// A broker's FIX session as a command line gives it: fix://host:port?senderCompId=DESK&targetCompId=BROKER.
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { fixSettings } from "../../connectors/fix/fix-settings.ts";
import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";

const EXAMPLE = "--address 'fix=fix://HOST:PORT?senderCompId=DESK&targetCompId=BROKER'";
const asText = (text: string): unknown => text;
const asBoolean = (text: string): unknown => (text === "true" || text === "false" ? text === "true" : text);

/** The fields of a venue's `fix` that an address can hold, and how each is read. */
const READERS: ReadonlyMap<string, (text: string) => unknown> = new Map([
  ["senderCompId", asText],
  ["targetCompId", asText],
  ["account", asText],
  ["version", asText],
  ["cash", asText],
  ["feed", asText],
  ["tls", asBoolean],
  ["stops", asBoolean],
  ["heartbeatSeconds", Number],
  ["ordersPerSecond", Number],
  ["asks", (text) => (text === "" ? [] : text.split(","))],
]);

/** A venue's `address` or its `fix`, from `--address`. @throws {UserError} */
export function reachOf({
  exchange,
  address,
}: Pick<ExchangeSpec, "exchange" | "address">): Pick<ExchangeSpec, "address" | "fix"> {
  const isOfFix = address?.startsWith("fix://") === true;
  if (exchange !== "fix" && !isOfFix) {
    // An imitation of Coinbase Exchange has its gateway on the same host.
    const gateway = /^(.*)\?fixPort=(\d+)$/.exec(address ?? "");
    return gateway === null ? { address } : { address: gateway[1], fix: { port: Number(gateway[2]) } };
  }
  if (exchange !== "fix")
    throw new UserError(`--address: ${exchange} takes no FIX address: name its broker, as in ${EXAMPLE}`);
  if (!isOfFix) throw new UserError(`the exchange fix needs the broker's session: expected ${EXAMPLE}`);

  const url = new URL(address);
  if (url.username + url.password !== "")
    throw new UserError("--address: the user and the password come from FIX_API_KEY and FIX_API_SECRET");
  if (url.port === "" || url.pathname.length > 1 || url.hash !== "")
    throw new UserError(`--address: expected ${EXAMPLE}`);
  const given: Record<string, unknown> = { host: url.hostname.replaceAll(/[[\]]/g, ""), port: Number(url.port) };
  for (const [name, text] of url.searchParams) {
    const read = READERS.get(name);
    const names = [...READERS.keys()];
    const hint = didYouMean(name, names) || `; expected ${names.join(", ")}. Other fields need a scenario`;
    if (read === undefined) throw new UserError(`--address: a FIX address has no ${name}${hint}`);
    if (name in given) throw new UserError(`--address: ${name} is given twice`);
    given[name] = read(text);
  }

  const missing = ["senderCompId", "targetCompId"].filter((name) => !(name in given));
  if (missing.length > 0) throw new UserError(`--address: missing ${missing.join(" and ")}, as in ${EXAMPLE}`);
  const { data: fix, error } = fixSettings.safeParse(given);
  if (error === undefined) return { fix };
  const problems = error.issues.map(({ path, message }) => ({ path: String(path[0]), message }));
  throw new UserError("--address: the FIX session cannot be used", { problems });
}
