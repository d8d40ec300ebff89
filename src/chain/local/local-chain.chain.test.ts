import { afterAll, expect, test } from "vitest";

import { LocalChain } from "./local-chain.ts";

const chain = await LocalChain.start({ chainId: 777 });
afterAll(chain.stop);

test("a deployed contract is gone after a reorganisation", async () => {
  await chain.mine(2);
  // Returns one zero byte as the contract's code.
  const address = await chain.deploy({ abi: [], bytecode: "0x60015ff3" });
  expect(await chain.client.getCode({ address })).toBe("0x00");
  await chain.reorganise(1);
  expect(await chain.client.getCode({ address })).toBeUndefined();
});

test("a transaction that reverts throws", async () => {
  await expect(chain.execute({ data: "0x5f5ffd" })).rejects.toThrow(/revert/);
});

test("a port in use is named", async () => {
  const port = Number(new URL(chain.url).port);
  await expect(LocalChain.start({ port })).rejects.toThrow(new RegExp(`port ${port}: .*in use`));
});
