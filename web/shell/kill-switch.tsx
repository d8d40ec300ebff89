import { countText, labelText, scopeText } from "../format.ts";
import { HoldButton } from "./hold-button.tsx";
import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { useKeys } from "../session/keys.ts";
import { Dialog, Receipt } from "../parts/dialog.tsx";
import type { DeskView, KillView } from "../../src/runs/dashboard/state.ts";
import { KILL_GRADES, type KillGrade, strictestKillOf } from "../../src/desk/model/kill-grade.ts";
import { type ReactNode, useRef, useState } from "react";
import { OctagonX } from "lucide-react";
import { commandText } from "./desk-banners.tsx";

const LABELS: Readonly<Record<KillGrade, string>> = { reduceOnly: "REDUCING", halt: "HALTED", flatten: "FLAT" };

export function KillSwitch({ desk }: { desk: DeskView }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  useKeys({ "shift+k": () => setOpen(true) });
  const strictest = strictestKillOf(desk.kills);
  const isOpenAnywhere = desk.kills.some(({ grade, open }) => grade === "flatten" && open.length > 0);
  const label = strictest === null ? "KILL" : strictest === "flatten" && isOpenAnywhere ? "CLOSING" : LABELS[strictest];
  const parts = desk.kills.filter((kill) => strictestKillOf([kill]) === null).length;
  return (
    <>
      <button className="kill row" onClick={() => setOpen(true)}>
        <OctagonX size={22} />
        <span>
          <b className="large">{label}</b>
          <small>{parts > 0 ? `${parts} stopped` : "Shift + K"}</small>
        </span>
      </button>
      {isOpen && (
        <Dialog title={`Kill switch of ${desk.name}`} className="danger" onClose={() => setOpen(false)}>
          <Controls desk={desk} />
        </Dialog>
      )}
    </>
  );
}

const EFFECTS: Readonly<Record<KillGrade, string>> = {
  reduceOnly: "Positions may only get smaller",
  halt: "Cancels orders, keeps positions and stops",
  flatten: "Cancels orders and stops, closes positions",
};

function Controls({ desk }: { desk: DeskView }): ReactNode {
  const flight = useFlight();
  const { commands, phase } = flight.status;
  const command = commandText(flight, "tradeswarm kill");
  const hold = useRef<HTMLButtonElement>(null);
  const [status, send] = useCommand(commands);
  const [grade, setGrade] = useState<KillGrade>("halt");
  const [scope, setScope] = useState(desk.scopes.find((each) => each.scope === "portfolio") ?? desk.scopes[0]);
  const [isConfirming, setConfirming] = useState(false);
  const choose = (chosen: KillGrade): void => {
    setGrade(chosen);
    setConfirming(false);
    // Enter is held there.
    hold.current?.focus();
  };
  const stops = desk.orders.filter(({ isStop }) => isStop).length;
  const engage = (): void => {
    setConfirming(false);
    send({ kind: "kill", desk: desk.name, grade, ...scope });
  };
  return (
    <>
      <div onKeyDown={({ key }) => /^[1-3]$/.test(key) && choose(KILL_GRADES[Number(key) - 1])}>
        <div className="levels">
          {KILL_GRADES.map((each, index) => (
            <button key={each} aria-pressed={each === grade} onClick={() => choose(each)}>
              <span className="tag">{index + 1}</span> <b>{labelText(each)}</b>
              <small>{EFFECTS[each]}</small>
            </button>
          ))}
        </div>
        <div className="stack">
          <label className="row">
            Scope
            <select value={scopeText(scope)} onChange={({ target }) => setScope(desk.scopes[target.selectedIndex])}>
              {desk.scopes.map((each) => (
                <option key={scopeText(each)}>{scopeText(each)}</option>
              ))}
            </select>
          </label>
          <small>
            The desk has {countText(desk.holdings?.length ?? 0, "position")},{" "}
            {countText(desk.orders.length - stops, "working order")} and {countText(stops, "stop order")} at the
            exchange.
          </small>
        </div>
        <HoldButton ref={hold} onHeld={grade === "flatten" ? () => setConfirming(true) : engage}>
          Hold here or Enter to {labelText(grade).toLowerCase()}
        </HoldButton>
      </div>
      <div className="stack">
        {isConfirming && (
          <>
            <p role="alert">
              Every position ({scopeText(scope)}) will be closed at the market price. This cannot be undone.
            </p>
            <button className="button primary" onClick={engage}>
              Close positions
            </button>
          </>
        )}
        <Receipt status={status} />
        {phase === "paused" && <p className="warning">The run is paused. The venue confirms when it continues.</p>}
        {command !== undefined && (
          <small>
            A desk that does not answer is halted at its venues. If this page has no connection, run{" "}
            <code>{command}</code>
          </small>
        )}
        {desk.kills.map((kill) => (
          <Engaged
            key={`${scopeText(kill)} ${kill.grade} ${kill.by}`}
            kill={kill}
            isAlone={desk.kills.length === 1}
            onRelease={(reason) =>
              send({
                kind: "resume",
                desk: desk.name,
                scope: kill.scope,
                name: kill.name,
                grade: kill.grade,
                by: kill.by,
                reason,
              })
            }
          />
        ))}
      </div>
    </>
  );
}

function Engaged({
  kill,
  isAlone,
  onRelease,
}: {
  kill: KillView;
  isAlone: boolean;
  onRelease: (reason: string) => void;
}): ReactNode {
  const [reason, setReason] = useState<string>();
  return (
    <>
      <KillProgress kill={kill} />
      {reason === undefined ? (
        <button className="button" onClick={() => setReason("")}>
          Resume, with a reason
        </button>
      ) : (
        <form
          className="field"
          onSubmit={(event) => {
            event.preventDefault();
            onRelease(reason);
          }}
        >
          <p>
            {isAlone
              ? `Agents will send orders again at once (${scopeText(kill)}).`
              : "Only this kill ends. The others still hold."}
          </p>
          <label className="field">
            Reason
            <input type="text" autoFocus value={reason} onChange={({ target }) => setReason(target.value)} />
          </label>
          <button className="button primary" disabled={reason.trim() === ""}>
            Resume trading
          </button>
        </form>
      )}
    </>
  );
}

export function KillProgress({ kill }: { kill: KillView }): ReactNode {
  return (
    <div>
      <b className="critical prose">
        {labelText(kill.grade)}: {scopeText(kill)}
      </b>
      <small>By {kill.by}</small>
      <p>
        {kill.gone} of {countText(kill.gone + kill.pending, "order")} confirmed canceled
      </p>
      <p>{kill.open.length === 0 ? "No position remains" : `Still open: ${kill.open.join(", ")}`}</p>
    </div>
  );
}
