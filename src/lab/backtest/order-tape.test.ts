import { expect, test } from "vitest";
import { requestOf } from "../../agents/order-request.ts";
import { RollingHash } from "../../core/hash.ts";
import { OrderTape } from "./order-tape.ts";

test("an order hashes as its JSON text, whatever the length and the letters of its tag", () => {
  for (let length = 0; length < 1_200; length += 7) {
    const tag = "aü€😀".repeat(length).slice(0, length);
    const request = requestOf("agent", { side: "buy", orderType: "market", qtyLots: 1, tag }, 1);
    const command = { kind: "submit", request } as const;
    const tape = new OrderTape();
    tape.onCommand(1_000, command);
    const expected = new RollingHash();
    expected.longText(JSON.stringify([1_000, command]));
    expect(tape.digest).toBe(expected.digest());
  }
});
