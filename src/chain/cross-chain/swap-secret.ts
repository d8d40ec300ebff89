import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Hex, isHash, sha256, toHex } from "viem";

import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { renameDurably } from "../../store/durable-name.ts";
import { writeAtomically } from "../../store/write-atomically.ts";
import type { SwapRole } from "./swap-rules.ts";

/** Draws the secret for one swap, and stores it durably in `folder`. @returns its hashlock */
export function createSwapSecret(folder: string): Hex {
  const secret = toHex(randomBytes(32));
  const path = join(folder, sha256(secret));
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(`${path}.new`, secret, { mode: 0o600 });
  renameDurably(`${path}.new`, `${path}.secret`);
  return sha256(secret);
}

/** A party's knowledge of a swap's secret. The extension of its file says whether it is out. */
export class SwapSecret {
  readonly #hashlock: Hex;
  readonly #paths: { readonly hidden: string; readonly out: string } | undefined;
  #learnt: Hex | undefined;

  constructor(hashlock: Hex, folder: string | undefined, role: SwapRole) {
    this.#hashlock = hashlock;
    if (folder === undefined) return;
    const path = join(folder, hashlock);
    this.#paths = { hidden: `${path}.secret`, out: `${path}.${role === "initiator" ? "revealed" : "seen"}` };
  }

  get isOut(): boolean {
    return this.#learnt !== undefined || (this.#paths !== undefined && existsSync(this.#paths.out));
  }

  /** Keeps a secret that a chain has shown. */
  learn(secret: Hex): void {
    if (this.isOut || sha256(secret) !== this.#hashlock.toLowerCase()) return;
    this.#learnt = secret;
    if (this.#paths === undefined) return;
    mkdirSync(dirname(this.#paths.out), { recursive: true, mode: 0o700 });
    writeAtomically(this.#paths.out, secret, { mode: 0o600, isDurable: true });
  }

  /** The disk must know that the secret is out before any endpoint does. */
  reveal(): Hex {
    if (!this.isOut && this.#paths !== undefined) renameDurably(this.#paths.hidden, this.#paths.out);
    return this.read();
  }

  /** @throws {UserError} if its file is missing or damaged */
  read(): Hex {
    if (this.#learnt !== undefined) return this.#learnt;
    const path = this.#paths?.[this.isOut ? "out" : "hidden"] ?? this.#hashlock;
    const secret = existsSync(path) ? boundedFile(path, BytesMax.note).toString() : "";
    if (isHash(secret) && sha256(secret) === this.#hashlock.toLowerCase()) return secret;
    throw new UserError(`${path}: expected the swap's secret, found ${secret === "" ? "nothing" : "something else"}`);
  }
}
