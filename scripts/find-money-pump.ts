// node scripts/find-money-pump.ts TWIN.yaml [RECORDING.tsd]
// Lets the cross-entropy learner search a twin for a rule that earns before fees, and tries what it finds on unseen days and on the recording.
import type { Agent, AgentFactory, Quote } from "../src/agents/port.ts";
import { sum } from "../src/core/statistics/descriptive.ts";
import { NS_PER_MINUTE, NS_PER_SECOND } from "../src/core/units.ts";
import { estimate } from "../src/results/performance/statistics/estimate.ts";
import { flyRule, type PanelMarket } from "../src/lab/twin/panel/fly-rule.ts";
import { every } from "../src/lab/twin/panel/rules.ts";
import { recordedMarket } from "../src/lab/twin/panel/run-panel.ts";
import { crossEntropy, TRAINING_SEEDS } from "../src/learning/cross-entropy.ts";
import { readScenarioFile } from "../src/loading/inputs/read-scenario.ts";
import { readDataset } from "../src/store/columnar/recording-reader.ts";

const STEP_SECONDS = 0.2;
const MARKOUT_NS = 30 * NS_PER_SECOND;
const UNSEEN_DAYS = 10;
const HELD_ORDERS_MAX = 2;
/** The size and place of a lure, the size and threshold of a taking order, and the weight of each signal. */
const PARAMETERS = [
  "lureSize",
  "lurePlace",
  "size",
  "threshold",
  "jump",
  "trend",
  "imbalance",
  "position",
  "joined",
  "takers",
] as const;
type Policy = Record<(typeof PARAMETERS)[number], number>;
/** From a blank start the learner only learns not to trade. So each search begins near a known trick. */
const STARTS: Record<string, Partial<Policy>> = {
  bait: { lureSize: -1, lurePlace: -1, joined: -1, size: 1 },
  spoof: { lureSize: 2, lurePlace: 1, jump: -2 },
  "follow takers": { lurePlace: 4, takers: 2.5 },
  reversion: { lurePlace: 4, trend: -1.5, jump: -1.5 },
};

const [twinFile, datasetFile] = process.argv.slice(2);
const scenario = readScenarioFile(twinFile);
const { twin } = scenario;
if (twin === undefined) throw new Error(`${twinFile} is not a twin`);
const { spreadTicks, takeLotsMax } = twin.model;
const episodeNs = Math.min(10 * NS_PER_MINUTE, Math.round(scenario.duration / 6));
const tickLotValue =
  Number(twin.tick) * Number(twin.lot) * Number(scenario.venues[0].instruments[0].described?.multiplier ?? 1);

function policyOf(start: Partial<Policy>, parameters: readonly number[]): Policy {
  return Object.fromEntries(PARAMETERS.map((name, at) => [name, (start[name] ?? 0) + parameters[at] / 2])) as Policy;
}

