import { UNKNOWN, durationText, labelText, numberText } from "../format.ts";
import { useFlight } from "../session/flight.ts";

import { Table } from "../parts/table.tsx";
import { Panel } from "../parts/panel.tsx";
import { FactList } from "../parts/figures.tsx";
import type { ReactNode } from "react";

export function SystemView(): ReactNode {
  const { live, status, desk } = useFlight();
  return (
    <div className="view system">
      <Panel title="Process" note="Now">
        <FactList
          facts={{
            Folder: status.folder,
            State: labelText(status.phase),
            Events: numberText(live.now.event),
            "Events a second": status.phase === "ended" ? UNKNOWN : numberText(Math.round(status.eventsPerSecond)),
            Memory: `${numberText(Math.round(status.memoryBytes / 1e6))} MB`,
          }}
        />
      </Panel>
      <Panel title="Market data" note={desk && `The desk lags by ${durationText(desk.lagNs)}`}>
        <Table
          rows={desk?.feeds ?? []}
          empty={["No feeds", "A desk’s market data feeds appear here."]}
          columns={[
            ["Feed", 1, ({ name }) => name, "text"],
            ["Messages", 1, ({ messages }) => numberText(messages)],
            ["Gaps", 1, ({ gaps }) => numberText(gaps)],
            ["Delay above the least, p99", 2, ({ delayP99Ns }) => durationText(delayP99Ns)],
          ]}
        />
      </Panel>
      <Panel title="Commands">
        <Table
          rows={status.commands.toReversed()}
          empty={["No commands", "Commands sent from the dashboard appear here."]}
          columns={[
            ["Kind", 1, ({ kind }) => labelText(kind), "text"],
            ["State", 1, ({ state }) => labelText(state), "text"],
            [
              "Detail",
              3,
              ({ asked, detail }) => {
                const text = [asked, detail].filter(Boolean).join(" · ");
                return <span title={text}>{text}</span>;
              },
              "text",
            ],
          ]}
        />
      </Panel>
    </div>
  );
}
