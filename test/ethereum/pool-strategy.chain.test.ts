// The README's strategy, unchanged, at Uniswap's V2 pool on anvil.
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { requestDesk } from "../../src/live/control/control-socket.ts";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { loadFreshAgent } from "../../src/loading/inputs/agent-modules.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";
import { AnvilStage } from "../positions/pools/anvil-stage.ts";

const DIP = join(ROOT, "examples/strategies/dip.ts");
const BLOCKS_MAX = 120;
const place = new Workplace();

async function prepare(): Promise<AnvilStage> {
  const stage = await AnvilStage.prepare({ agents: 1 });
  const { rig } = stage.bench;
  rig.scenario = rig.scenario.replace("count: 1", "capital: 10000").replace("USDC: 1 ", "USDC: 10000 ");
  return stage;
}

/** Lets the price fall until the strategy buys, and rise until it has sold. */
async function dipAndRecover(block: (move: number) => Promise<void>, held: () => Promise<number>): Promise<void> {
  for (let count = 0; count < BLOCKS_MAX && (await held()) === 0; count++) await block(-0.2);
  // A quarter of its capital.
  expect(await held()).toBeCloseTo(1, 0);
  for (let count = 0; count < BLOCKS_MAX && (await held()) > 0; count++) await block(0.5);
  expect(await held()).toBe(0);
}

test("it enters and leaves live", async () => {
  const stage = await prepare();
  stage.bench.rig.agent = await loadFreshAgent(DIP);
  await stage.start();
  await dipAndRecover(
    (move) => stage.block(move),
    async () => (await stage.look()).held,
  );
});

test("it enters and leaves on paper, and its session replays", async () => {
  const stage = await prepare();
  const file = place.write("pool.yaml", stage.bench.rig.scenario.replace("agent.ts", DIP));
  const paper = place.start("paper", file, "--desk", "desk");
  await paper.waitForLog("epoch 1");
  const held = async (): Promise<number> => {
    // `tradeswarm status` would give a busy machine only a second.
    const answer = await requestDesk(new DeskFolder(place.file("desk")), { ask: "status" }, { patienceMs: 9_000 });
    if (typeof answer === "string" || "problem" in answer) throw new Error(`no status: ${JSON.stringify(answer)}`);
    return answer.status.positions[0].lots / 1e4;
  };
  // A desk logs its epoch a moment before it opens its socket.
  await eventually(held);
  await dipAndRecover((move) => sleep(1_000).then(() => stage.block(move)), held);
  paper.child.kill("SIGINT");
  expect((await paper.ended).code).toBe(130);
  expect((await stage.look()).held).toBe(0);
  await place.json("replay", "runs/latest/desks/alpha");
});
