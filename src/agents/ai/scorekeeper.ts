import type { Conclusion, Facts } from "../decision-event.ts";
import { priceFacts } from "./market-facts.ts";
import { bps } from "./notation.ts";
import type { Turn } from "./tools/tool.ts";
import type { TradingSession } from "./trading-session.ts";

const REMEMBERED_MAX = 5;

/** Scores decisions at their horizon. The last scores are the agent's only memory: no text of a model is ever fed back. */
export class Scorekeeper {
  readonly remembered: Facts[] = [];
  readonly #session: TradingSession;

  constructor(session: TradingSession) {
    this.#session = session;
  }

  /** Moves count from the decision's end, since its tools may have shown the model prices until then. */
  scoreLater({ decision, restriction }: Turn, { expectations }: Conclusion, netUnitsBefore: number): void {
    const session = this.#session;
    const { account, agent, notation, scheduler, settings } = session;
    const decided = notation.time(agent.nowNs);
    const bets = expectations.map((expectation) => {
      const market = notation.market(expectation.symbol);
      return {
        expectation,
        market,
        midTicks: session.midTicks(market),
        flatBps: Number(priceFacts(session, market)["round_trip_cost_bps"]),
      };
    });
    scheduler.after(settings.horizon, () => {
      const scored = bets.flatMap(({ expectation, market, midTicks, flatBps }) => {
        const moveBps = bps(session.midTicks(market) / midTicks - 1);
        if (moveBps === null) return [];
        const happened = Math.abs(moveBps) <= flatBps ? "flat" : moveBps > 0 ? "up" : "down";
        return { ...expectation, moveBps, isRight: expectation.direction === happened };
      });
      const profit = `${notation.money(account.result().netUnits - netUnitsBefore)} ${notation.currency}`;
      session.record(decision, { kind: "outcome", profit, expectations: scored });
      // Not even a direction may pass from outside text to a decision that can add risk.
      if (restriction === "outsideText") return;
      if (this.remembered.push({ decided, profit, expectations: scored }) > REMEMBERED_MAX) this.remembered.shift();
    });
  }
}
