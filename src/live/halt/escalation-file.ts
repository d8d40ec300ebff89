import { basename } from "node:path";
import { z } from "zod";
import type { AlertName } from "../../desk/monitor/alert-kinds.ts";
import { ALERT_KINDS, SEVERITIES } from "../../desk/monitor/alert-kinds.ts";
import type { EscalationRule } from "../../desk/monitor/escalation.ts";
import { DEFAULT_ESCALATION } from "../../desk/monitor/escalation.ts";
import { alertChannel } from "../../world/scenario/desk-monitor-schema.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readText, replaceFile } from "../desk/desk-folder.ts";

const FILE = "escalation.json";

const rule = z.strictObject({
  alerts: z.array(z.enum(ALERT_KINDS.map(({ name }) => name) as [AlertName, ...AlertName[]])),
  severity: z.enum(SEVERITIES),
  afterNs: z.number(),
  /** JSON has no Infinity, and writes null. */
  repeatNs: z
    .number()
    .nullable()
    .transform((ns) => ns ?? Infinity),
  to: alertChannel,
}) satisfies z.ZodType<EscalationRule>;
const escalation = z.strictObject({ desk: z.string(), rules: z.array(rule) });

/** A desk's alert channels, so that the watcher can send alerts when the desk cannot. */
export interface DeskEscalation {
  readonly desk: string;
  readonly rules: readonly EscalationRule[];
}

export function writeEscalation(folder: DeskFolder, of: DeskEscalation): void {
  replaceFile(folder.file(FILE), `${JSON.stringify(of, undefined, 2)}\n`);
}

/** Falls back to the log if the file is unusable, so that no alert is lost. */
export function readEscalation(folder: DeskFolder): DeskEscalation {
  try {
    return escalation.parse(JSON.parse(readText(folder.file(FILE)) ?? ""));
  } catch {
    return { desk: basename(folder.path), rules: DEFAULT_ESCALATION };
  }
}
