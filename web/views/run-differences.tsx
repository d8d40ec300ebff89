import { withTrueMinus } from "../format.ts";
import { useFetched } from "../session/fetched.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import type { ComparisonTables } from "../../src/runs/comparison/comparison-tables.ts";
import type { ReactNode } from "react";

/** The figures of two runs side by side, with the options, the lines and the first trade that differ. */
export function RunDifferences({ a, b }: { a: string; b: string }): ReactNode {
  const query = new URLSearchParams({ a, b }).toString();
  const { value, error } = useFetched<ComparisonTables>(`api/differences?${query}`, undefined);
  if (value === undefined)
    return (
      <Panel title="Differences">
        <Empty title={error ? "Not compared" : "Loading"}>{error}</Empty>
      </Panel>
    );
  const { runs, profits, warnings, figures, options, code, trade, sames } = value;
  return (
    <Panel title="Differences">
      <div className="differences">
        {warnings.map((warning) => (
          <p key={warning} className="banner" role="alert">
            {warning}
          </p>
        ))}
        {runs.map(([letter, run, period], at) => (
          <p key={letter}>
            <b>{letter}</b> {run}
            <br />
            <span className="muted">{period}</span>
            <br />
            {withTrueMinus(profits[at])}
          </p>
        ))}
        <Cells title="Figures" rows={figures.map((row) => row.map(withTrueMinus))} />
        <Cells title="Options that differ" rows={options} />
        {code.map(({ title, lines, remark }, file) => (
          <section key={file}>
            <h3>Lines that differ: {title}</h3>
            {lines.map(({ side, line, text }) => (
              <div key={`${side}${line}`} className={`line of-${side}`}>
                <span>
                  {side.toUpperCase()} {line}
                </span>
                <code>{text}</code>
              </div>
            ))}
            {remark && <p className="muted">{remark}</p>}
          </section>
        ))}
        <Cells title="The first trade that differs" rows={trade} />
        {sames.length > 0 && <p className="muted">{sames.join(" ")}</p>}
      </div>
    </Panel>
  );
}

function Cells({ title, rows }: { title: string; rows: ComparisonTables["figures"] }): ReactNode {
  if (rows.length === 0) return null;
  const [head, ...body] = rows;
  return (
    <section>
      <h3>{title}</h3>
      <table aria-label={title}>
        <thead>
          <tr>
            {head.map((cell, column) =>
              cell === "" ? (
                <td key={column} />
              ) : (
                <th key={column} scope="col">
                  {cell}
                </th>
              ),
            )}
          </tr>
        </thead>
        <tbody>
          {body.map(([name, ...cells]) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              {cells.map((cell, column) => (
                <td key={column}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
