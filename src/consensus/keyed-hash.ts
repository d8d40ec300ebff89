import { blake2s } from "@noble/hashes/blake2.js";

import { bytesOf, wordsOf } from "./digest.ts";
import type { Keyring, KeyringOptions, Signature, Signer } from "./signature.ts";
import { sameSignature, SIGNATURE_WORDS } from "./signature.ts";
import { signerSecret } from "./signer-secret.ts";
import { VerifiedSignatures } from "./verified-signatures.ts";

/**
 * Signatures by BLAKE2s with a secret key (RFC 7693), hundreds of times faster than Ed25519. The verifier holds all
 * secrets, as a notary does; nothing else does, so within a run signatures cannot be forged.
 */
export function keyedHashKeyring(options: KeyringOptions): Keyring {
  const secrets = Array.from({ length: options.signers }, (_, signer) => signerSecret(options, signer));
  const verified = new VerifiedSignatures();
  return {
    signers: secrets.map((secret, signer): Signer => ({
      sign(statement) {
        const signature = keyedHash(secret, statement);
        verified.add(signer, statement, signature);
        return signature;
      },
    })),
    verifier: {
      verify(signer, statement, signature) {
        const secret = secrets.at(signer);
        if (signer < 0 || secret === undefined) return false;
        if (verified.has(signer, statement, signature)) return true;
        if (!sameSignature(keyedHash(secret, statement), signature)) return false;
        verified.add(signer, statement, signature);
        return true;
      },
    },
  };
}

function keyedHash(secret: Uint8Array, statement: Int32Array): Signature {
  const signature = new Int32Array(SIGNATURE_WORDS);
  signature.set(wordsOf(blake2s(bytesOf(statement), { key: secret })));
  return signature;
}
