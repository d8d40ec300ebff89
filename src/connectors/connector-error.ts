/**
 * `refused`: the request had no effect. `limited`: nor had this one, and it may succeed after `retryAfterMs`. `unknown`: it
 * may have taken effect, which includes the refusal of a duplicate id.
 */
export type RequestOutcome = "refused" | "limited" | "unknown";

interface FailureDetails {
  readonly reason?: string | undefined;
  readonly retryAfterMs?: number;
  readonly isOfKey?: boolean;
  readonly isOverload?: boolean;
}

export class ConnectorError extends Error {
  readonly outcome: RequestOutcome;
  /** A name from the registry of reason codes, if the refusal concerns the order and not the exchange's health. */
  readonly reason: string | undefined;
  readonly retryAfterMs: number;
  /** The exchange does not take the key: it has expired, was revoked, lacks a right, or is bound to another address. */
  readonly isOfKey: boolean;
  /** The request was `limited` because the exchange is overloaded, and not because the account has sent too much. */
  readonly isOverload: boolean;

  constructor(
    outcome: RequestOutcome,
    message: string,
    { reason, retryAfterMs = 0, isOfKey = false, isOverload = false }: FailureDetails = {},
  ) {
    super(message);
    this.outcome = outcome;
    this.reason = reason;
    this.retryAfterMs = retryAfterMs;
    this.isOfKey = isOfKey;
    this.isOverload = isOverload;
  }
}

/** Asked after every wait, right before a request about the account leaves. False once another process has the desk. */
export type MaySend = (() => boolean) | undefined;

export function checkMaySend(maySend: MaySend): void {
  if (maySend?.() === false) throw new ConnectorError("refused", "another process has taken the desk's place");
}
