import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import { ageText } from "../own-data/series-watch.ts";
import type { DeskAgentsDependencies } from "./agents-dependencies.ts";
import { aboutAgent } from "../../desk/monitor/market-text.ts";

/** Tells people when a strategy holds a position and cannot decide, because its past bars could not be had. */
export class WarmUpWatch implements DeskObserver {
  readonly #desk: DeskAgentsDependencies;
  readonly #members: readonly (HostedAgent | undefined)[];

  constructor(desk: DeskAgentsDependencies, members: readonly (HostedAgent | undefined)[]) {
    this.#desk = desk;
    this.#members = members;
  }

  onValued(nowNs: number): void {
    for (const agent of this.#members.keys()) {
      const leftMs = this.#leftMsOf(agent);
      if (leftMs === 0) continue;
      const cause = {
        name: "positionUnattended",
        ...aboutAgent(this.#desk.options.roster, agent),
        detail: `it lacks past bars, and will not decide for about ${ageText(leftMs)} of trading time; its stops and targets work meanwhile`,
        isOver: (): boolean => this.#leftMsOf(agent) === 0,
        settleNs: 0,
      } as const;
      this.#desk.alerts.raise(cause, nowNs);
    }
  }

  /** 0 unless it holds a position. */
  #leftMsOf(agent: number): number {
    const leftMs = this.#members[agent]?.strategy?.warmUpLeftMs ?? 0;
    if (leftMs === 0) return 0;
    return this.#desk.path.portfolio.subAccounts[agent].positions.some(({ lots }) => lots !== 0) ? leftMs : 0;
  }
}
