import type { KeyObject } from "node:crypto";
import { createPublicKey, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { UserError } from "../core/errors.ts";
import { mismatches } from "../core/expectation.ts";
import { boundedFile, BytesMax } from "../store/bounded-read.ts";
import { writeAtomically } from "../store/write-atomically.ts";
import { parseJson } from "../venues/broker/params.ts";
import type { Verifier } from "./signatures.ts";
import { hmacVerifier, isSame, publicKeyVerifier } from "./signatures.ts";

export const KEYS_FILE = "keys.json";
export const PERMISSIONS = ["read", "trade", "withdraw"] as const;
const KEYS_MAX = 1_000;

export const keyRequest = z.object({
  account: z
    .string()
    .regex(/^[\w.-]{1,64}$/, { error: "expected 1 to 64 letters, digits, dots, hyphens or underscores" }),
  /** RSA or Ed25519, as PEM. Without it the key gets an HMAC secret. */
  publicKey: z.string().max(4_096).optional(),
  permission: z.enum(PERMISSIONS).default("trade"),
  /** All that a new account holds, in place of the scenario's balances. */
  holds: z
    .record(
      z.string(),
      z.string().regex(/^\d{1,12}(\.\d{1,8})?$/, { error: "expected an amount with at most 8 decimals" }),
    )
    .optional(),
});
const storedKeys = z.array(
  keyRequest.extend({
    apiKey: z.string(),
    secret: z
      .string()
      .regex(/^\w{1,64}$/)
      .optional(),
    createTime: z.number(),
  }),
);

export type KeyRequest = z.input<typeof keyRequest>;
export type Credentials = z.output<typeof storedKeys>[number];
export type ApiKey = Credentials & { readonly verifier: Verifier };

/** A session's API keys, in a file that only its owner can read. They never enter the journal. */
export class ApiKeys {
  readonly all: Credentials[] = [];
  readonly #byId = new Map<string, ApiKey>();
  readonly #path: string;

  constructor(folder: string) {
    this.#path = join(folder, KEYS_FILE);
    if (!existsSync(this.#path)) return;
    const stored = storedKeys.safeParse(parseJson(boundedFile(this.#path, BytesMax.state).toString()));
    if (!stored.success)
      throw new UserError(`${this.#path} is damaged: expected a JSON list of keys. Write [] into it to get new keys`);
    for (const key of stored.data) this.#add(key);
  }

  find(apiKey: string | undefined): ApiKey | undefined {
    return this.#byId.get(apiKey ?? "");
  }

  findBySecret(sent: string): ApiKey | undefined {
    return [...this.#byId.values()].find(({ secret }) => secret !== undefined && isSame(sent, secret));
  }

  /** The same request always gets the same key. */
  issue(request: KeyRequest): Credentials {
    const { account, publicKey, permission, holds } = checkKeyRequest(request);
    const known = this.all.find(
      (key) => key.account === account && key.publicKey === publicKey && key.permission === permission,
    );
    if (known !== undefined) return known;
    if (this.all.length >= KEYS_MAX) throw new UserError(`an exchange has at most ${KEYS_MAX} keys`);
    const key = {
      account,
      apiKey: newToken(),
      secret: publicKey === undefined ? newToken() : undefined,
      publicKey,
      permission,
      holds,
      createTime: Date.now(),
    };
    writeAtomically(this.#path, JSON.stringify([...this.all, key], undefined, 2), { mode: 0o600, isDurable: true });
    this.#add(key);
    return key;
  }

  /** Also takes a key that the caller has chosen, until the exchange stops. */
  accept(account: string, { key: apiKey, secret }: Readonly<Record<"key" | "secret", string>>): void {
    this.#byId.set(apiKey, {
      account,
      permission: "trade",
      apiKey,
      secret,
      createTime: Date.now(),
      verifier: hmacVerifier(secret),
    });
  }

  #add(key: Credentials): void {
    const verifier =
      key.secret === undefined ? publicKeyVerifier(readPublicKey(key.publicKey ?? "")) : hmacVerifier(key.secret);
    this.all.push(key);
    this.#byId.set(key.apiKey, { ...key, verifier });
  }
}

/** @throws {UserError} */
export function checkKeyRequest(request: unknown): z.output<typeof keyRequest> {
  const { data } = keyRequest.safeParse(request);
  if (data === undefined) throw new UserError(mismatches(keyRequest, request, "the account"));
  if (data.publicKey !== undefined) readPublicKey(data.publicKey);
  return data;
}

export function newToken(): string {
  return randomBytes(32).toString("hex");
}

function readPublicKey(pem: string): KeyObject {
  let found: string | undefined = "a private key";
  try {
    const key = createPublicKey(pem);
    if (!pem.includes("PRIVATE KEY")) found = key.asymmetricKeyType;
    if (found === "rsa" || found === "ed25519") return key;
  } catch {
    found = "something else";
  }
  throw new UserError(`expected an RSA or Ed25519 public key in PEM format, found ${found}`);
}
