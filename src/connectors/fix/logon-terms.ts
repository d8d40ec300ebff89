import { UserError } from "../../core/errors.ts";
import type { Field } from "../../fix/message.ts";
import type { InitiatorTerms } from "../../fix/session-terms.ts";
import { LENGTH_TAGS, SessionType } from "../../fix/tags.ts";
import { SOH } from "../../fix/wire.ts";
import type { ExchangeKeys } from "../connector.ts";
import type { FixRoute } from "./fix-profile.ts";

/** A broker frees the id of a desk that hangs after about 2.4 of them. */
const HEARTBEAT_SECONDS = 10;

export type FieldValues = Readonly<Record<string, string | number | undefined>>;

/** In the order of their tags, and each data field after its length. */
export function fieldsByTag(values: FieldValues = {}): Field[] {
  return Object.entries(values).flatMap(([name, value = ""]): Field[] => {
    const [tag, text] = [Number(name), String(value)];
    const lengthTag = LENGTH_TAGS.get(tag);
    if (text === "") return [];
    if (lengthTag === undefined) return [[tag, text]];
    const bytes = Buffer.from(text).toString("latin1");
    return [
      [lengthTag, String(bytes.length)],
      [tag, bytes],
    ];
  });
}

/** @throws {UserError} if the route needs a key that is not set */
export function logonTerms(route: FixRoute, keys: ExchangeKeys): Omit<InitiatorTerms, "store" | "onMessage"> {
  const { version, targetCompId, tags, numbers, heartbeatSeconds = HEARTBEAT_SECONDS } = route;
  const secrets = new Map(Object.entries({ $KEY: keys.key, $SECRET: keys.secret, $PASSPHRASE: keys.passphrase }));
  const filled = (text: string): string => {
    const value = secrets.has(text) ? secrets.get(text) : text;
    if (value === undefined || value.includes(SOH))
      throw new UserError(`the Logon needs the venue's API_${text.slice(1)}, without control characters`);
    return value;
  };
  const senderCompId = filled(route.senderCompId);
  const logon = Object.entries(tags.logon ?? {}).map(([tag, text]) => [tag, filled(text)]);
  return {
    version,
    senderCompId,
    targetCompId,
    heartbeatSeconds,
    resetsNumbers: numbers === "reset",
    recovery: numbers === "kept" ? "gapFill" : "none",
    header: fieldsByTag(tags.header),
    logonFields: ({ msgSeqNum, sendingTime }) => {
      const header = {
        34: String(msgSeqNum),
        35: SessionType.logon,
        49: senderCompId,
        52: sendingTime,
        56: targetCompId,
      };
      return logon.flatMap(([tag, text]) =>
        fieldsByTag({ [tag]: text === "$SIGNATURE" ? route.sign?.(keys, header) : text }),
      );
    },
  };
}
