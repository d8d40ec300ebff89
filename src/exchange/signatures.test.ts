import { expect, test } from "vitest";
import { hmacVerifier } from "./signatures.ts";

test("accepts Binance's published HMAC example in either case, and nothing else", () => {
  const verifier = hmacVerifier("NhqPtmdSJYdKjVHjA7PZj4Mge3R5YNiP1e3UZjInClVN65XAbvqqM6A7H5fATj0j");
  const payload =
    "symbol=LTCBTC&side=BUY&type=LIMIT&timeInForce=GTC&quantity=1&price=0.1&recvWindow=5000&timestamp=1499827319559";
  const right = "c8db56825ae71d6d79447849e617115f4a920fa2acdcab2b053c4b2838bd6b71";
  const tried = [right, right.toUpperCase(), right.replace("c", "d"), `${right}0`, "ü".repeat(64)];
  expect(tried.map((signature) => verifier.accepts({ payload, signature }))).toEqual([true, true, false, false, false]);
});
