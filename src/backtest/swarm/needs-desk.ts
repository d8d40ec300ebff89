// A backtest gives each member a queue of its own. Only a desk has one for all, so a swarm with a maker goes there.
import { relative } from "node:path";
import type { AgentFactory } from "../../agents/port.ts";
import { UserError } from "../../core/errors.ts";
import { shellQuoted } from "../../core/shell-quote.ts";
import { datasetsAt } from "../../data/recordings/recording-files.ts";
import { isListFile } from "../../loading/inputs/swarm-list.ts";
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import { declaresBooks } from "../books/staged-books.ts";

/** The command `backtest` catches it and hands the swarm to a desk. Anyone else is told the command that works. */
export class NeedsDesk extends UserError {
  /** What only a desk can do, such as "the member ladder exports books". */
  readonly reason: string;

  constructor(reason: string, command: string) {
    super(
      `${reason}, so only a desk can play this swarm. This command does, and also takes --set and --json: ${command}`,
    );
    this.reason = reason;
  }
}

interface Asked {
  /** The swarm's file. */
  readonly file?: string | undefined;
  readonly data?: readonly unknown[];
}

/** @throws {NeedsDesk} if the agent is a swarm with a maker */
export function refuseMakers(agent: AgentFactory<never>, asked?: Asked): void {
  const [maker] = [...(swarmOf(agent)?.modules ?? [])].find(([, { create }]) => declaresBooks(create)) ?? [];
  if (maker !== undefined) throw needsDesk(`the member ${maker} exports books`, agent, asked);
}

/** What is not known of the command stands in capitals. */
export function needsDesk(reason: string, agent: AgentFactory<never>, { file, data = [] }: Asked = {}): NeedsDesk {
  const listed = swarmOf(agent)?.swarm.members.map((member) => relative(".", member.file)) ?? [];
  const files = file !== undefined && isListFile(file) ? listed : [file ?? "FILES"];
  const recordings = data.flatMap((path) => (typeof path === "string" ? datasetsAt(path) : []));
  const words = ["tradeswarm", "run", ...files, "--data", recordings.at(0)?.path ?? "BOOK.tsd"];
  return new NeedsDesk(reason, words.map((word) => shellQuoted(word)).join(" "));
}
