import { agentNamesOf, groupsOf } from "../../world/scenario/groups.ts";
import type { World } from "../../world/world.ts";
import { eventsOf } from "../../results/events/event-stream.ts";
import type { RunEvent } from "../../results/events/run-event.ts";

/** What a row of fills.csv and a replay's event have in common. Their times and prices may differ. */
interface Fill {
  readonly agent: string;
  readonly instrument: string;
  readonly side: string;
  readonly qty: number;
}

/** fills.csv has 14 digits of a quantity. */
const QTY_DIGITS = 12;

/** Counts the fills that a replay has delivered, so that the log does not take them from fills.csv again. */
export class LoggedFills {
  readonly #counts = new Map<string, number>();
  /** The agents of desks in processes of their own. A replay knows only their desks' sessions, so they count as one. */
  readonly #remoteAgents = new Set<string>();

  /** Call it before the world's first event. */
  watch(world: World): void {
    const sessions = new Set(world.sessions.map(({ actor }) => world.kernel.nameOf(actor)));
    const desks = new Set(world.desks.map(({ name }) => name));
    for (const { spec } of groupsOf(world.scenario))
      if (spec.desk !== undefined && !desks.has(spec.desk))
        for (const name of agentNamesOf(spec)) this.#remoteAgents.add(name);
    const count = ({ source, agent = "", instrument = "", side = "", qty = 0, market = 0 }: RunEvent): void => {
      // A desk's agent gets its share of the fill as an event of the portfolio.
      if (source === "delivery" && desks.has(agent)) return;
      const owner = sessions.has(agent) ? "" : agent;
      const key = keyOf({
        agent: owner,
        instrument,
        side,
        qty: qty * Number(world.markets[market].instrument.lot.text),
      });
      this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    };
    eventsOf(world).subscribe(count, {
      sources: ["delivery", "portfolio"],
      filter: ({ kind }) => kind === "fill" || kind === "agentFilled",
    });
  }

  /** Call it for each row of fills.csv, in order. @returns whether the log has that fill already */
  take(fill: Fill): boolean {
    const key = keyOf(this.#remoteAgents.has(fill.agent) ? { ...fill, agent: "" } : fill);
    const count = this.#counts.get(key) ?? 0;
    if (count > 0) this.#counts.set(key, count - 1);
    return count > 0;
  }
}

function keyOf({ agent, instrument, side, qty }: Fill): string {
  return [agent, instrument, side, qty.toPrecision(QTY_DIGITS)].join(" ");
}
