import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseUnits } from "viem";
import { expect, test } from "vitest";

import type { BridgeResult } from "../../src/lab/bridge/result.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";
import { playAgent, scenarioText, writeAgent } from "./bridge-agents.ts";

const EXAMPLE = join(ROOT, "examples", "bridge", "keep-stocked");
const place = new Workplace();
const usdc = (text: string): bigint => parseUnits(text, 6);
const weth = (text: string): bigint => parseUnits(text, 18);

test("the manual's example rebalances through a failed transfer and a kill, and ends with exactly what it should", async () => {
  const page = readFileSync(join(ROOT, "docs", "reference", "bridge.md"), "utf8");
  for (const ending of [".ts", ".yaml"]) expect(page).toContain(readFileSync(EXAMPLE + ending, "utf8"));

  const { code, stdout, stderr } = await place.run("chain", "bridge", `${EXAMPLE}.yaml`, "--json");
  const { problems, transfers, blocks } = JSON.parse(stdout) as BridgeResult;
  expect({ code, problems }).toEqual({ code: 0, problems: [] });
  expect(transfers.map(({ token, outcome }) => `${token} ${outcome}`)).toEqual([
    "WETH refunded",
    "USDC arrived",
    "WETH arrived",
  ]);
  expect(stderr.match(/is killed|says: .*/g)).toEqual([
    "is killed",
    "says: transfer 2: arrived",
    "says: transfer 1: refunded",
    "says: transfer 3: arrived",
  ]);

  // Two purchases and two sales of 4 WETH, by Uniswap's formula.
  const qty = weth("4");
  let east = usdc("5000000");
  let west = usdc("3870000");
  for (const done of [0n, qty]) {
    east += (east * qty * 1000n) / ((weth("2000") - done - qty) * 997n) + 1n;
    west -= (west * qty * 997n) / ((weth("1500") + done) * 1000n + qty * 997n);
  }
  const paid = east - usdc("5000000");
  const got = usdc("3870000") - west;
  const moved = (paid + got) / 2n;
  const end = blocks[blocks.length - 1];
  expect(end.inTransit).toEqual({ WETH: "0", USDC: "0" });
  expect(end.free.map(({ WETH, USDC }) => [weth(WETH), usdc(USDC)])).toEqual([
    [weth("20"), usdc("50000") - paid + moved - moved / 1000n],
    [weth("19.992"), usdc("50000") + got - moved],
  ]);
});

test("after a throw nothing more is traded, the open transfers end well, and the command names the line", async () => {
  const file = writeAgent(
    place.path,
    `() => ({ onBlock(agent) {
      if (agent.nowNs === 0) for (const token of ["WETH", "USDC"]) agent.transfer({ token, from: "east", amount: token === "WETH" ? 4 : 9000 });
      else { agent.buy("east", { qty: 1 });
        throw new Error("out of ideas"); }
    } })`,
    scenarioText({ duration: "10h", bridge: { fails: [2] } }),
  );
  const { code, stdout } = await place.run("chain", "bridge", file, "--json");
  const { problems, transfers, blocks } = JSON.parse(stdout) as BridgeResult;
  expect(code).toBe(1);
  expect(problems).toEqual([`${file.replace(".yaml", ".ts")}:5: onBlock failed: out of ideas`]);
  expect(transfers.map(({ outcome }) => outcome)).toEqual(["arrived", "refunded"]);
  expect(blocks.length).toBeLessThan(30);
  expect(blocks.at(-1)?.free).toEqual([
    { WETH: "16", USDC: "50000" },
    { WETH: "23.996", USDC: "50000" },
  ]);
});

test("a handler that never ends is stopped, and a timer left open does not keep the command alive", async () => {
  const file = writeAgent(place.path, "() => { setInterval(() => {}, 50); return { onBlock() { for (;;); } }; }");
  const { code, stdout } = await place.run("chain", "bridge", file);
  expect(code).toBe(1);
  expect(stdout).toMatch(/agent\.ts: onBlock failed: it .*5s/);
});

