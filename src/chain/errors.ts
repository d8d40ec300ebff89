import { ExitCode, UserError } from "../core/errors.ts";

/** A failure of a chain, an endpoint or a signer. Its message is free of secrets. */
export class ChainError extends UserError {
  override readonly name: string = "ChainError";

  constructor(message: string) {
    super(message, { exitCode: ExitCode.failed });
  }
}

/** A transaction failed its simulation or the signer's policy. Nothing was sent. */
export class TransactionRefused extends ChainError {
  override readonly name = "TransactionRefused";
}
