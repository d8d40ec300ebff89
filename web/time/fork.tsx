import { clockText, numberText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { useKeys } from "../session/keys.ts";
import { Dialog, Receipt } from "../parts/dialog.tsx";
import type { Moment } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useEffect, useState } from "react";
import { GitFork } from "lucide-react";

export function ForkButton(): ReactNode {
  const { run, now } = useFlight();
  const [from, setFrom] = useState<Moment>();
  useKeys({ f: () => setFrom(now) });
  const close = (): void => setFrom(undefined);
  return (
    <>
      <button className="button primary" onClick={() => setFrom(now)}>
        <GitFork size={14} />
        Fork from here
      </button>
      {from && (
        <Dialog title={`Fork from ${clockText(run, from.timeNs)}`} onClose={close}>
          <ForkForm from={from} onDone={close} />
        </Dialog>
      )}
    </>
  );
}

function ForkForm({ from, onDone }: { from: Moment; onDone: () => void }): ReactNode {
  const { run, live, status, go } = useFlight();
  const [receipt, send] = useCommand(status.commands);
  const [[parameter, value], setChange] = useState(Object.entries(run.parameters).at(0) ?? ["", ""]);
  useEffect(() => {
    if (receipt?.state !== "acknowledged") return;
    go({
      view: "compare",
      other: receipt.detail,
      change: `${parameter} = ${value} from ${clockText(run, from.timeNs)}`,
    });
    onDone();
  }, [receipt?.state]);
  if (status.phase === "ended" && from.event >= live.now.event)
    return <p className="stack">The run ends here. Move the timeline to an earlier moment, then fork.</p>;
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        send({ kind: "fork", event: from.event, set: `${parameter}=${value}` });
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
          Parameter
          <select
            data-autofocus
            value={parameter}
            onChange={({ target }) => setChange([target.value, run.parameters[target.value]])}
          >
            {Object.keys(run.parameters).map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <label className="field">
          New value
          <input type="text" required value={value} onChange={({ target }) => setChange([parameter, target.value])} />
        </label>
        <button className="button primary">Run the fork</button>
        <Receipt status={receipt} />
      </fieldset>
    </form>
  );
}
