import { clockText, labelText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { useFlight } from "../session/flight.ts";
import { useKeys } from "../session/keys.ts";
import { useVisibleRows } from "../parts/table.tsx";
import { Empty } from "../parts/panel.tsx";
import { Profit } from "../parts/figures.tsx";
import { type DecisionEntry, entryReason, entryTitle, refusalOf } from "./entries.ts";
import { type ReactNode, useEffect } from "react";

const ROW_PX = 50;

export function DecisionList({
  entries,
  selected,
}: {
  entries: readonly DecisionEntry[];
  selected?: string | undefined;
}): ReactNode {
  const { run, status, go } = useFlight();
  const { ref, indexes, abovePx, belowPx, reveal } = useVisibleRows({ count: entries.length, rowPx: ROW_PX });
  const current = entries.findIndex(({ key }) => key === selected);
  const select = (index: number): void => {
    if (index in entries) go({ view: "decisions", decision: entries[index].key });
  };
  useKeys({ j: () => select(current + 1), k: () => select(current - 1) });
  useEffect(() => {
    if (current >= 0) reveal(current);
  }, [selected, status.phase]);
  return (
    <div className="scroll" ref={ref}>
      {entries.length === 0 && <Empty title="No decisions">Orders and decisions of your agents appear here.</Empty>}
      <div style={{ paddingTop: abovePx, paddingBottom: belowPx }}>
        {indexes.map((index) => {
          const entry = entries[index];
          return (
            <button
              key={selected === undefined ? index : entry.key}
              className="entry"
              style={{ height: ROW_PX }}
              aria-current={index === current}
              onClick={() => select(index)}
            >
              <span className="row spread">
                <span className="row">
                  <b className="clip">{entryTitle(run, entry)}</b>
                  <VerdictTag entry={entry} />
                </span>
                {entry.record?.outcome && entry.intents.length > 0 && <Profit value={entry.record.outcome.profit} />}
              </span>
              <small className="clip">
                {clockText(run, entry.timeNs)} {agentText(entry.agent)}{" "}
                <span className="muted">{entryReason(entry)}</span>
              </small>
            </button>
          );
        })}
      </div>
    </div>
  );
}

export function VerdictTag({ entry }: { entry: DecisionEntry }): ReactNode {
  const refusal = refusalOf(entry);
  if (refusal !== undefined) return <span className="tag warning">{labelText(refusal.verdict)}</span>;
  if (entry.record?.adviser !== undefined && entry.record.failure !== null)
    return <span className="tag warning">Otherwise</span>;
  return entry.intents.length > 0 && <span className="tag">{labelText(entry.intents[0].status)}</span>;
}
