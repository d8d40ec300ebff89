import type { Sight } from "../../../agents/hosted-agent.ts";
import type { Desk } from "../../../desk-host/desk.ts";
import { ExitWatch } from "../../../results/events/desk-exits.ts";
import { watchFills } from "../../../results/events/desk-fills.ts";
import { BARS_AFTER, BARS_BEFORE, candleOf } from "./trade-chart.ts";
import type { Candle, ChartRow, Owner } from "./trade-views.ts";

/** One agent in one market. */
interface Lane {
  readonly agent: number;
  readonly market: number;
  readonly owner: Owner;
  /** The latest candles, in case a trade follows. */
  readonly waiting: Candle[];
  /** How many more candles belong to the last trade. */
  due: number;
}

/** Hands out the candles around the trades of a desk's agents, and each change of their stops and targets. */
export class ChartRecorder {
  readonly #desk: Desk;
  readonly #add: (row: ChartRow) => void;
  readonly #handsOutAll: boolean;
  readonly #exits: ExitWatch;
  readonly #lanes = new Map<number, Lane>();

  /** With `handsOutAll`, also the candles that are near no trade. */
  constructor(desk: Desk, add: (row: ChartRow) => void, { handsOutAll = false } = {}) {
    this.#handsOutAll = handsOutAll;
    this.#desk = desk;
    this.#add = add;
    this.#exits = new ExitWatch(desk, add);
    for (const [agent, member] of desk.agents.members.entries()) {
      if (member === undefined) continue;
      const otherWatcher = member.onSight;
      member.onSight = (sight) => {
        otherWatcher?.(sight);
        this.#onSight(agent, sight);
      };
    }
    desk.observers.add({ onValued: () => this.#lanes.forEach((lane) => this.#look(lane)) });
    watchFills(desk, ({ market }, agent) => {
      const lane = this.#laneOf(agent, market);
      lane.due = BARS_AFTER;
      this.#look(lane);
    });
  }

  #onSight(agent: number, sight: Sight): void {
    const { options, agents } = this.#desk;
    for (const bar of sight.bars) {
      const lane = this.#laneOf(agent, options.markets.indexOf(bar.market));
      const candle = candleOf(bar, agents.onBars.bars.originMs, sight.linesOf(bar.market));
      if (this.#handsOutAll) this.#add({ ...lane.owner, ...candle });
      else if (lane.waiting.push(candle) > BARS_BEFORE) lane.waiting.shift();
      if (sight.isPast) continue;
      this.#look(lane);
      this.#exits.look(lane);
      lane.due--;
    }
  }

  #look(lane: Lane): void {
    const { agent, market, owner, waiting } = lane;
    if (this.#desk.path.portfolio.subAccounts[agent].positions[market].lots !== 0) lane.due = BARS_AFTER;
    if (lane.due > 0 && waiting.length > 0) for (const candle of waiting.splice(0)) this.#add({ ...owner, ...candle });
  }

  #laneOf(agent: number, market: number): Lane {
    const { markets, roster } = this.#desk.options;
    const key = agent * markets.length + market;
    let lane = this.#lanes.get(key);
    if (lane === undefined) {
      const owner = { agent: roster.agents[agent], instrument: markets[market].symbol, venue: markets[market].venue };
      this.#lanes.set(key, (lane = { agent, market, owner, waiting: [], due: 0 }));
    }
    return lane;
  }
}
