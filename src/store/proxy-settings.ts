import { UserError } from "../core/errors.ts";

type Environment = Readonly<Partial<Record<string, string>>>;

export interface ProxySettings {
  readonly plain: URL | undefined;
  /** For connections with TLS. */
  readonly secure: URL;
  /** Hosts that are reached without a proxy, with their subdomains. Each may have a port. */
  readonly direct: readonly string[];
}

export interface Target {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
}

const LOOPBACK = ["localhost", "127.0.0.1", "[::1]", "::1"];

/** Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY. @throws {UserError} that names the variable, but never its value */
export function readProxySettings(env: Environment): ProxySettings | undefined {
  const exempt =
    valueOf(env, "NO_PROXY")
      .toLowerCase()
      .match(/[^\s,]+/g)
      ?.map((entry) => entry.replace(/^\*?\./, "")) ?? [];
  if (exempt.includes("*")) return undefined;
  const plain = addressOf(env, "HTTP_PROXY");
  const secure = addressOf(env, "HTTPS_PROXY") ?? plain;
  if (secure === undefined) return undefined;

  // A proxy elsewhere cannot reach this machine, so it is exempt unless the user has chosen among its ports.
  const namesLocalPort = exempt.some((entry) => LOOPBACK.some((host) => entry.startsWith(`${host}:`)));
  return { plain, secure, direct: namesLocalPort ? exempt : [...exempt, ...LOOPBACK] };
}

/** The proxy for a socket, by the rules of Node's `fetch`. */
export function proxyFor({ plain, secure, direct }: ProxySettings, { host, port, isSecure }: Target): URL | undefined {
  const names = [`.${host}`, `.${host}:${port}`].map((name) => name.toLowerCase());
  if (direct.some((entry) => names.some((name) => name.endsWith(`.${entry}`)))) return undefined;
  return isSecure ? secure : plain;
}

function addressOf(env: Environment, variable: string): URL | undefined {
  const text = valueOf(env, variable);
  if (text === "") return undefined;
  const url = URL.parse(text.includes("://") ? text : `http://${text}`);
  if (url !== null && /^https?:$/.test(url.protocol) && url.pathname === "/" && isDecodable(url.href)) return url;
  throw new UserError(
    `${variable}: expected an HTTP proxy such as http://user:password@host:3128, with a percent-encoded password`,
  );
}

function isDecodable(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}

function valueOf(env: Environment, variable: string): string {
  return (env[variable.toLowerCase()] || (env[variable] ?? "")).trim();
}
