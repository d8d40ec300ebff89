import { durationText, labelText, numberText } from "../format.ts";
import { Chain } from "./chain.tsx";
import { Panel } from "../parts/panel.tsx";
import { FactList, Meter } from "../parts/figures.tsx";
import type { LedgerView } from "../../src/runs/dashboard/state.ts";
import type { ReactNode } from "react";

const ROLES: Readonly<Record<string, string>> = { raft: "Follows", streamlet: "Votes", proofOfWork: "Mines" };
const AUDITS = {
  equal: "Balances match, sum conserved",
  behind: "Not audited while behind",
  forked: "On the losing side of a fork",
  different: "Balances differ",
  byzantine: "Byzantine, not audited",
};
const OUTAGES = {
  crashed: "Down until it restarts",
  paused: "Its messages wait",
  cutOff: "Reaches no majority",
};

export function LedgerPanel({ ledger }: { ledger: LedgerView }): ReactNode {
  const { leader, together, needed, replicas } = ledger;
  const tip = Math.max(0, ...replicas.map(({ height }) => height));
  return (
    <Panel title="Ledger" note={labelText(ledger.protocol)}>
      <Chain blocks={ledger.blocks} />
      <FactList
        facts={{
          ...(needed !== null && { Leader: leader ?? <span className="critical">Nobody</span> }),
          "Replicas in touch": (
            <span
              className={together < (needed ?? 0) ? "critical" : together < replicas.length ? "warning" : undefined}
            >
              {together} of {replicas.length}
              {needed !== null && `, ${needed} needed`}
            </span>
          ),
          "Latest time to finality": durationText(ledger.finalityNs),
          "Final batches": `${numberText(ledger.batchesFinal)} of ${numberText(ledger.batches)}`,
          "Conflicting final blocks": <span className={ledger.forks > 0 ? "critical" : undefined}>{ledger.forks}</span>,
          Reorganisations: numberText(ledger.reorganisations),
          ...Object.fromEntries(
            ledger.sums.map(({ asset, held, issued }) => [
              `Sum of ${asset}`,
              held === issued ? (
                `${numberText(held)}, conserved`
              ) : (
                <span className="critical">
                  {numberText(held)} of {numberText(issued)}
                </span>
              ),
            ]),
          ),
        }}
      />
      {replicas.map(({ name, height, audit, outage }) => (
        <div className="entry" key={name}>
          <div className="row spread">
            <b>{name}</b>
            {outage !== undefined ? (
              <span className="tag critical">{labelText(outage)}</span>
            ) : name === leader ? (
              <span className="tag">Leads</span>
            ) : (
              <small>{ledger.protocol === "raft" && leader === null ? "Has no leader" : ROLES[ledger.protocol]}</small>
            )}
          </div>
          {audit !== "byzantine" && <Meter share={height / Math.max(1, tip)} warnsFrom={Infinity} />}
          <div className="row spread muted">
            <span>
              {audit !== "byzantine" && `Block ${numberText(height)}`}
              {audit !== "byzantine" && audit !== "forked" && tip - height > 1 && (
                <span className="warning">, {tip - height} behind</span>
              )}
            </span>
            <span className={audit === "different" || audit === "forked" ? "critical" : undefined}>
              {outage !== undefined && (audit === "equal" || audit === "behind") ? OUTAGES[outage] : AUDITS[audit]}
            </span>
          </div>
        </div>
      ))}
    </Panel>
  );
}
