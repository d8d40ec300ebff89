import { UNKNOWN, countText, durationText, labelText, numberText } from "../format.ts";
import { LinkMap, MapLegend } from "./link-map.tsx";
import { AlertsPanel } from "../deck/alerts.tsx";
import { placeText } from "../../src/network/geography/place-text.ts";
import { LedgerPanel } from "./ledger.tsx";
import { useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { Receipt } from "../parts/dialog.tsx";
import { Table } from "../parts/table.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { FactList } from "../parts/figures.tsx";
import { type ReactNode, useState } from "react";

export function NetworkAndLedger(): ReactNode {
  const {
    now: { network, ledger },
    status,
  } = useFlight();
  if (network === undefined) return <div className="view single">{ledger && <LedgerPanel ledger={ledger} />}</div>;
  const { links, linkCount, messages, delivered, repeated, dropped } = network;
  const drops = Object.entries(dropped)
    .filter(([, count]) => count > 0)
    .map(([cause, count]) => [labelText(`packets dropped: ${cause}`), numberText(count)] as const);
  return (
    <div className="view network">
      <Panel
        title="Places and links"
        note={`${links.length < linkCount ? `The first ${links.length} of ` : ""}${countText(linkCount, "one-way link")}`}
      >
        {links.length === 0 ? (
          <Empty title="One place">This network has no links between places.</Empty>
        ) : (
          <LinkMap network={network}>
            <MapLegend network={network} />
          </LinkMap>
        )}
      </Panel>
      {ledger ? <LedgerPanel ledger={ledger} /> : <AlertsPanel />}
      <Panel title="Links" note="Cut and slowest first">
        <Table
          rows={links.toSorted((a, b) => Number(a.state === "up") - Number(b.state === "up") || b.delayNs - a.delayNs)}
          empty={["No links", "Links between places appear here."]}
          columns={[
            ["Direction", 3, ({ from, to }) => `${placeText(from)} to ${placeText(to)}`, "text"],
            ["Delay", 1, ({ delayNs }) => durationText(delayNs)],
            ["Lost, %", 1, ({ packets, lost }) => (packets === 0 ? UNKNOWN : ((lost / packets) * 100).toFixed(1))],
            [
              "State",
              1,
              ({ state }) => <span className={state === "up" ? "muted" : "critical"}>{labelText(state)}</span>,
            ],
          ]}
        />
      </Panel>
      <Panel title="Messages" note="Since the start">
        {status.can.includes("fault") && (
          <FaultForm example={links.length > 0 ? `cut ${links[0].from} ${links[0].to} for 30s` : "heal"} />
        )}
        <FactList
          facts={{
            Sent: numberText(messages),
            Delivered: numberText(delivered),
            "Packets resent": numberText(repeated),
            ...Object.fromEntries(drops),
          }}
        />
      </Panel>
    </div>
  );
}

function FaultForm({ example }: { example: string }): ReactNode {
  const [receipt, send] = useCommand(useFlight().status.commands);
  const [fault, setFault] = useState("");
  return (
    <form
      className="entry"
      onSubmit={(event) => {
        event.preventDefault();
        send({ kind: "fault", fault });
      }}
    >
      <div className="row">
        <input
          type="text"
          size={30}
          required
          aria-label="Network fault"
          placeholder={example}
          value={fault}
          onChange={({ target }) => setFault(target.value)}
        />
        <button className="button">Inject fault</button>
      </div>
      <Receipt status={receipt} />
    </form>
  );
}
