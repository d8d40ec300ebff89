import type { AgentFactory } from "../../../agents/port.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import { discardingJournal } from "../../../kernel/journal-port.ts";
import { systemClock } from "../../../kernel/system-clock.ts";
import { CommandWord } from "../../../model/command.ts";
import { sideOf } from "../../../model/order-flags.ts";
import { RecordKind } from "../../../model/record.ts";
import { ReportWord, TradeWord } from "../../../model/report.ts";
import { Side } from "../../../model/side.ts";
import { fly } from "../../../runs/flight.ts";
import type { DrivingRecording } from "../../../world/driven-books.ts";
import { type Scenario, scenarioSchema } from "../../../world/scenario/schema.ts";
import { World } from "../../../world/world.ts";
import { RuleTape } from "./rule-tape.ts";

export const LATENCY_NS = NS_PER_MILLISECOND;
const GROUP = "panel";

/** A market without agents. */
export interface PanelMarket {
  readonly scenario: Scenario;
  readonly recording?: DrivingRecording;
}

/** Lets one rule trade alone in a market's first book. */
export async function flyRule(rule: AgentFactory, market: PanelMarket): Promise<RuleTape> {
  const { world, owner } = worldWithRule(rule, market);
  const finish = startTape(world, owner);
  await fly(world, { clock: systemClock });
  return finish();
}

export function worldWithRule(rule: AgentFactory, market: PanelMarket): { world: World; owner: number } {
  // Colocation gives the rule the same latency whatever the scenario's network is.
  const colocation = { delay: `${LATENCY_NS}ns` };
  const account = { cash: "0", inventoryCredit: "0" };
  const agents = scenarioSchema.shape.agents.parse([{ name: GROUP, file: GROUP, colocation, account }]);
  const world = new World(
    { ...market.scenario, agents },
    {
      journal: discardingJournal,
      factories: new Map([[GROUP, rule]]),
      recording: market.recording,
      isUnguarded: true,
    },
  );
  const { ledger, groups, venues } = world;
  const [owner] = groups[groups.length - 1].accounts;
  const [{ baseAsset, quoteAsset }] = venues[0].venue.listed;
  // Funds must never be what stops a rule, on any grid.
  ledger.deposit(owner, quoteAsset, Math.floor(ledger.unissued(quoteAsset) / 2));
  ledger.grantCredit(owner, baseAsset, Math.floor(ledger.unissued(baseAsset) / 2));
  return { world, owner };
}

/** @returns a function that ends the tape */
function startTape({ venues: [actor] }: World, owner: number): () => RuleTape {
  const tape = new RuleTape();
  const [book] = actor.venue.books;
  const lastOrderIds = [0, 0];
  let nowNs = 0;
  // A stale quote of the rule's own would hide the very move that runs it over.
  const othersBest = (side: Side): number => {
    const best = book.bestPriceTicks(side);
    const isOwn = book.peek(owner, lastOrderIds[side])?.priceTicks === best && book.levelOrders(side, best) === 1;
    return isOwn ? book.nextPriceTicks(side, best) : best;
  };
  const noteMid = (): RuleTape => {
    const bid = othersBest(Side.buy);
    const ask = othersBest(Side.sell);
    if (bid > 0 && ask > bid) tape.addMid(nowNs, (bid + ask) / 2);
    return tape;
  };
  actor.listeners.add({
    command: (timeNs, words, at) => {
      if (timeNs > nowNs) noteMid();
      nowNs = timeNs;
      if (words[at + CommandWord.owner] !== owner || words[at] !== RecordKind.submitOrder) return;
      lastOrderIds[sideOf(words[at + CommandWord.flags])] = words[at + CommandWord.orderId];
      tape.orders.push({ timeNs, lots: words[at + CommandWord.qtyLots] });
    },
    report: (timeNs, words, at) => {
      if (words[at] === RecordKind.orderRejected && words[at + ReportWord.owner] === owner) tape.rejections++;
      if (words[at] !== RecordKind.trade) return;
      const isTaker = words[at + TradeWord.takerOwner] === owner;
      if (!isTaker && words[at + TradeWord.makerOwner] !== owner) return;
      const isBuy = (sideOf(words[at + TradeWord.takerFlags]) === Side.buy) === isTaker;
      tape.fills.push({
        timeNs,
        orderId: words[at + (isTaker ? TradeWord.takerOrderId : TradeWord.makerOrderId)],
        lots: words[at + TradeWord.qtyLots] * (isBuy ? 1 : -1),
        priceTicks: words[at + TradeWord.priceTicks],
      });
    },
  });
  return noteMid;
}