test("limits count what the block has spent, and each refusal reaches the agent and the log", async () => {
  const { log, result } = await playAgent(
    place.path,
    `() => ({ onBlock(agent) {
      const say = (...answers) => agent.log(answers.map(({ refused }) => refused === undefined ? "yes" : "no").join(" "));
      const send = (amount, from = "east") => agent.transfer({ token: "USDC", from, amount });
      if (agent.nowNs === 0) {
        say(agent.buy("east", { qty: 7 }), agent.buy("west", { qty: 7 }), agent.buy("east", { qty: 5000 }));
        say(agent.sell("west", { qty: "15" }), agent.sell("west", { qty: "5.000000000000000001" }), agent.sell("west", { qty: 0 }));
        say(send(999), send(33000), send(30000), send(10001, "west"), send(10000, "west"));
        agent.log(JSON.stringify([agent.free("west"), agent.inTransit, agent.bridgeFree("west"), agent.openTransfers.length]));
      }
      if (agent.nowNs === 60e9) say(agent.sell("east", { qty: 1 }), agent.buy("west", { qty: 9 }), agent.buy("west", { qty: 8 }));
      if (agent.nowNs === 120e9) say(send(1000));
    } })`,
    { duration: "1m" },
  );
  expect(log.filter((line) => /says|may not/.test(line))).toEqual([
    "0 the agent may not buy 7 WETH on west: it costs 18199.27297 USDC, and tradeMax leaves 12332.849023 USDC in this block",
    "0 the agent may not buy 5000 WETH on east: the pool on east gives no quote",
    "0 the agent says: yes no no",
    "0 the agent may not sell 5.000000000000000001 WETH on west: it takes 5.000000000000000001 WETH, and west has 5 WETH free",
    "0 the agent may not sell 0 WETH on west: the quantity is 0",
    "0 the agent says: yes no no",
    "0 the agent may not ask for the transfer of 999 USDC to west: it is worth 999 USDC, and transferMin is 1000 USDC",
    "0 the agent may not ask for the transfer of 33000 USDC to west: it takes 33000 USDC, and east has 32332.849023 USDC free",
    "0 the agent may not ask for the transfer of 10001 USDC to east: it is worth 10001 USDC, and inTransitMax leaves 10000 USDC",
    "0 the agent says: no no yes no yes",
    '0 the agent says: [{"WETH":5,"USDC":40000},{"WETH":0,"USDC":40000},{"WETH":100,"USDC":220030},2]',
    "60 the agent may not sell 1 WETH on east: after the duration, a trade may only bring the WETH back towards its opening amount",
    "60 the agent may not buy 9 WETH on west: after the duration, a trade may only bring the WETH back towards its opening amount",
    "60 the agent says: no no yes",
    "120 the agent may not ask for the transfer of 1000 USDC to west: it is worth 1000 USDC, and inTransitMax leaves 0 USDC",
    "120 the agent says: no",
  ]);
  expect(result.problems).toEqual([]);
  expect(result.blocks.at(-1)?.free.map(({ WETH }) => WETH)).toEqual(["27", "13"]);
});

test("what a reorganisation has undone still counts as spent", async () => {
  const { log, result } = await playAgent(
    place.path,
    `() => ({ onBlock(agent) {
      if (agent.nowNs === 0) {
        agent.buy("east", { qty: 7 });
        agent.sell("east", { qty: 12 });
        agent.transfer({ token: "WETH", from: "east", amount: 5 });
      }
      if (agent.nowNs === 120e9) agent.log(JSON.stringify([agent.free("east"), agent.inTransit.WETH, agent.pendingTrades.map(({ side, qty }) => side + qty)]));
      if (agent.nowNs === 120e9) agent.buy("west", { qty: 7 });
    } })`,
    { duration: "3m", events: [{ at: "2m", reorganise: "east", depth: 1 }] },
  );
  expect(log).toContain('120 the agent says: [{"WETH":3,"USDC":32332.849023},5,["buy7","sell12"]]');
  expect(log).toContainEqual(expect.stringContaining("tradeMax leaves 12332.849023 USDC"));
  expect(result.problems).toEqual([]);
  expect(result.blocks.at(-1)?.free.map(({ WETH }) => WETH)).toEqual(["10", "24.995"]);
});

