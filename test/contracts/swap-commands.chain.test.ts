import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeEach, expect, test, vi } from "vitest";

import { devAccount } from "../../src/chain/local/dev-accounts.ts";
import { startDevChain } from "../../src/chain/local/dev-chain.ts";
import { LOCAL_CONFIRMATIONS } from "../../src/chain/wallet/create.ts";
import { type Started, Workplace } from "../e2e/command-line.ts";

const place = new Workplace();
const usePlace = (): void => void vi.stubEnv("TRADESWARM_KEY_FILE", place.file("keys.json"));
usePlace();
beforeEach(usePlace);
const chains = await Promise.all([
  startDevChain({ port: 0, chainId: 31_337, fund: [], wallet: ["alice-a", "bob-a", "solver"] }),
  startDevChain({ port: 0, chainId: 31_338, fund: [], wallet: ["alice-b", "bob-b"] }),
]);
// Blocks come only with transactions, enough of them for finality, so a slow machine does not fall behind.
const mining = new AbortController();
const miners = chains.map(async ({ node }) => {
  for (let owed = 0; !mining.signal.aborted; await sleep(50)) {
    if (owed <= 0 && (await node.control.getTxpoolStatus()).pending === 0) continue;
    await node.mine();
    owed = (await node.client.getBlockTransactionCount()) > 0 ? LOCAL_CONFIRMATIONS : owed - 1;
  }
});
afterAll(async () => {
  mining.abort();
  await Promise.all(miners);
  for (const { node } of chains) await node.stop();
});

const run = (line: string) => place.run(...line.split(" "));
const json = (line: string) => place.json(...line.split(" "));
const start = (line: string): Started => place.start(...line.split(" "));
const OFFER = `--from alice-a --to alice-b --pay 0.5 WBTC --get 50000 USDC --with ${devAccount(3).address}`;

/** Makes an offer, and is killed once it has sent its lock. @returns the swap's id */
async function offerAndDie(file: string): Promise<string> {
  const offer = start(`swap offer ${file} ${OFFER}`);
  await offer.waitForLog("the lock has been sent");
  offer.child.kill("SIGKILL");
  return /swap resume (\S+)/.exec((await offer.ended).stderr)![1];
}

test("ether is wrapped and unwrapped", async () => {
  expect((await run("wallet wrap alice-a 1.5")).stdout).toContain("+1.5 WETH");
  expect((await run("wallet unwrap alice-a 400.5")).stdout).toContain("-400.5 WETH");
});

test("wallets deposit and sign, and the solver settles their orders", async () => {
  await json("wallet settlement deposit bob-a 2 WETH");
  await json("wallet settlement deposit alice-a 1250 USDC");
  place.write("ask.json", (await run("wallet settlement sign bob-a --sell 2 WETH --buy 5000 USDC")).stdout);
  place.write("bid.json", (await run("wallet settlement sign alice-a --sell 1250 USDC --buy 0.49 WETH")).stdout);
  expect((await run("wallet settlement sign bob-a --sell 397 WETH --buy 1 USDC")).stderr).toContain(
    "401 WETH in 24 hours",
  );
  place.write("edited.json", readFileSync(place.file("ask.json"), "utf8").replace('"5000000000"', '"1"'));
  expect((await run("wallet settlement match solver edited.json bid.json")).stderr).toContain("has not signed");
  await json("wallet settlement match solver ask.json bid.json");
  expect(await json("wallet settlement show alice-a ask.json bid.json")).toMatchObject({
    deposits: { WETH: "0.5", USDC: "0" },
    orders: [{ status: "open", open: "1.5 WETH" }, { status: "filled" }],
  });
  await json("wallet settlement cancel bob-a ask.json");
  expect((await run("wallet settlement match solver ask.json bid.json")).stderr).toContain(
    "ask.json: the order is closed",
  );
  expect((await run("wallet settlement withdraw bob-a 1250 USDC")).stdout).toContain("+1250 USDC");
});

test("a swap is offered, checked, accepted, and resumed after a kill", async () => {
  const id = await offerAndDie("offer.json");
  expect((await run(`swap offer offer.json ${OFFER}`)).stderr).toContain("swap resume");
  const accept = "swap accept offer.json --from bob-b --to bob-a --pay 50000 USDC --get";
  expect((await run(`${accept} 0.6 WBTC`)).stderr).toContain("expected 0.6 WBTC, found 0.5 WBTC");
  const bob = start(`${accept} 0.5 WBTC`);
  expect(await json(`swap resume ${id}`)).toEqual({ id, outcome: "swapped" });
  expect((await bob.ended).code).toBe(0);
  expect(await json("wallet show alice-b")).toMatchObject({ balances: { USDC: "1050000" }, reserved: [] });
  expect(await json(`swap show ${id}`)).toMatchObject({ locks: [{ status: "claimed" }, { status: "claimed" }] });
  expect((await run(`swap refund ${id}`)).stderr).toContain("nothing to refund");
});

test("an offer that nobody takes is refunded", async () => {
  const id = await offerAndDie("ignored.json");
  const [{ node }] = chains;
  await expect.poll(async () => (await node.control.getTxpoolStatus()).pending).toBe(0);
  await node.control.increaseTime({ seconds: 7 * 3600 });
  await node.send({ to: node.deployer.address });
  expect(await json(`swap refund ${id}`)).toEqual({ id, outcome: "kept" });
  expect(await json(`swap show ${id}`)).toMatchObject({ locks: [{ status: "refunded" }, { status: "absent" }] });
  expect(await json("swap list")).toContainEqual(expect.objectContaining({ id, outcome: "kept" }));
});
