import { clockText } from "../format.ts";
import { useFetched } from "../session/fetched.ts";
import { Panel } from "../parts/panel.tsx";
import type { MomentPair } from "./same-moment.ts";
import type { OptionChange } from "../../src/runs/comparison/compare-runs.ts";
import { interventionChanges } from "./intervention-changes.ts";
import type { ReactNode } from "react";

/** The settings in which two runs differ, and what only one of them has got from outside up to the moment shown. */
export function WhatDiffers({ own, other, title }: MomentPair & { title: string }): ReactNode {
  const { folder } = other.status;
  const { value: settings, error } = useFetched<OptionChange[]>(
    `api/settings?run=${encodeURIComponent(folder)}`,
    folder,
  );
  const { only, comparedAfterNs } = interventionChanges({ own: own.now.interventions, other: other.now.interventions });
  const otherName = title.toLowerCase();
  return (
    <Panel title="What differs" note={`Up to ${clockText(own.run, own.now.timeNs)}`}>
      <div className="scroll what-differs" tabIndex={0}>
        {error !== undefined && <p className="entry warning">The settings were not compared: {error}</p>}
        {only.map(({ side, timeNs, text }, index) => (
          <div className="entry" key={index}>
            <b>{text}</b>
            <small>
              At {clockText(own.run, timeNs)}, only in {side === "own" ? "this run" : otherName}
            </small>
          </div>
        ))}
        {comparedAfterNs !== undefined && (
          <p className="entry warning">Commands up to {clockText(own.run, comparedAfterNs)} are too many to compare.</p>
        )}
        {settings?.map(({ name, a, b }) => (
          <div className="entry" key={name}>
            <b>{name}</b>
            <small>
              {a ?? "Not given"} in this run, {b ?? "not given"} in {otherName}
            </small>
          </div>
        ))}
        {settings?.length === 0 && (
          <p className="entry muted">
            {only.length === 0 && comparedAfterNs === undefined
              ? "Both have the same scenario, seed, code and commands."
              : "Both have the same scenario, seed and code."}
          </p>
        )}
      </div>
    </Panel>
  );
}
