import { ExitCode, UserError } from "../../core/errors.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { Address } from "../../live/session/open-session.ts";
import { LEASE_MS } from "../../live/standby/desk-journal-file.ts";
import { refusePairedFolder } from "../../live/standby/pair/pair-file.ts";
import { PairHost } from "../../live/standby/pair/pair-host.ts";
import { PairSuccession } from "../../live/standby/pair/pair-succession.ts";
import type { Succession } from "../../live/standby/succession.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { StartOver } from "../../live/standby/start-over.ts";
import type { SharedCode } from "../../live/code/follow-code.ts";

const SECRET_CHARS_MIN = 32;
const LEASE_MS_MIN = 100;
const LEASE_MS_MAX = 60_000;

/** The flags of `tradeswarm live` for a desk on two hosts. */
export interface PairFlags {
  readonly peer?: Address | undefined;
  readonly listen?: Address | undefined;
  readonly lease?: string | undefined;
  readonly leaseTime?: number | undefined;
  readonly withoutStandby?: "trade" | "halt" | undefined;
  readonly standby?: boolean | undefined;
}

interface HostedDesk {
  readonly folder: DeskFolder;
  readonly desk: string;
  readonly code: SharedCode;
  readonly log: (text: string) => void;
}

/** Runs a desk once, or with `--peer` again each time that it loses the lead. @returns the exit code */
export async function onEitherHost(
  flags: PairFlags,
  hosted: HostedDesk,
  run: (pair?: { readonly succession: Succession; readonly signal: AbortSignal }) => Promise<number>,
): Promise<number> {
  if (flags.peer === undefined) {
    refusePairedFolder(hosted.folder);
    return run();
  }
  const host = await openHost(flags.peer, flags, hosted);
  const succession = new PairSuccession(host);
  const { signal, release } = onInterrupt({ stopsWithReader: true });
  try {
    while (!signal.aborted) {
      await succession.prepare();
      try {
        return await run({ succession, signal });
      } catch (error) {
        if (!(error instanceof StartOver)) throw error;
        hosted.log(error.message);
      }
    }
    return ExitCode.interrupted;
  } finally {
    release();
    host.close();
  }
}

function openHost(peer: Address, flags: PairFlags, hosted: HostedDesk): Promise<PairHost> {
  const {
    listen,
    lease = process.env["TRADESWARM_LEASE"],
    leaseTime: leaseMs = LEASE_MS,
    withoutStandby = "trade",
  } = flags;
  const secret = process.env["TRADESWARM_PAIR_SECRET"] ?? "";
  if (listen === undefined) throw new UserError(`--peer needs --listen, such as --listen 0.0.0.0:${peer.port}`);
  if (lease === undefined) throw new UserError("--peer needs a Redis server for the lease: --lease redis://host:port");
  if (leaseMs < LEASE_MS_MIN || leaseMs > LEASE_MS_MAX)
    throw new UserError(`--lease-time: expected ${LEASE_MS_MIN} ms to ${LEASE_MS_MAX / 1000} s, found ${leaseMs} ms`);
  if (secret.length < SECRET_CHARS_MIN)
    throw new UserError(
      `TRADESWARM_PAIR_SECRET: expected at least ${SECRET_CHARS_MIN} characters, the same on both hosts, found ${secret.length}. Make one with: openssl rand -hex 32`,
    );
  return PairHost.open({
    ...hosted,
    peer,
    listen,
    lease,
    leaseMs,
    withoutStandby,
    secret,
    yields: flags.standby === true,
  });
}
