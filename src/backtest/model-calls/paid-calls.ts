// Keeps a command from paying many times over for what no cache holds.
import { resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { strategyFilesOf } from "../../loading/inputs/swarm-list.ts";
import { plural } from "../../core/figure-text.ts";
import { peerOf, refusalText } from "../../loading/watchdog/connections.ts";
import { servicesOf } from "../advice/advised.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";

interface Reruns {
  /** Undefined for a program's function. */
  readonly file: string | undefined;
  /** Given for runs on other histories, where advisers and services get new questions. */
  readonly inputs?: BacktestInputs | undefined;
  /** How many runs there will be at most. */
  readonly runs: number;
  readonly isConfirmed: boolean;
  /** The option that confirms. */
  readonly option: string;
}

/** Refuses what is known to cost money before anything runs. A handler that connects later ends the runs then. @throws {UserError} */
export function checkCostConfirmed({ file, inputs, runs, isConfirmed, option }: Reruns): void {
  if (isConfirmed) return;
  const peer = connectedPeerOf(file);
  if (peer !== undefined) throw new UserError(refusalText(peer, option));
  if (inputs?.askModel !== undefined)
    throw new UserError(
      `this takes up to ${plural(runs, "run")} on other histories, in which the advisers ask new questions until the cap is reached. Nothing has been run: add ${option} to go ahead`,
    );
  const paid = (inputs === undefined ? [] : servicesOf(inputs.agent)).filter(
    ({ service }) => service.costMicroUsd !== 0,
  );
  if (paid.length === 0) return;
  const [{ member }] = paid;
  const names = paid.filter((each) => each.member === member).map(({ service }) => `the service ${service.name}`);
  throw new UserError(
    `${member === undefined ? "the strategy" : `the member ${member}`} calls ${namesText(names)}, which may cost money, and this takes up to ${plural(runs, "run")} that each pay anew. Nothing has been run: add ${option} to go ahead`,
  );
}

/** Where a strategy, or a member of a swarm, has connected to outside of its services. Undefined if it has not. */
export function connectedPeerOf(file: string | undefined): string | undefined {
  const files = file === undefined ? [] : strategyFilesOf(resolve(file));
  return files.map((each) => peerOf(each)).find((peer) => peer !== undefined);
}
