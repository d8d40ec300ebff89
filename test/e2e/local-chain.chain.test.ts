import { join } from "node:path";
import { createPublicClient, erc20Abi, http } from "viem";
import { expect, test } from "vitest";
import type { DevChain } from "../../src/chain/local/dev-chain.ts";
import type { Summary } from "../../src/results/summary/summary.ts";
import { ROOT, Workplace } from "./command-line.ts";

const place = new Workplace();

test("cex-dex trades everywhere, replays, and has the same hash when a fork mines it again", async () => {
  const {
    chains = [],
    instruments,
    tape,
  } = (await place.json("run", join(ROOT, "scenarios/ethereum/cex-dex.yaml"))) as unknown as Summary;
  expect(instruments.filter(({ trades }) => trades > 20)).toHaveLength(3);
  expect(chains[0].reverted).toBeGreaterThan(0);
  expect(chains[0].sandwiched.length).toBeGreaterThan(10);
  expect(await place.json("replay", "runs/latest")).toMatchObject({ proof: "equal", tape });
  await place.json("replay", "runs/latest", "--until", "10m", "--fork", "--set", "searcher.slackShare=0.8");
  expect(await place.json("replay", "runs/latest")).toMatchObject({ proof: "equal", tape });
});

test("chain up funds an account, mines, and takes its node down on Ctrl-C", async () => {
  const holder = `0x${"12".repeat(20)}` as const;
  const up = place.start("chain", "up", "--port", "0", "--json", "--fund", holder);
  const line = await new Promise((resolve) => up.child.stdout?.once("data", resolve));
  const { url, tokens, settlement } = JSON.parse(String(line)) as DevChain;
  const client = createPublicClient({ transport: http(url, { retryCount: 0 }), cacheTime: 0 });
  expect(await client.getCode({ address: settlement })).toBeDefined();
  expect(
    await client.readContract({
      address: tokens.USDC.address,
      abi: erc20Abi,
      functionName: "balanceOf",
      args: [holder],
    }),
  ).toBe(10n ** 12n);
  const first = await client.getBlockNumber();
  await expect.poll(() => client.getBlockNumber()).toBeGreaterThan(first);
  up.child.kill("SIGINT");
  expect((await up.ended).code).toBe(130);
  await expect(client.getBlockNumber()).rejects.toThrow("request failed");
});
