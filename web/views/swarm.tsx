import { clockText, countText, labelText, numberText, percentText, UNKNOWN } from "../format.ts";
import { agentTitle } from "../member-names.ts";
import { useFlight } from "../session/flight.ts";
import { SwarmMapPanel } from "../deck/swarm-map.tsx";
import { Meter, Profit } from "../parts/figures.tsx";
import { Panel } from "../parts/panel.tsx";
import { Table, type Column } from "../parts/table.tsx";
import { type ReactNode, useState } from "react";

export function SwarmView(): ReactNode {
  const {
    run,
    now: { swarm, network },
  } = useFlight();
  const [search, setSearch] = useState("");
  const talks = (swarm?.talks ?? [])
    .filter(({ from, to, type, text }) => `${from} ${to} ${type} ${text}`.toLowerCase().includes(search.toLowerCase()))
    .sort((a, b) => a.from.localeCompare(b.from) || a.to.localeCompare(b.to));
  return (
    <div className="view swarm">
      <PeersPanel />
      <Panel
        title="Messages"
        note={
          swarm?.unlisted
            ? `${countText(swarm.unlisted, "message")} of further agents are not listed`
            : "The latest of each type, and the orders that its receiver sent in answer"
        }
      >
        <div className="searchable">
          <input
            type="search"
            aria-label="Search messages"
            placeholder="Agent, type or words"
            value={search}
            onChange={({ target }) => setSearch(target.value)}
          />
          <Table
            rows={talks}
            rowPx={42}
            empty={["No messages", "Messages, notes and signals between agents appear here."]}
            minor={["Count", "Orders", "Last"]}
            columns={[
              [
                "What",
                60,
                ({ text }) => (
                  <p className="sentence" title={text}>
                    {text}
                  </p>
                ),
                "text",
              ],
              [
                "To",
                18,
                ({ to, type }) => (
                  <>
                    {agentTitle(to)}
                    <small className="clip" title={type}>
                      {type}
                    </small>
                  </>
                ),
                "text",
              ],
              ["Count", 9, ({ count }) => numberText(count)],
              ["Orders", 9, ({ orders }) => (orders > 0 ? <b>{numberText(orders)}</b> : UNKNOWN)],
              ["Last", 11, ({ timeNs }) => clockText(run, timeNs)],
            ]}
          />
        </div>
      </Panel>
      {network !== undefined && network.conversations.length > 0 && <SwarmMapPanel />}
    </div>
  );
}

/** Who is trusted, and who gets what of a coalition's profit. */
export function PeersPanel(): ReactNode {
  const { run, now } = useFlight();
  const { talks = [], distrusted = [], shares = [] } = now.swarm ?? {};
  const names = new Set([
    ...distrusted.map(({ peer }) => peer),
    ...shares.map(({ agent }) => agent),
    ...talks.map(({ from }) => from),
  ]);
  const outageOf = (agent: string): string | undefined => {
    const host = now.agents.find(({ name }) => name === agent)?.desk ?? agent;
    return now.network?.residents.find(({ name }) => name === host)?.outage;
  };
  const rows = [...names].sort().map((name) => ({
    name,
    outage: outageOf(name),
    doubt: distrusted.find(({ peer }) => peer === name),
    share: shares.find(({ agent }) => agent === name),
  }));
  const total = shares.reduce((sum, { tickLots }) => sum + Math.max(0, tickLots), 0);
  const units = new Set(run.markets.map(({ tick, lot, multiplier = 1 }) => Number(tick) * Number(lot) * multiplier));
  const [unit] = units;
  const ofCoalition: Column<(typeof rows)[number]>[] = [
    [
      "Share",
      16,
      ({ share }) =>
        share && total > 0 ? (
          <>
            {percentText(Math.max(0, share.tickLots) / total)}
            <Meter share={Math.max(0, share.tickLots) / total} warnsFrom={Infinity} />
          </>
        ) : (
          UNKNOWN
        ),
    ],
    [
      units.size === 1 ? "Profit" : "Ticks × lots",
      24,
      ({ share }) =>
        share && (
          <>
            <Profit value={String(share.tickLots * (units.size === 1 ? unit : 1))} />
            <small>{countText(share.deals, "deal")}</small>
          </>
        ),
    ],
  ];
  return (
    <Panel
      title={shares.length > 0 ? "Coalition" : "Trust"}
      note={shares.length > 0 && "Shapley shares, less unwinding"}
    >
      <Table
        rows={rows}
        rowPx={42}
        empty={["No peers", "No agent has spoken yet."]}
        columns={[
          [
            "Agent",
            16,
            ({ name, outage }) => (
              <>
                <b title={name}>{name}</b>
                {outage !== undefined && <small className="clip critical">{labelText(outage)}</small>}
              </>
            ),
            "text",
          ],
          [
            "Trust",
            44,
            ({ doubt }) =>
              doubt ? (
                <div title={doubt.by.join(", ")}>
                  <span className="warning">
                    Distrusted by {doubt.count > 3 ? countText(doubt.count, "agent") : doubt.by.join(", ")}
                  </span>
                  <small className="clip">{doubt.reason}</small>
                </div>
              ) : (
                <span className="muted">Trusted</span>
              ),
            "text",
          ],
          ...(shares.length > 0 ? ofCoalition : []),
        ]}
      />
    </Panel>
  );
}
