import { UNKNOWN, countText, durationText, labelText, numberText } from "../format.ts";
import { LinkMap, MapLegend } from "./link-map.tsx";
import { AlertsPanel } from "../deck/alerts.tsx";
import { placeText } from "../../src/network/geography/place-text.ts";
import { FaultForm } from "./fault-form.tsx";
import { LedgerPanel } from "./ledger.tsx";
import { useFlight } from "../session/flight.ts";
import { Table } from "../parts/table.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import { FactList } from "../parts/figures.tsx";
import type { LinkView } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";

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
            ["Lost, %", 1, lossText],
            [
              "State",
              1,
              ({ state }) => <span className={state === "up" ? "muted" : "critical"}>{labelText(state)}</span>,
            ],
          ]}
        />
      </Panel>
      <Panel title="Messages" note="Since the start">
        {status.can.includes("fault") && <FaultForm />}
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

/** The share of its packets that a link has lost so far. A cut link loses all, though routes soon avoid it. */
function lossText({ state, packets, lost }: LinkView): string {
  if (state === "cut") return "100.0";
  return packets === 0 ? UNKNOWN : ((lost / packets) * 100).toFixed(1);
}
