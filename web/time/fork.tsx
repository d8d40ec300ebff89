import { clockText, labelText, numberText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { NOW } from "../session/address.ts";
import { useKeys } from "../session/keys.ts";
import { Dialog, Receipt } from "../parts/dialog.tsx";
import { Meter } from "../parts/figures.tsx";
import type { CommandStatus, Moment } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useState } from "react";
import { GitFork, X } from "lucide-react";

export function ForkButton(): ReactNode {
  const { run, now, past, address, isSeeking, status, go } = useFlight();
  const [isOpen, setIsOpen] = useState(false);
  const [from, setFrom] = useState<Moment>();
  // The key of a fork whose end has yet to be announced. It outlasts the dialog.
  const [awaited, setAwaited] = useState<string>();
  const latest = status.commands.findLast(({ kind }) => kind === "fork");
  const isForking = latest?.state === "requested";
  if (isForking && awaited !== latest.key) setAwaited(latest.key);
  // While it seeks, the page shows an earlier checkpoint. After a failed seek it shows the present.
  const isChosenShown = !isSeeking && (past !== undefined || (address.time ?? address.event) === undefined);
  if (isOpen && from === undefined && isChosenShown) setFrom(now);

  const open = (): void => {
    if (address.play !== undefined) go({ play: undefined });
    setIsOpen(true);
  };
  const close = (): void => {
    setIsOpen(false);
    setFrom(undefined);
    // The dialog has shown how the fork ended.
    if (!isForking) setAwaited(undefined);
  };
  const compare = (folder: string): void => {
    // Up to the fork's moment both runs are the same.
    go({ ...NOW, view: "compare", other: folder });
    close();
  };
  useKeys({ f: open });
  return (
    <>
      <button className="button primary" onClick={open}>
        <GitFork size={14} />
        {isForking ? `Forking… ${percentOf(latest)}` : "Fork from here"}
      </button>
      {isOpen && (
        <Dialog title={from ? `Fork from ${clockText(run, from.timeNs)}` : "Fork"} onClose={close}>
          {from ? (
            <ForkForm from={from} onDone={compare} />
          ) : (
            <p className="stack" role="status">
              {isSeeking ? "Seeking the chosen moment…" : "The chosen moment could not be loaded."}
            </p>
          )}
        </Dialog>
      )}
      {!isOpen && latest !== undefined && latest.key === awaited && !isForking && (
        <div className="toast fork row">
          {latest.state === "failed" ? <Receipt status={latest} /> : <p role="status">The fork is ready.</p>}
          {latest.state === "acknowledged" && (
            <button className="button primary" onClick={() => compare(latest.detail)}>
              Compare
            </button>
          )}
          <button className="button" aria-label="Dismiss" onClick={() => setAwaited(undefined)}>
            <X size={14} />
          </button>
        </div>
      )}
    </>
  );
}

function percentOf({ progress }: CommandStatus): string {
  return progress === undefined ? "" : `${Math.round(100 * progress)}%`;
}

function ForkForm({ from, onDone }: { from: Moment; onDone: (folder: string) => void }): ReactNode {
  const { run, live, status } = useFlight();
  const [receipt, send] = useCommand(status.commands);
  const values = { ...run.parameters, ...from.interventions?.parameters };
  const groups = Map.groupBy(Object.keys(run.parameters), groupOf);
  // The user's own agents are the likeliest to be changed.
  const own = live.now.agents.find(({ desk, strategy }) => desk !== null && groups.has(strategy))?.strategy;
  const [parameter, setParameter] = useState(() => (groups.get(own ?? "") ?? Object.keys(run.parameters)).at(0));
  const [typed, setTyped] = useState<string>();
  const [keepsLater, setKeepsLater] = useState(false);
  const choose = (path: string | undefined): void => {
    setParameter(path);
    setTyped(undefined);
  };
  useEffect(() => {
    if (receipt?.state === "acknowledged") onDone(receipt.detail);
  }, [receipt?.state]);
  if (status.phase === "ended" && from.event >= live.now.event)
    return <p className="stack">The run ends here. Move the timeline to an earlier moment, then fork.</p>;
  if (parameter === undefined) return <p className="stack">No agent of this run has a parameter that can change.</p>;
  const value = typed ?? values[parameter];
  const progress = status.commands.find(({ key }) => key === receipt?.key)?.progress ?? 0;
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        send({ kind: "fork", event: from.event, set: `${parameter}=${value}`, keepsLater });
      }}
    >
      <fieldset className="stack" disabled={receipt?.state === "requested"}>
        <p>
          The fork repeats this run up to event {numberText(from.event)}, changes one parameter, and runs to the end. It
          is recorded as a new run.
        </p>
        {live.now.agents.some(({ isAi }) => isAi) && (
          <p className="warning">AI traders and advisers will call their models again, at the usual cost.</p>
        )}
        <label className="field">
          Agents
          <select
            autoFocus
            data-autofocus
            value={groupOf(parameter)}
            onChange={({ target }) => choose(groups.get(target.value)?.[0])}
          >
            {Array.from(groups.keys(), (name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <label className="field">
          Parameter
          <select value={parameter} onChange={({ target }) => choose(target.value)}>
            {groups.get(groupOf(parameter))?.map((path) => (
              <option key={path} value={path}>
                {labelText(path.slice(groupOf(path).length + 1))}: {values[path]}
              </option>
            ))}
          </select>
        </label>
        <label className="field">
          New value
          <input type="text" required value={value} onChange={({ target }) => setTyped(target.value)} />
        </label>
        <LaterCommands from={from} isKept={keepsLater} onChange={setKeepsLater} />
        <button className="button primary">Run the fork</button>
        {receipt?.state === "requested" ? (
          <div role="status">
            <Meter share={progress} warnsFrom={Infinity} />
            <p className="muted">The fork is running. If you close this, the page will say when it is ready.</p>
          </div>
        ) : (
          <Receipt status={receipt} />
        )}
      </fieldset>
    </form>
  );
}

/** What was done to the run after the fork's moment. */
function LaterCommands({
  from,
  isKept,
  onChange,
}: {
  from: Moment;
  isKept: boolean;
  onChange: (isKept: boolean) => void;
}): ReactNode {
  const { run, live } = useFlight();
  const { count = 0, latest = [] } = live.now.interventions ?? {};
  const later = latest.filter(({ timeNs }) => timeNs > from.timeNs);
  if (later.length === 0) return null;
  const unlisted = count - (from.interventions?.count ?? 0) - later.length;
  return (
    <div className="later">
      <p>This run got these commands later. The fork {isKept ? "repeats them" : "leaves them out"}.</p>
      <ul tabIndex={0} aria-label="Later commands">
        {unlisted > 0 && <li>{numberText(unlisted)} that are not listed</li>}
        {later.map(({ timeNs, text }, index) => (
          <li key={index}>
            <span className="muted">{clockText(run, timeNs)}</span> {text}
          </li>
        ))}
      </ul>
      <label className="row">
        <input type="checkbox" checked={isKept} onChange={({ target }) => onChange(target.checked)} />
        Repeat them in the fork
      </label>
    </div>
  );
}

/** A group's name may hold points itself. */
function groupOf(path: string): string {
  return path.slice(0, path.lastIndexOf("."));
}
