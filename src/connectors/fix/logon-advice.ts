import type { FixSettings } from "./fix-settings.ts";

/** Names the settings that can explain why a connection has failed before its Logon was answered. */
export function withAdvice(reason: string, { tls = true }: Pick<FixSettings, "tls">): string {
  if (/^(self-signed certificate|unable to (verify|get local issuer))/.test(reason))
    return `${reason.split(";")[0]}: put the certificate of the gateway's authority into fix.ca`;
  if (/wrong version number|packet length too long|before secure TLS connection/.test(reason))
    return "the gateway has not answered in TLS: check fix.port and fix.tls";
  if (/^the peer closed the connection|ECONNRESET/.test(reason))
    return `${reason}: check ${tls ? "" : "fix.tls, "}fix.version, both ids, and that no other program uses the session`;
  return reason;
}
