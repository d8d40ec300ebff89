import type { Keyring, KeyringOptions, Signature } from "../../src/consensus/signature.ts";
import { SIGNATURE_WORDS } from "../../src/consensus/signature.ts";

const WORDS = 2;

/**
 * Cheap, insecure signatures: a sum of the signer's secret and the statement. They could be forged, but no liar in the
 * soak tries.
 */
export function quickKeyring({ seed, group, signers }: KeyringOptions): Keyring {
  const secrets = Array.from({ length: signers }, (_, signer) => secretOf(seed, group, signer));
  const sums = new Int32Array(WORDS);
  const sumUp = (signer: number, statement: Int32Array): void => {
    let a = secrets[signer];
    let b = ~a;
    for (let i = 0; i < statement.length; i++) {
      a = Math.imul(a ^ statement[i], 0x9e3779b1);
      b = (Math.imul(b, 31) + (a ^ (a >>> 15))) | 0;
    }
    sums[0] = a ^ (a >>> 16);
    sums[1] = b ^ (b >>> 16);
  };
  return {
    signers: secrets.map((_, signer) => ({
      sign(statement): Signature {
        sumUp(signer, statement);
        const signature = new Int32Array(SIGNATURE_WORDS);
        for (let i = 0; i < WORDS; i++) signature[i] = sums[i];
        return signature;
      },
    })),
    verifier: {
      verify(signer, statement, signature) {
        if (!(signer >= 0 && signer < signers)) return false;
        sumUp(signer, statement);
        for (let i = 0; i < SIGNATURE_WORDS; i++) if (signature[i] !== (i < WORDS ? sums[i] : 0)) return false;
        return true;
      },
    },
  };
}

/** Differs for every signer of every group. */
function secretOf(seed: number, group: string, signer: number): number {
  let secret = Math.imul(seed + 1, 0x85ebca77) ^ Math.imul(signer + 1, 0xc2b2ae3d);
  for (let i = 0; i < group.length; i++) secret = Math.imul(secret ^ group.charCodeAt(i), 0x27d4eb2f);
  return secret ^ (secret >>> 15);
}
