import type { Report, Severity } from "./finding.ts";
import type { Effect, Trace, Write } from "./trace.ts";
import type { TracedContract } from "./traced-contract.ts";
import { comesFrom, type Guard, overlaps, type Value } from "./value.ts";

/** What a stranger can do, to follow "anyone can call f() and". */
type Exposure = readonly [severity: Severity, action: string];

/** Reports `tx.origin` checks, open initialisers, and dangerous functions that never check their caller. */
export function checkAccessControl(contract: TracedContract, report: Report): void {
  const roles = contract.entries.flatMap((entry) => [
    ...entry.all.guards,
    ...entry.all.calls.flatMap(({ before }) => before.guards),
  ]);
  for (const entry of contract.entries) {
    for (const site of entry.txOriginChecks) {
      const admits = [...entry.all.calls, ...entry.all.writes, entry.here].some(
        ({ before }) => before.guards.length > 0,
      );
      const reason = `${entry.name} identifies its caller by tx.origin, so any contract that this account calls can act in its name`;
      report(site, "tx-origin", admits ? "high" : "low", reason);
    }
    if (entry.history === undefined) continue;
    const writes = unguarded(entry, entry.all.writes).filter(({ isRemote }) => !isRemote);
    const rule = contract.isInitializer(entry) ? "open-initializer" : "missing-guard";
    const checkWrites = rule === "open-initializer" ? openInitializer : exposedState;
    const exposures = [
      ...exposedCode(contract, entry),
      ...checkWrites(contract, entry, writes, roles),
      ...exposedFunds(contract, entry),
    ];
    for (const [severity, action] of exposures)
      report(contract.siteOf(entry), rule, severity, `anyone can call ${entry.name} and ${action}`);
  }
}

function unguarded<T extends Effect>(entry: Trace, effects: readonly T[]): T[] {
  return effects.filter((effect) => entry.guardsOf(effect).length === 0);
}

function openInitializer(
  contract: TracedContract,
  entry: Trace,
  writes: readonly Write[],
  roles: readonly Guard[],
): Exposure[] {
  const role = writes.find(({ slot }) => overlaps(roles, slot));
  const setting = role ?? writes.find(({ keys, value }) => keys === undefined && comesFrom(value, "input", "sender"));
  if (setting === undefined) return [];
  const latches = writes
    .filter(({ slot, keys }) => keys === undefined && overlaps(entry.all.checks, slot))
    .map(({ slot }) => slot);
  if (latches.length === 0) return [["high", `set ${setting.slot}, at any time and repeatedly`]];
  // As `_disableInitializers()` does.
  if (contract.constructors.some(({ all }) => all.writes.some(({ slot }) => overlaps(latches, slot)))) return [];
  const isDestructible = contract.entries.some(({ all }) =>
    all.calls.some(
      ({ kind, target }) => kind === "selfdestruct" || (kind === "delegatecall" && !comesFrom(target, "self")),
    ),
  );
  const action = `set ${setting.slot} before the deployer does, because no constructor disables it`;
  return [
    isDestructible ? ["high", `${action}; the contract can self-destruct or run foreign code`] : ["medium", action],
  ];
}

function* exposedCode(contract: TracedContract, entry: Trace): Generator<Exposure> {
  for (const { kind, target, before } of unguarded(entry, entry.all.calls)) {
    if (kind === "selfdestruct") yield [before.checks.length === 0 ? "high" : "medium", "reach selfdestruct"];
    if (kind === "delegatecall" && contract.isChosenByStranger(target)) {
      yield [entry.testedOrigins.has("chosenEntry") ? "medium" : "high", "run code of their choice by delegatecall"];
    }
  }
}

function* exposedState(
  contract: TracedContract,
  entry: Trace,
  writes: readonly Write[],
  roles: readonly Guard[],
): Generator<Exposure> {
  const isPaidFor = entry.testedOrigins.has("payment") || entry.transfers.some(({ payer }) => payer !== undefined);
  if (isPaidFor) return;
  for (const { slot, keys, value, overwrites } of writes) {
    const isChosen = comesFrom(value, "input", "sender") || comesFrom(keys, "input");
    const soundsPrivileged = /owner|admin|governor|minter/i.test(slot);
    // Callers who only enter themselves into a list are usually registering.
    if (roles.includes(slot) && (comesFrom(keys, "sender") ? soundsPrivileged : isChosen)) {
      yield ["high", `change ${slot}, which decides who may call other functions`];
    } else if (
      keys === undefined &&
      overwrites &&
      isChosen &&
      value.slots.length === 0 &&
      entry.all.checks.length === 0
    ) {
      const isPayee = contract.entries.some(({ all }) =>
        all.calls.some(({ target, ether }) => ether && target.slots.includes(slot)),
      );
      if (soundsPrivileged || isPayee || contract.isPrivileged(roles)) yield ["medium", `set ${slot}`];
    }
  }
  const isFree =
    entry.all.calls.length === 0 &&
    entry.entry.stateMutability !== "payable" &&
    !entry.testedOrigins.has("sendersEntry");
  if (
    /^mint/i.test(entry.name) &&
    isFree &&
    writes.some(({ keys, value }) => keys !== undefined && comesFrom(value, "input"))
  ) {
    yield ["medium", "mint without paying"];
  }
}

function* exposedFunds(contract: TracedContract, entry: Trace): Generator<Exposure> {
  const transfers = unguarded(entry, entry.transfers);
  // A function that keeps accounts, or takes something in return, is a withdrawal or a trade.
  if (
    entry.all.writes.some(({ keys, isRemote }) => keys !== undefined && !isRemote) ||
    entry.testedOrigins.has("sendersEntry")
  )
    return;
  if (transfers.some(({ payer }) => comesFrom(payer, "input") && !comesFrom(payer, "sender"))) {
    yield ["medium", "move the tokens of any account that has approved this contract"];
  }
  const isTrade = entry.testedOrigins.has("payment") || new Set(entry.all.calls.map(({ site }) => site)).size > 1;
  if (isTrade) return;
  const isUnearned = (payee: Value, amount: Value | undefined): boolean =>
    contract.isChosenByStranger(payee) &&
    comesFrom(amount, "ownBalance", "input") &&
    !comesFrom(amount, "payment", "sendersEntry");
  // A contract without state, such as a router, is often not meant to hold funds.
  const hasState = [...contract.entries, ...contract.constructors].some(({ all }) =>
    all.writes.some(({ isRemote }) => !isRemote),
  );
  const severity = hasState && !entry.testedOrigins.has("chosenEntry") ? "high" : "medium";
  if (unguarded(entry, entry.all.calls).some(({ target, ether }) => isUnearned(target, ether)))
    yield [severity, "take the contract's ether"];
  if (transfers.some(({ payer, payee, amount }) => payer === undefined && isUnearned(payee, amount)))
    yield [severity, "take the contract's tokens"];
}
