import { type Block, blockText, withDesk } from "../../src/desk/model/block-kinds.ts";
import type { CommandStatus } from "../../src/runs/dashboard/state.ts";
import { labelText } from "../format.ts";
import { type Flight, useFlight } from "../session/flight.ts";
import { type ReactNode, useState } from "react";

const BLOCKS_SHOWN = 3;
const DESK_COMMANDS = new Set(["kill", "resume", "close", "switch"]);

/** What a person must know of a running desk, above every view. */
export function DeskBanners(): ReactNode {
  const flight = useFlight();
  const { status, desk } = flight;
  const [dismissed, setDismissed] = useState(() => sessionStorage.getItem("dismissed"));
  const last = status.commands.findLast(({ kind }) => DESK_COMMANDS.has(kind));
  const blocks = status.phase === "running" ? (desk?.blocks?.filter(isForBanner) ?? []) : [];
  const dismiss = ({ key }: CommandStatus): void => {
    sessionStorage.setItem("dismissed", key);
    setDismissed(key);
  };
  return (
    <>
      {last !== undefined && last.key !== dismissed && isSurprising(last) && (
        <div className="banner outcome-banner row spread" role="alert">
          <p>
            <b>
              {labelText(last.kind)} {last.state}
              {last.atMs !== undefined && ` at ${new Date(last.atMs).toLocaleTimeString()}`}.
            </b>{" "}
            {last.detail}
          </p>
          <button className="button" onClick={() => dismiss(last)}>
            Dismiss
          </button>
        </div>
      )}
      {blockTexts(flight, blocks)
        .slice(0, BLOCKS_SHOWN)
        .map((text) => (
          <p key={text} className="banner">
            {text}
          </p>
        ))}
    </>
  );
}

/** A command that reaches the desk of this page; undefined in a simulation or a replay, which no command reaches. */
export function commandText({ run, status }: Flight, command: string): string | undefined {
  const isReachable = (run.mode === "PAPER" || run.mode === "LIVE") && status.phase === "running";
  return isReachable ? withDesk(command, status.folder) : undefined;
}

export function blockTexts(flight: Flight, blocks: readonly Block[]): string[] {
  const texts = blocks.map((block) =>
    blockText({ ...block, command: block.command && commandText(flight, block.command) }),
  );
  return [...new Set(texts)];
}

/** The panels show the effect of a command that went as asked. */
function isSurprising({ kind, state, detail }: CommandStatus): boolean {
  return state === "failed" || (kind === "kill" && detail !== "");
}

/** The kill switch shows a person's own halt, and the risk view shows all blocks. */
function isForBanner({ name, waitsFor }: Block): boolean {
  return name === "suspended" || (waitsFor === "person" && name !== "killed" && name !== "switchedOff");
}
