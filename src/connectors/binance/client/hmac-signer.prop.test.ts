import { createHmac } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { hmacSigner } from "./hmac-signer.ts";

const text = (maxLength: number) => fc.string({ unit: "binary", maxLength, size: "max" });

test("it signs as node:crypto does, with keys and payloads of any length, one after the other", async () => {
  const secret = fc.oneof(text(40), fc.string({ minLength: 63, maxLength: 65 }));
  await fc.assert(
    fc.property(secret, fc.array(text(1_500), { minLength: 2, maxLength: 3 }), (key, payloads) => {
      const expected = payloads.map((payload) => createHmac("sha256", key).update(payload).digest("hex"));
      expect(payloads.map(hmacSigner(key))).toEqual(expected);
    }),
    { numRuns: 50 },
  );
});
