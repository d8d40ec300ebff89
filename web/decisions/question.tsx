import { durationText } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { FactList } from "../parts/figures.tsx";
import { Empty, Panel } from "../parts/panel.tsx";
import type { DecisionEntry } from "./entries.ts";
import type { DecisionRecord } from "../../src/runs/decisions/decision-record.ts";
import {
  isTextList,
  orderSteps,
  orderStepText,
  ownPrompt,
  unusedReply,
  valueText,
} from "../../src/runs/decisions/question-parts.ts";
import type { ReactNode } from "react";

/** A strategy's question to an adviser, with links to the questions before and after it. */
export function QuestionPanel({ record, all }: { record: DecisionRecord; all: readonly DecisionEntry[] }): ReactNode {
  const { go } = useFlight();
  const earlier = all.filter((entry) => entry.record?.id === record.wokenBy[0]);
  const later = all.filter((entry) => entry.record?.wokenBy[0] === record.id);
  const link = (label: string, entry: DecisionEntry): ReactNode => (
    <button key={entry.key} className="button" onClick={() => go({ decision: entry.key })}>
      {label} {entry.record?.adviser}
    </button>
  );
  return (
    <Panel title="Question" note={`To ${record.adviser}${record.tag === undefined ? "" : `, tag ${record.tag}`}`}>
      <Question record={record} />
      <div className="stack">
        {earlier.map((entry) => link("Asked after the answer of", entry))}
        {later.map((entry) => link("Led to a question to", entry))}
      </div>
    </Panel>
  );
}

export function AdvicePanel({ record }: { record: DecisionRecord }): ReactNode {
  return (
    <Panel title="Answer" note={(record.latencyNs ?? 0) > 0 && `After ${durationText(record.latencyNs)}`}>
      <Answer record={record} />
      <div className="stack">
        {orderSteps(record).map((order, index) => (
          <b key={index}>Order: {orderStepText(order)}</b>
        ))}
      </div>
    </Panel>
  );
}

/** For the view of a trade. */
export function OpeningAdvicePanel({ record }: { record: DecisionRecord }): ReactNode {
  return (
    <Panel title="The answer that opened it" note={record.adviser}>
      <Answer record={record} />
      <Question record={record} />
    </Panel>
  );
}

function Question({ record }: { record: DecisionRecord }): ReactNode {
  return (
    <>
      <p className="stack prose">{ownPrompt(record)}</p>
      <Fields fields={record.snapshot} />
    </>
  );
}

function Answer({ record }: { record: DecisionRecord }): ReactNode {
  const { answer, failure } = record;
  const reply = unusedReply(record);
  if (answer === undefined) return <Empty title="No answer yet">It is on its way, or the run ended first.</Empty>;
  return (
    <>
      {failure !== null && (
        <div className="stack">
          <b className="warning">No usable answer: {failure.message}</b>
          {reply !== undefined && <p>The model said: {reply}</p>}
          <small>The strategy got its “otherwise”:</small>
        </div>
      )}
      <Fields fields={answer} />
    </>
  );
}

/** Names are shown as the strategy has spelled them. */
function Fields({ fields }: { fields: Readonly<Record<string, unknown>> }): ReactNode {
  return Object.entries(fields).map(([name, value]) =>
    isTextList(value) ? (
      value.map(({ text, ageMs }, index) => (
        <div className="entry foreign" key={`${name} ${index}`}>
          <small>
            {name}, {durationText(ageMs * 1e6)} old
          </small>
          <p>{text}</p>
        </div>
      ))
    ) : (
      <FactList key={name} facts={{ [name]: valueText(value) }} />
    ),
  );
}
