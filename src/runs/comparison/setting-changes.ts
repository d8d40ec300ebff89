import { withoutEqual } from "./code-changes.ts";
import { type OptionChange, optionChanges } from "./compare-runs.ts";
import { type RunSetup, setupOf } from "./run-setup.ts";

const HASH_DIGITS = 8;

/**
 * The options, data and files of code in which two runs differ. Neither needs to have ended.
 * @throws {UserError} if a file of theirs is damaged
 */
export function settingChanges(folders: Readonly<Record<"a" | "b", string>>): OptionChange[] {
  const a = setupOf(folders.a);
  const b = setupOf(folders.b);
  const options = optionChanges(a, b);
  // A simulation's data is its seed, which is among its options, and its recordings.
  const isSeedOnly = [a, b].every(({ data }) => data?.text.startsWith("seed ") === true);
  const isOtherData = a.data?.key !== b.data?.key && !isSeedOnly;
  const otherContent = a.data?.text === b.data?.text ? ", with other content" : "";
  const data = { name: "data", a: a.data?.text ?? null, b: b.data === undefined ? null : b.data.text + otherContent };
  const code = { name: "code", a: filesOnlyIn(a, b), b: filesOnlyIn(b, a) };
  return [...(isOtherData ? [data] : []), ...(code.a === code.b ? [] : [code]), ...options];
}

function filesOnlyIn(setup: RunSetup, other: RunSetup): string | null {
  const files = withoutEqual(setup.code, other.code);
  return files.map(({ name, sha256 }) => `${name} (${sha256.slice(0, HASH_DIGITS)})`).join(", ") || null;
}
