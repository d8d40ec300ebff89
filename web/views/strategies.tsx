import { countText, labelText, moneyText, numberText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { Dialog, Receipt } from "../parts/dialog.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { Panel } from "../parts/panel.tsx";
import { Profit } from "../parts/figures.tsx";
import type { DeskView } from "../../src/runs/dashboard/state.ts";
import { type ReactNode, useState } from "react";

type Strategy = DeskView["strategies"][number];

const USUAL_STATES = new Set(["enabled", "trading", "watching"]);

export function StrategiesPanel({ desk }: { desk: DeskView }): ReactNode {
  const { status, past } = useFlight();
  const [chosen, choose] = useState<Strategy>();
  const members = desk.members && new Map(desk.members.map((member) => [member.name, member]));
  const figures: Column<Strategy>[] =
    members === undefined
      ? [
          ["P&L", 2, ({ profit }) => <Profit value={profit} />],
          ["Fills", 1, ({ fills }) => numberText(fills)],
        ]
      : [
          ["Weight", 1.3, ({ name }) => `${Math.round(100 * (members.get(name)?.weight ?? 0))}%`],
          ["Equity", 2, ({ name }) => moneyText(members.get(name)?.equity)],
          ["P&L", 2, ({ name }) => <Profit value={members.get(name)?.profit ?? null} />],
        ];
  const stateOf = ({ name, state, hold }: Strategy): string => {
    const own = members?.get(name)?.state ?? state;
    return own === "trading" || own === "enabled" ? (hold ?? own) : own;
  };
  return (
    <Panel
      title={members ? "Members" : "Strategies"}
      note={members ? "Transfers are no P&L" : "Since each was last switched"}
    >
      <Table
        rows={desk.strategies}
        rowPx={34}
        empty={["No strategies", "A desk’s strategies appear here."]}
        minor={["Weight"]}
        columns={[
          [members ? "Member" : "Strategy", 2, ({ name }) => <b>{name}</b>, "text"],
          ...figures,
          [
            "State",
            members ? 4 : 3,
            (strategy) => (
              <>
                <span className={USUAL_STATES.has(stateOf(strategy)) ? "muted" : "warning"}>
                  {labelText(stateOf(strategy))}
                </span>{" "}
                {status.can.includes("kill") && past === undefined && (
                  <button className="button" onClick={() => choose(strategy)}>
                    {strategy.state === "enabled" ? "To shadow" : "Go live"}
                  </button>
                )}
              </>
            ),
          ],
        ]}
      />
      {chosen && (
        <Dialog title={`Switch ${chosen.name}`} onClose={() => choose(undefined)}>
          <Questions desk={desk.name} strategy={chosen} />
        </Dialog>
      )}
    </Panel>
  );
}

function Questions({
  desk,
  strategy: { name, state, profit, fills },
}: {
  desk: string;
  strategy: Strategy;
}): ReactNode {
  const { run, status } = useFlight();
  const [receipt, send] = useCommand(status.commands);
  const [typed, setTyped] = useState<string>();
  const to = state === "enabled" ? "shadow" : "enabled";
  return (
    <form
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        if (typed === undefined) setTyped("");
        else send({ kind: "switch", desk, strategy: name, to });
      }}
    >
      <p>
        {state === "shadow" ? "In shadow it would have made" : "It has made"} <Profit value={profit} /> in{" "}
        {countText(fills, "fill")}.
      </p>
      <p className="warning">
        {to === "enabled"
          ? `Its orders will go to the venue at once, with ${run.mode === "LIVE" ? "real" : "simulated"} money and within the limits of ${desk}. Shadow positions are not carried over.`
          : "Its orders will be canceled and its positions closed at the market price. It goes on deciding, but sends nothing."}
      </p>
      {typed !== undefined && (
        <label className="field">
          Type {name} to confirm
          <input type="text" autoFocus value={typed} onChange={({ target }) => setTyped(target.value)} />
        </label>
      )}
      <button data-autofocus className="button primary" disabled={typed !== undefined && typed !== name}>
        {typed === undefined ? "Continue" : to === "enabled" ? "Start trading" : "Close positions"}
      </button>
      <Receipt status={receipt} />
    </form>
  );
}
