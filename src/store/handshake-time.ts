/** A handshake around the world takes well under a second, and a lost packet adds one more. */
const HANDSHAKE_MS = 3_000;

/**
 * Node gives each address of a name 250 ms and then drops the attempt, so a far server is never reached where its other
 * addresses have no route. Each process that connects to other machines calls this first.
 */
export function allowSlowHandshakes(): void {
  const net = process.getBuiltinModule("node:net");
  net.setDefaultAutoSelectFamilyAttemptTimeout(Math.max(HANDSHAKE_MS, net.getDefaultAutoSelectFamilyAttemptTimeout()));
}