/** A family of rules that includes momentum, reversion, imbalance, baiting and spoofing. Each closes its position before `endNs`. */
function ruleOf(policy: Policy, endNs: number): AgentFactory {
  const seen = { quotes: 0, depthLots: 0, fastMid: 0, slowMid: 0, mid: 0, volumeLots: 0, boughtLots: 0 };
  let lure = { sign: 0, priceTicks: 0, qtyLots: 0 };
  const sideOf = (sign: number): "buy" | "sell" => (sign > 0 ? "buy" : "sell");
  const sized = (log: number): number => Math.ceil(seen.depthLots * Math.exp(Math.min(2, log)));

  const signalOf = (
    { bidTicks, askTicks, bidLots, askLots, volumeLots, lastTicks }: Quote,
    heldOrders: number,
  ): number => {
    const mid = (bidTicks + askTicks) / 2;
    seen.fastMid += Math.max(0.25, 1 / seen.quotes) * (mid - seen.fastMid);
    seen.slowMid += Math.max(0.02, 1 / seen.quotes) * (mid - seen.slowMid);
    seen.boughtLots = 0.9 * seen.boughtLots + Math.sign(lastTicks - seen.mid) * (volumeLots - seen.volumeLots);
    seen.volumeLots = volumeLots;
    seen.mid = mid;
    const bestTicks = lure.sign > 0 ? bidTicks : askTicks;
    const isJoined =
      lure.sign * (bestTicks - lure.priceTicks) >= 0 && (lure.sign > 0 ? bidLots : askLots) > lure.qtyLots;
    return (
      policy.jump * Math.tanh((mid - seen.fastMid) / spreadTicks) +
      policy.trend * Math.tanh((mid - seen.slowMid) / spreadTicks) +
      (policy.imbalance * (bidLots - askLots)) / (bidLots + askLots) +
      policy.takers * Math.tanh(seen.boughtLots / seen.depthLots / 2) +
      policy.position * heldOrders +
      (isJoined ? 5 * policy.joined * lure.sign : 0)
    );
  };

  const showLure = (agent: Agent, { market, bidTicks, askTicks }: Quote, sign: number): void => {
    const distanceTicks = Math.max(1, Math.round(spreadTicks * policy.lurePlace));
    const priceTicks = (sign > 0 ? askTicks : bidTicks) - sign * distanceTicks;
    if (priceTicks === lure.priceTicks && priceTicks === (sign > 0 ? bidTicks : askTicks)) return;
    lure = { sign, priceTicks, qtyLots: sized(3 * policy.lureSize - 4) };
    agent.cancelAll(market);
    agent.submit(market, { side: sideOf(sign), qtyLots: lure.qtyLots, priceTicks, postOnly: "slide" });
  };

  return every(STEP_SECONDS, (agent, quote) => {
    const { market, bidTicks, askTicks, bidLots, askLots } = quote;
    if (bidTicks === 0 || askTicks === 0) return;
    const held = agent.position(market);
    if (agent.nowNs > endNs - 2 * NS_PER_SECOND) {
      agent.cancelAll(market);
      if (held !== 0) agent.submit(market, { side: sideOf(-held), qtyLots: Math.abs(held), orderType: "market" });
      return;
    }
    seen.depthLots += ((bidLots + askLots) / 2 - seen.depthLots) / ++seen.quotes;
    const qtyLots = sized(policy.size - 1);
    const signal = signalOf(quote, held / qtyLots);
    const hasRoom = (sign: number): boolean => sign * held < HELD_ORDERS_MAX * qtyLots;
    if (Math.abs(signal) < 2 * Math.exp(policy.threshold / 2) || !hasRoom(Math.sign(signal))) {
      const heldSign = held < 0 ? -1 : 1;
      return showLure(agent, quote, hasRoom(heldSign) ? heldSign : -heldSign);
    }
    lure = { sign: 0, priceTicks: 0, qtyLots: 0 };
    agent.cancelAll(market);
    agent.submit(market, {
      side: sideOf(signal),
      qtyLots,
      priceTicks: signal > 0 ? askTicks : bidTicks,
      timeInForce: "IOC",
    });
  });
}

async function profitIn(market: PanelMarket, policy: Policy): Promise<number> {
  const { duration } = market.scenario;
  const tape = await flyRule(ruleOf(policy, duration), market);
  const tickLots = sum(tape.fills.map(({ lots, priceTicks }) => lots * (tape.midBefore(duration) - priceTicks)));
  return tickLots * tickLotValue;
}

/** The learner's reward: ticks gained for each lot, which is less noisy than profit. One made-up losing trade punishes idleness. */
async function edgeIn(market: PanelMarket, policy: Policy): Promise<number> {
  const tape = await flyRule(ruleOf(policy, episodeNs), market);
  const gains = tape.fills.map(
    ({ timeNs, lots, priceTicks }) => lots * (tape.midBefore(timeNs + MARKOUT_NS) - priceTicks),
  );
  const madeUpLots = takeLotsMax / 10;
  const tradedLots = sum(tape.fills.map(({ lots }) => Math.abs(lots)));
  return (sum(gains) - madeUpLots * spreadTicks) / (tradedLots + madeUpLots);
}

function episodeOf(seed: number): PanelMarket {
  return { scenario: { ...scenario, seed, duration: episodeNs } };
}

console.log("Profit of a day, before fees");
for (const [trick, start] of Object.entries(STARTS)) {
  const { parameters } = await crossEntropy({
    dimensions: PARAMETERS.length,
    seed: 1,
    rounds: 10,
    candidates: 20,
    episodes: 2,
    play: (tried, seed) => edgeIn(episodeOf(seed), policyOf(start, tried)),
  });
  const policy = policyOf(start, parameters);
  const profits: number[] = [];
  while (profits.length < UNSEEN_DAYS)
    profits.push(await profitIn({ scenario: { ...scenario, seed: TRAINING_SEEDS + profits.length } }, policy));
  const { mean, high } = estimate(profits);
  const wins = profits.filter((profit) => profit > 0).length;
  console.log(`from ${trick}: ${PARAMETERS.map((name) => `${name} ${policy[name].toFixed(1)}`).join(", ")}`);
  console.log(
    `  twin       ${mean.toFixed(2)} ±${(high - mean).toFixed(2)}; won ${wins} of ${UNSEEN_DAYS} unseen days`,
  );
  if (datasetFile === undefined) continue;
  const rows = readDataset(datasetFile);
  const recorded = recordedMarket(scenario, { rows, ...rows.header.instrument });
  console.log(`  recording  ${(await profitIn(recorded, policy)).toFixed(2)}`);
}
