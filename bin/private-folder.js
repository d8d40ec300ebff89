// Compiled code is run as it is found, so it is kept only where no other user can have put or changed it.

const OTHERS_WRITE = 0o022;
const STICKY = 0o1000;

/**
 * Finds or makes a folder that only this user can write to.
 * @param {string} name the user's number is added to it
 * @param {string} [parent] by default the folder for temporary files
 * @returns {string | undefined} undefined if it cannot be made, or somebody else may have a hand in it
 */
export function privateFolder(name, parent = process.getBuiltinModule("node:os").tmpdir()) {
  const { lstatSync, mkdirSync, statSync } = process.getBuiltinModule("node:fs");
  const folder = process.getBuiltinModule("node:path").resolve(parent, `${name}-${process.geteuid?.() ?? "user"}`);
  try {
    if (!protectsEntries(statSync(parent))) return undefined;
    if (lstatSync(folder, { throwIfNoEntry: false }) === undefined) mkdirSync(folder, { mode: 0o700, recursive: true });
    const stats = lstatSync(folder);
    return stats.isDirectory() && isOwn(stats) ? folder : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Whether a file is this user's, and nobody else may change it. Windows has no such numbers, and a temporary folder for each user.
 * @param {import("node:fs").Stats} stats
 */
export function isOwn({ uid, mode }) {
  return process.geteuid === undefined || (uid === process.geteuid() && (mode & OTHERS_WRITE) === 0);
}

/**
 * Whether no other user but root can rename what this one has in a folder.
 * @param {import("node:fs").Stats} stats
 */
function protectsEntries({ uid, mode }) {
  if (process.geteuid === undefined) return true;
  return (uid === 0 || uid === process.geteuid()) && ((mode & OTHERS_WRITE) === 0 || (mode & STICKY) !== 0);
}
