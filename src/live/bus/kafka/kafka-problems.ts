import { findErrorBy } from "@platformatic/kafka";
import { messageOf } from "../../../agents/guard/isolation.ts";
import { SILENT } from "../broker-silence.ts";

export const CLOSED = "the connection was closed";

/** A failure in words for the log, with the next step in brackets. */
export class KafkaProblem extends Error {}

/** Whether the broker has answered with this error of Kafka's protocol, such as TOPIC_ALREADY_EXISTS. */
export function isRefusal(error: unknown, id: string): boolean {
  return error instanceof Error && findErrorBy(error, "apiId", id) !== null;
}

/** Whether the topic or its leader is not where it was thought to be, as in the moments after it was created. */
export function isMoving(error: unknown): boolean {
  return error instanceof Error && findErrorBy(error, "hasStaleMetadata", true) !== null;
}

/** The innermost cause, in the broker's own words if it has any. The client wraps each in several general ones. */
export function causeOf(error: unknown): string {
  if (error instanceof KafkaProblem) return error.message;
  if (error instanceof AggregateError && error.errors.length > 0) return causeOf(error.errors[0]);
  if (!(error instanceof Error)) return messageOf(error);
  if (error.cause !== undefined) return causeOf(error.cause);
  if ("serverErrorMessage" in error && typeof error.serverErrorMessage === "string" && error.serverErrorMessage !== "")
    return error.serverErrorMessage;
  const code = "code" in error ? error.code : undefined;
  if (code === "ECONNREFUSED") return "connection refused";
  if (code === "ECONNRESET" || code === "EPIPE" || error.message.startsWith("Connection closed")) return CLOSED;
  return messageOf(error);
}

/** Why a broker could not be reached and asked, and what to do about it. */
export function connectionProblem(error: unknown): string {
  if (isRefusal(error, "SASL_AUTHENTICATION_FAILED"))
    return "it refused the login (check the user, the password and ?sasl=)";
  if (isRefusal(error, "ILLEGAL_SASL_STATE")) return "it takes no login at this port (leave the login out)";
  if (isRefusal(error, "UNSUPPORTED_SASL_MECHANISM"))
    return "it does not offer this kind of login (choose another with ?sasl=plain, scram-sha-256 or scram-sha-512)";
  const cause = causeOf(error);
  // A port with TLS may or may not send an alert before it closes, and the log should not change from try to try.
  if (cause === CLOSED || cause === "Broker requires TLS.")
    return `${CLOSED} (check that Kafka is running, and whether this port takes TLS and a login)`;
  if (cause.includes("altnames")) return `${cause} (use a name that the certificate has)`;
  if (/self-signed|unable to (?:verify|get)/.test(cause))
    return `${cause.split(";")[0]} (name its authority in NODE_EXTRA_CA_CERTS)`;
  if (cause === SILENT || /refused|ENOTFOUND|EAI_AGAIN|UNREACH/.test(cause))
    return `${cause} (check that Kafka is running at this address)`;
  return cause;
}
