import { EarlierButton } from "../time/earlier.tsx";
import { clockText, quantityText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { useFlight } from "../session/flight.ts";
import { atEvent, atTime } from "../session/address.ts";
import { useKeys } from "../session/keys.ts";
import { Empty, Panel, Tabs } from "../parts/panel.tsx";
import { DecisionList, VerdictTag } from "./decision-list.tsx";
import { AnswerPanel, CostPanel, InputsPanel } from "./reasoning.tsx";
import { type DecisionEntry, entryReason, entryTitle, ordersOf, refusalOf, useEntries } from "./entries.ts";
import { FillsPanel, OutcomePanel, VerdictPanel } from "./consequences.tsx";
import { type ReactNode, useMemo, useRef, useState } from "react";
import { AdvicePanel, QuestionPanel } from "./question.tsx";
import { isRefusal } from "../../src/runs/decisions/question-parts.ts";
import type { History, Row } from "../../src/runs/dashboard/state.ts";

const FILTERS: Readonly<Record<string, (entry: DecisionEntry) => boolean>> = {
  All: () => true,
  Filled: ({ intents, record }) =>
    intents.some(({ filledLots }) => filledLots > 0) || (record?.adviser !== undefined && record.fills.length > 0),
  "Cut, denied": (entry) => refusalOf(entry) !== undefined || ordersOf(entry).some(isRefusal),
};

/** Of the two tables, the one whose older rows are missed first. An adviser may be asked far more often than orders are sent. */
function firstToEnd({ decisions, intents }: History): History["decisions" | "intents"] {
  const cutAt = (oldest: Row | undefined): number => (oldest !== undefined && oldest.id > 0 ? oldest.event : -1);
  return cutAt(decisions.at(0)) > cutAt(intents.at(0)) ? decisions : intents;
}

export function DecisionsView(): ReactNode {
  const { run, history, address } = useFlight();
  const all = useEntries();
  const [filter, setFilter] = useState(0);
  const [search, setSearch] = useState("");
  const input = useRef<HTMLInputElement>(null);
  useKeys({ "/": () => input.current?.focus() });
  const entries = useMemo(
    () =>
      all
        .filter(Object.values(FILTERS)[filter])
        .filter(
          (each) =>
            search === "" ||
            `${each.agent} ${entryTitle(run, each)} ${entryReason(each)} ${factsText(each)}`
              .toLowerCase()
              .includes(search.toLowerCase()),
        ),
    [run, all, filter, search],
  );
  const entry = address.decision === undefined ? entries.at(0) : all.find(({ key }) => key === address.decision);
  return (
    <div className={entry ? "view decisions" : "view no-decision"}>
      <Panel
        title="Decisions"
        note={<EarlierButton rows={firstToEnd(history)} />}
        tabs={<Tabs labels={Object.keys(FILTERS)} selected={filter} onSelect={setFilter} />}
      >
        <div className="searchable">
          <input
            ref={input}
            type="search"
            aria-label="Search decisions"
            placeholder="Agent, symbol or reason"
            value={search}
            onChange={({ target }) => setSearch(target.value)}
          />
          <DecisionList entries={entries} selected={entry?.key} />
        </div>
      </Panel>
      {entry ? (
        <>
          <Heading entry={entry} />
          {entry.record?.adviser === undefined ? (
            <>
              <InputsPanel entry={entry} />
              <AnswerPanel entry={entry} />
            </>
          ) : (
            <>
              <QuestionPanel record={entry.record} all={all} />
              <AdvicePanel record={entry.record} />
            </>
          )}
          <VerdictPanel entry={entry} />
          <FillsPanel entry={entry} />
          <OutcomePanel entry={entry} />
          <CostPanel entry={entry} />
        </>
      ) : (
        <Panel title="Decision">
          <Empty title="No decision to show">
            Choose one from the list, or move the timeline: the list holds the latest decisions before the moment shown.
          </Empty>
        </Panel>
      )}
    </div>
  );
}

function factsText({ record }: DecisionEntry): string {
  return record?.adviser === undefined ? "" : JSON.stringify(record.snapshot);
}

function Heading({ entry }: { entry: DecisionEntry }): ReactNode {
  const { run, market, status, go } = useFlight();
  const intent = entry.intents.at(0);
  return (
    <div className="decision-head">
      <div>
        <h2 className="figure">{entryTitle(run, entry)}</h2>
        <p>
          <b>{agentText(entry.agent)}</b> at {clockText(run, entry.timeNs)} <VerdictTag entry={entry} />
        </p>
      </div>
      {intent && (
        <div className="funnel">
          {Object.entries({ Asked: intent.lots, Allowed: intent.allowedLots, Filled: intent.filledLots }).map(
            ([label, lots]) => (
              <div key={label} className="row spread" style={{ backgroundSize: `${(lots / intent.lots) * 100}%` }}>
                {label}
                <b>{quantityText(run, intent.market, lots)}</b>
              </div>
            ),
          )}
        </div>
      )}
      {/* The timeline does not reach an earlier start. */}
      {status.can.includes("seek") && entry.event > 0 && (
        <div className="row">
          <button
            className="button"
            onClick={() =>
              go({
                ...atEvent((intent ?? entry).event),
                view: "deck",
                market: String(intent?.market ?? market),
                decision: entry.key,
              })
            }
          >
            Show on chart
          </button>
          <button className="button" onClick={() => go({ ...atTime(entry.timeNs), decision: entry.key, play: "1" })}>
            Replay from here
          </button>
        </div>
      )}
    </div>
  );
}
