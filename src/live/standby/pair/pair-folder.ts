import { hkdfSync, randomUUID } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { UserError } from "../../../core/errors.ts";
import { connect, isBusy, isSyncFailure, readable } from "../../../store/desk-journal/journal-database.ts";
import { JournalReplica } from "../../../store/desk-journal/journal-replica.ts";
import type { DeskFolder } from "../../desk/desk-folder.ts";
import { Heartbeat, readHeartbeat } from "../../desk/heartbeat.ts";
import { KillLatch } from "../../desk/kill-latch.ts";
import type { Address } from "../../session/open-session.ts";
import type { Pairing } from "./pair-file.ts";
import { readPairing, writePairing } from "./pair-file.ts";
import type { Update } from "./pair-messages.ts";
import { claimFolder } from "../../desk/folder-owner.ts";
import type { SharedCode } from "../../code/follow-code.ts";

export interface PairFolderOptions {
  readonly folder: DeskFolder;
  readonly desk: string;
  readonly peer: Address;
  readonly secret: string;
  readonly code?: SharedCode | undefined;
}

/** One host's copy of a desk's state. Only one process can have it open. */
export class PairFolder {
  readonly replica: JournalReplica;
  readonly latch: KillLatch;
  pairing: Pairing;
  /** Increases when the journal or the code changes in a way that a desk which has read it cannot follow. */
  generation = 0;
  readonly #folder: DeskFolder;
  readonly #code: SharedCode | undefined;
  readonly #lock: DatabaseSync;
  readonly #inode: number;
  #hasSyncFailed = false;

  /** @throws {UserError} if the folder is in use, or cannot be written */
  constructor({ folder, desk, peer, secret, code }: PairFolderOptions) {
    folder.create();
    this.#folder = folder;
    this.#code = code;
    this.#lock = lock(folder);
    const found = readPairing(folder);
    if (found === undefined) claimFolder(folder);
    // A new journal must not pass for the one that the lease names.
    const { host, partner } = found && existsSync(folder.journal) ? found : { host: randomUUID(), partner: undefined };
    const key = Buffer.from(hkdfSync("sha256", secret, "tradeswarm pair", desk, 32)).toString("hex");
    this.pairing = { format: 1, host, partner, peer, key };
    writePairing(folder, this.pairing);
    this.replica = new JournalReplica(folder.journal, desk);
    this.#inode = statSync(folder.journal).ino;
    this.latch = new KillLatch(folder);
  }

  /** Remembers the host with which the journal is shared. */
  pairWith(partner: string): void {
    if (partner === this.pairing.partner) return;
    const pairing = { ...this.pairing, partner };
    writePairing(this.#folder, pairing);
    this.pairing = pairing;
  }

  /** Tells this host's watcher that no heartbeat is due, after a crash as leader. */
  endHeartbeat(): void {
    const beat = readHeartbeat(this.#folder);
    if (beat?.state !== "trading") return;
    const heartbeat = new Heartbeat(this.#folder, beat.life);
    heartbeat.write("ended");
    heartbeat.close();
  }

  /** Makes a leader's update durable. @throws {Error} if it cannot */
  store({ changes, latch, code }: Update, leader: string): void {
    const path = this.#folder.journal;
    if (this.#hasSyncFailed || statSync(path, { throwIfNoEntry: false })?.ino !== this.#inode)
      throw new UserError(`${path} is gone or could not be synced: check the disk, then restart the standby`);
    try {
      const { term, market, number } = this.replica.position;
      if (changes !== undefined && changes.term < term)
        throw new UserError(`${path} is of epoch ${term}, later than the leader's ${changes.term}`);
      if (code !== undefined && this.#code?.receive(code) === true) this.generation++;
      if (latch !== undefined && latch !== this.latch.text) this.latch.text = latch;
      if (changes !== undefined) {
        const isForeign = changes.market !== market || leader !== this.pairing.partner;
        if (changes.replaces && isForeign && number > 0) this.replica.archive();
        this.replica.apply(changes);
        if (changes.replaces || changes.term !== term) this.generation++;
      }
      this.pairWith(leader);
    } catch (error) {
      this.#hasSyncFailed = isSyncFailure(error);
      throw readable(path, error);
    }
  }

  close(): void {
    this.replica.close();
    this.#lock.close();
  }
}

/** The system releases the lock when its holder dies. */
function lock(folder: DeskFolder): DatabaseSync {
  const path = folder.file("pair.lock");
  const database = connect(path);
  try {
    database.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    return database;
  } catch (error) {
    database.close();
    throw isBusy(error)
      ? new UserError(`another process uses ${folder.path}: each host needs a folder of its own`)
      : readable(path, error);
  }
}
