import { setTimeout as sleep } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { ExitCode } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { HeartbeatWatch } from "../../desk/monitor/heartbeat-watch.ts";
import { CHANGED_JOURNAL, WATCHER } from "../../desk/monitor/kill-sources.ts";
import { AlertSender } from "../../live/alerts/alert-sender.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { endWriter, mayBeAlive, readHeartbeat } from "../../live/desk/heartbeat.ts";
import { chatsOf } from "../../desk/monitor/escalation.ts";
import { readEscalation } from "../../live/halt/escalation-file.ts";
import { HaltAlerts } from "../../live/halt/halt-alerts.ts";
import { haltFromOutside } from "../../live/halt/halt-from-outside.ts";
import { JournalWatch } from "../../live/halt/journal-watch.ts";
import { DEFAULT_WATCH_POLICY } from "../../live/halt/watch-policy.ts";
import { findDesk } from "./find-desk.ts";
import { haltText, isHalted } from "./halt-text.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { createTerminal, styled } from "../shell/terminal.ts";
import type { ProcessBeat } from "../../live/desk/heartbeat.ts";
import { type ExchangeContact, findContact } from "../../live/desk/venue-contact.ts";
import { announceExchanges } from "../../live/exchange-link/exchange-text.ts";
import { askPeer } from "../../live/standby/pair/ask-peer.ts";
import { HAS_PARENT_OWNER, isDisowned } from "../../live/desk/folder-owner.ts";

export interface WatchCommandOptions {
  readonly desk?: string | undefined;
  readonly hangsAfter?: number | undefined;
  readonly goneAfter?: number | undefined;
  readonly endsProcess?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

const LOOK_MS = 100;
/** The desk runs on the market's clock, which the watcher does not have. */
const watcherNs = (): Nanos => Math.round(performance.now()) * NS_PER_MILLISECOND;

/** `tradeswarm watch` runs until it is interrupted. @returns the exit code */
export async function watchCommand(options: WatchCommandOptions): Promise<number> {
  const terminal = createTerminal({ quiet: options.quiet });
  // The desk may be on its way still.
  const folder = options.desk === undefined ? findDesk(undefined) : new DeskFolder(options.desk);
  const { hangsAfterMs, goneAfterMs } = DEFAULT_WATCH_POLICY;
  const watch = new HeartbeatWatch({
    hangsAfterMs: options.hangsAfter ?? hangsAfterMs,
    goneAfterMs: options.goneAfter ?? goneAfterMs,
  });
  const journal = new JournalWatch(folder.journal);
  const sender = new AlertSender({ log: (line, fields) => terminal.log(line, fields), onOutcome: () => undefined });
  const alerts = new HaltAlerts(folder, (desk, notification) => sender.send(desk, notification));
  const interrupt = onInterrupt();
  terminal.log(`watching ${folder.path}${readHeartbeat(folder) === undefined ? ", where no desk has traded yet" : ""}`);
  // Both are remembered, so that a desk whose folder is lost can still be halted.
  let beat: ProcessBeat | undefined;
  let contact = findContact(folder);
  let loadedCode: string | undefined;
  // The parent command has seen that the writer of this beat does not run, so the new desk gets the time for a start.
  const staleMs = HAS_PARENT_OWNER ? readHeartbeat(folder)?.atMs : undefined;
  const isAlive = (): boolean => beat !== undefined && beat.atMs !== staleMs && mayBeAlive(beat);
  while (!interrupt.signal.aborted) {
    const lifeBefore = beat?.life;
    beat = readHeartbeat(folder) ?? beat;
    if (beat?.life !== lifeBefore) for (const chat of chatsOf(readEscalation(folder).rules)) sender.prepare(chat);
    contact = findContact(folder) ?? contact;
    if (contact !== undefined && "exchanges" in contact && loadedCode !== brokerCodeOf(contact.exchanges)) {
      // A watcher without keys, or without the code of a user's broker, would fail only when it is needed.
      const { accessExchange } = await import("../../live/exchange-link/exchange-access.ts");
      for (const spec of contact.exchanges) await accessExchange(spec);
      if (options.desk !== undefined && loadedCode === undefined) announceExchanges(contact);
      loadedCode = brokerCodeOf(contact.exchanges);
    }
    const nowMs = performance.now();
    const silence = watch.look(beat, nowMs, isAlive);
    const reason = silence ?? (beat?.state === "trading" ? journal.look(nowMs) : undefined);
    const { leader } = reason === undefined ? {} : await askPeer(folder);
    if (isDisowned(folder)) break;
    if (beat !== undefined && leader !== undefined) {
      terminal.log(`${reason}; ${leader} has taken over`);
      if (options.endsProcess === true) endWriter(beat);
    } else if (beat !== undefined && reason !== undefined) {
      terminal.log(`${styled("red", "HALT", process.stderr)}: ${reason}`);
      const halt = await haltFromOutside(folder, silence === undefined ? CHANGED_JOURNAL : WATCHER, contact, {
        maySend: () => !isDisowned(folder),
      });
      if (isDisowned(folder)) break;
      const outcome = haltText(halt);
      terminal.log(outcome);
      // A terminal's colours are nothing for a webhook.
      const detail = [reason, ...stripVTControlCharacters(outcome).split("\n")].join("; ");
      alerts.raise(beat.life, detail, watcherNs());
      if (!isHalted(halt)) watch.again(performance.now());
      if (options.endsProcess === true) endWriter(beat);
    }
    alerts.tick(watcherNs());
    // An interrupt ends the pause, which is no error.
    await sleep(LOOK_MS, undefined, { signal: interrupt.signal }).catch(() => undefined);
  }
  interrupt.release();
  journal.close();
  await sender.close();
  return interrupt.signal.aborted ? ExitCode.interrupted : ExitCode.ok;
}

/** It changes with each version of a user's broker, and is empty without one. */
function brokerCodeOf(exchanges: readonly ExchangeContact[]): string {
  return exchanges.flatMap(({ brokerCopies = {} }) => Object.values(brokerCopies)).join();
}