test("a kill takes the file's variables, the agent hears of each end once, and a dry bridge refunds", async () => {
  const { log, result } = await playAgent(
    place.path,
    `() => { lives++; return {
      onBlock(agent) {
        if (agent.transfers.length === 0) for (const amount of [3, 2.5, 2]) agent.transfer({ token: "WETH", from: "east", amount });
      },
      onTransfer(agent, { id, amount, fee, outcome }) { agent.log([lives, id, amount, fee, outcome].join(" ")); },
    }; }`,
    {
      duration: "15m",
      bridge: { holds: { WETH: 5, USDC: 1 } },
      // The first kill comes when the first end has been stored, and before the handler is called.
      events: ["10m", "14m"].map((at) => ({ at, kill: "agent", for: "1m" })),
    },
  );
  expect(log.filter((line) => /says|killed|too little|the agent has completed/.test(line))).toEqual([
    "60 the bridge does not answer the transfer of 2.5 WETH to west: it has too little there",
    "600 the agent has completed the transfer of 3 WETH to west",
    "600 the agent is killed",
    "660 the agent has completed the transfer of 2 WETH to west",
    "660 the agent says: 1 1 3 0.003 arrived",
    "660 the agent says: 1 3 2 0.002 arrived",
    "840 the agent is killed",
    "1620 the agent says: 1 2 2.5 0.0025 refunded",
  ]);
  expect(result.problems).toEqual([]);
});

test.each([
  [
    'agent.buy("north", { qty: 1 })',
    /agent\.ts:2: onBlock failed: agent.buy: chain: expected east or west, found "north"/,
  ],
  ["return Promise.resolve()", /agent\.ts: onBlock failed: it returned a promise/],
])("a handler with %s fails the run", async (call, message) => {
  const { result } = await playAgent(place.path, `() => ({ onBlock(agent) { ${call}; } })`);
  expect(result.problems).toEqual([expect.stringMatching(message)]);
});

test.each([
  ["() => ({ onBlock() {}, onTransfers() {} })", {}, /no handler onTransfers; did you mean onTransfer\?/],
  ["() => ({})", {}, /expected a handler onBlock/],
  ["async () => ({ onBlock() {} })", {}, /found a promise/],
  ["() => {\n null.x; }", {}, /agent\.ts:3: its setup failed: Cannot read/],
  ["() => {\n let = = 1; }", {}, /agent\.ts:3: it cannot be loaded/],
  ["({ parameters: { size } }) => ({ onBlock() {} })", { parameters: { sise: 1 } }, /never reads this parameter.*size/],
  ["", { file: join(ROOT, "examples/strategies/dip.ts") }, /defineBridgeAgent.*A strategy needs a desk/],
  ["", { file: join(ROOT, "examples/strategies/dip.py") }, /agent.file: expected a file in TypeScript or JavaScript/],
  ["", { file: "absent.ts" }, /agent.file: there is no file/],
  ["", { profitMin: 5 }, /agent.profitMin: only the built-in agent reads it/],
  ["", { file: undefined, parameters: {} }, /agent.parameters: the built-in agent has none/],
])("the agent %j with %j is refused before a chain starts", async (create, agent, message) => {
  const { code, stderr } = await place.run("chain", "bridge", writeAgent(place.path, create, scenarioText({ agent })));
  expect(stderr).toMatch(message);
  expect(code).toBe(2);
});

test("an agent may begin with cash alone, and its file is not taken for a scenario", async () => {
  const agent = { holds: { WETH: 0, USDC: 50_000 } };
  const create = `() => ({ onBlock(agent) { if (agent.nowNs === 0) agent.buy("east", { qty: 1 }); } })`;
  const { result } = await playAgent(place.path, create, { duration: "1m", agent });
  expect(result.problems).toEqual([]);
  expect(result.blocks.at(-1)?.free.map(({ WETH }) => WETH)).toEqual(["1", "0"]);
  expect((await place.run("chain", "bridge", place.write("own.ts", ""))).stderr).toContain("expected a scenario");
});
