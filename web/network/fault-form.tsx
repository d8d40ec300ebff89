import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { Receipt } from "../parts/dialog.tsx";
import { faultExamples } from "./fault-examples.ts";
import { type ReactNode, useState } from "react";

export function FaultForm(): ReactNode {
  const { status, address, live } = useFlight();
  const [receipt, send] = useCommand(status.commands);
  const [fault, setFault] = useState("");
  const examples = faultExamples(live.now);
  return (
    <form
      className="entry fault"
      onSubmit={(event) => {
        event.preventDefault();
        send({ kind: "fault", fault });
      }}
    >
      <div className="row">
        <select aria-label="Kind of fault" value="" onChange={({ target }) => setFault(target.value)}>
          <option value="">Kind…</option>
          {examples.map(([title, example]) => (
            <option key={title} value={example}>
              {title}
            </option>
          ))}
        </select>
        <input
          type="text"
          required
          aria-label="Network fault"
          placeholder={examples[0][1]}
          value={fault}
          onChange={({ target }) => setFault(target.value)}
        />
        <button className="button">Inject fault</button>
      </div>
      {(address.time ?? address.event) !== undefined && (
        <p className="warning">
          The fault hits the running simulation at once, and not the earlier moment that is shown.
        </p>
      )}
      <Receipt status={receipt} />
    </form>
  );
}
