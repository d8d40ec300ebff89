import type { TraderSettings } from "../../agents/ai/settings.ts";
import { UserError } from "../../core/errors.ts";
import { traderSettingsOf } from "../../world/scenario/ai-trader-schema.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";

export interface Seat {
  /** A group of AI traders; the first if left out. */
  readonly agent?: string | undefined;
  readonly arm?: boolean | undefined;
}

/**
 * Puts an MCP client in the place of one AI trader's model. The manifest keeps the result, so a replay has the same tools.
 * @throws {UserError} if the scenario has no such place
 */
export function withClient(scenario: Scenario, { agent, arm }: Seat): Scenario {
  if (liveBooksOf(scenario).length > 0)
    throw new UserError(`${scenario.name}: expected a simulated or recorded market, found a live one`);
  if (scenario.contest !== undefined) throw new UserError(`${scenario.name}: expected a single run, found a contest`);
  const traders = scenario.population.filter((group) => traderSettingsOf(group) !== undefined);
  const seat = traders.find(({ name }) => name === (agent ?? name));
  const settings = seat && traderSettingsOf(seat);
  if (seat === undefined || settings === undefined) {
    const named = agent === undefined ? "" : ` named ${agent}`;
    const found = traders.map(({ name }) => name).join(", ") || "none";
    throw new UserError(
      `${scenario.name}: expected a group of the kind aiTrader${named}, found ${found} (docs/ai/mcp.md)`,
    );
  }
  if (seat.count !== 1)
    throw new UserError(`${seat.name}: expected a count of 1, since a client leads one agent, found ${seat.count}`);
  const parameters = {
    ...settings,
    model: { provider: "mcp", name: "MCP client", outputTokensMax: 0 },
    isReadOnly: arm !== true,
  } satisfies TraderSettings;
  return {
    ...scenario,
    population: scenario.population.map((group) => (group === seat ? { ...group, parameters } : group)),
  };
}
