import { scopeText } from "../format.ts";
import { limitTitle } from "./limit-text.ts";
import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { Dialog, Receipt } from "../parts/dialog.tsx";
import type { LimitView } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useState } from "react";

export function LimitDialog({
  desk,
  edited,
  onClose,
}: {
  desk: string;
  edited: LimitView;
  onClose: () => void;
}): ReactNode {
  const { limit, scope, name, max } = edited;
  const [receipt, send] = useCommand(useFlight().status.commands);
  const [value, setValue] = useState(max);
  return (
    <Dialog title={`${limitTitle(edited)}: ${scopeText(edited)}`} onClose={onClose}>
      <form
        className="stack"
        onSubmit={(event) => {
          event.preventDefault();
          send({ kind: "limit", desk, scope, name, limit, value: withoutGrouping(value) });
        }}
      >
        <p>The change applies to the running desk at once, whichever moment is shown.</p>
        <label className="field">
          New value
          {edited.unit === "yes or no" ? (
            <select data-autofocus value={value} onChange={({ target }) => setValue(target.value)}>
              <option value="true">Yes</option>
              <option value="false">No</option>
            </select>
          ) : (
            <input
              type="text"
              data-autofocus
              required
              value={value}
              onChange={({ target }) => setValue(target.value)}
            />
          )}
        </label>
        <button className="button primary">Change the limit</button>
        <Receipt status={receipt} />
      </form>
    </Dialog>
  );
}

/** The page itself writes "100,000". Any other comma may be a decimal one, and is left for the desk to refuse. */
function withoutGrouping(value: string): string {
  return /^\s*[1-9]\d{0,2}(?:,\d{3})+(?:\.\d+)?\s*$/.test(value) ? value.replaceAll(",", "") : value;
}
