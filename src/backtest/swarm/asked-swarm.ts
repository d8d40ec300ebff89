// What a command or a program's call checks about a swarm before it loads anything.
import { UserError } from "../../core/errors.ts";
import { isSwarmFile, isTrader, readSwarmFile, type Swarm, withChanges } from "../../loading/inputs/swarm-file.ts";
import type { BacktestSettings } from "../settings.ts";
import type { Space } from "../sweep/space.ts";

type Changes = Pick<BacktestSettings, "weights" | "parameters">;

/**
 * The swarm of a file, with the weights and parameters that were given for this run.
 * @param file undefined for a program's function
 * @returns undefined for a single strategy
 * @throws {UserError} also for weights without a swarm
 */
export function askedSwarm(file: string | undefined, changes: Changes): Swarm | undefined {
  if (file !== undefined && isSwarmFile(file)) return withChanges(readSwarmFile(file), changes);
  if (changes.weights !== undefined)
    throw new UserError(
      `--weight needs a swarm, which is several strategies' files or a YAML file with members; found ${file ?? "a function"}`,
    );
  return undefined;
}

/** Whether it is a swarm in which a member names its exchange. @throws {UserError} */
export function namesExchanges(file: string): boolean {
  return isSwarmFile(file) && readSwarmFile(file).members.some(({ exchanges }) => exchanges !== undefined);
}

/** @throws {UserError} for an AI trader, or a varied parameter of no member */
export function checkSweptSwarm(swarm: Swarm, { axes }: Space): void {
  const trader = swarm.members.find((member) => isTrader(member));
  if (trader !== undefined)
    throw new UserError(
      `the member ${trader.name} is an AI trader, and sweep takes none: each variant would pay its model anew. Leave it out, or use backtest`,
    );
  withChanges(swarm, { parameters: Object.fromEntries(axes.map(({ name, values }) => [name, values[0]])) });
}
