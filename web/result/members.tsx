import { withTrueMinus } from "../format.ts";
import { useFlight } from "../session/flight.ts";
import { lineColour, lineDash } from "../parts/drawing.ts";
import { Profit, Swatch } from "../parts/figures.tsx";
import { Panel } from "../parts/panel.tsx";
import { SeriesChart } from "../parts/series-chart.tsx";
import { type Column, Table } from "../parts/table.tsx";
import { numberText, percentText, signed } from "../../src/core/figure-text.ts";
import type { MemberResult } from "../../src/results/performance/member-results.ts";
import { type ReactNode, useMemo } from "react";
import type UPlot from "uplot";

const WITHOUT = "Without it";

/** Each member's profit over the backtest, in the colours of the members' table. */
export function MemberCurvesPanel({ members }: { members: readonly MemberResult[] }): ReactNode {
  const { now, history } = useFlight().live;
  const data = useMemo((): UPlot.AlignedData => {
    const columns = members.map((member) => now.agents.findIndex(({ name }) => name === member.name));
    return [
      history.points.map(({ timeNs }) => timeNs),
      ...columns.map((column) => history.points.map(({ profits }) => profits[column] ?? null)),
    ];
  }, [history.points, members]);
  return (
    <Panel title="P&L by member">
      <SeriesChart label="Each member’s profit over the whole run" colour="each" data={data} />
    </Panel>
  );
}

export function MembersPanel({ members }: { members: readonly MemberResult[] }): ReactNode {
  const { go } = useFlight();
  const showTrades = ({ name }: MemberResult): void =>
    go({ view: "trades", member: name, trade: undefined, fill: undefined });
  const gainText = (share: number | null): string => withTrueMinus(signed(percentText(share)));
  const hasReruns = members.some(({ without }) => without !== null);
  const nameCell = (member: MemberResult): ReactNode => (
    <button className="member" title={`The trades of ${member.name}`} onClick={() => showTrades(member)}>
      <Swatch colour={lineColour(members.indexOf(member))} dash={lineDash(members.indexOf(member))}>
        <b>{member.name}</b>
      </Swatch>
    </button>
  );
  const without: Column<MemberResult> = [WITHOUT, 15, (member) => gainText(member.without?.return ?? null)];
  return (
    <Panel title="Members" note={hasReruns && `“${WITHOUT}” is the swarm’s return with that weight at 0`}>
      <Table
        rows={members}
        rowPx={members.length > 6 ? 26 : 34}
        onRow={showTrades}
        empty={["No members", "A swarm’s members appear here."]}
        minor={["Weight", "Drawdown", "Sharpe"]}
        unitPx={6}
        columns={[
          ["Member", 34, nameCell, "text"],
          ["Weight", 10, ({ weight }) => percentText(weight)],
          ["P&L", 18, ({ profit }) => <Profit value={profit.toFixed(8)} />],
          ["Return", 14, (member) => gainText(member.return)],
          ["Drawdown", 12, ({ drawdown }) => withTrueMinus(percentText(drawdown))],
          ["Sharpe", 9, ({ sharpe }) => withTrueMinus(numberText(sharpe))],
          ...(hasReruns ? [without] : []),
        ]}
      />
    </Panel>
  );
}
