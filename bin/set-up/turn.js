// Lets one process at a time install into a place. Each writes its name into a folder and then looks for others there,
// so of two that come at once, at least one sees the other and steps back. A killed process blocks nobody.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { say } from "./programs.js";

const WAIT_MS_MAX = 400;

/**
 * @typedef {object} Turn
 * @property {boolean} followsInterruption whether a process was killed in its turn, and left its work half done
 * @property {(pid: number) => void} shareWith keeps others waiting for a child too, which may outlive this process
 */

/**
 * @param {string} folder exists only during a turn, and after one that was interrupted
 * @param {(turn: Turn) => Promise<void>} work
 * @returns {Promise<void>}
 */
export async function inTurn(folder, work) {
  const own = nameOf(process.pid) ?? String(process.pid);
  const killed = await waitForTurn(folder, own);
  /** @type {string[]} */
  const children = [];
  /** @param {number} pid */
  const shareWith = (pid) => {
    const name = nameOf(pid);
    if (name === undefined) return;
    children.push(name);
    writeFileSync(join(folder, name), "");
  };
  try {
    await work({ followsInterruption: killed.length > 0, shareWith });
  } finally {
    // The own name goes last, or a waiting process would take the others for signs of an interruption.
    for (const name of [...killed, ...children, own]) rmSync(join(folder, name), { force: true });
    removeIfEmpty(folder);
  }
}

/**
 * @param {string} folder
 * @param {string} own this process's name
 * @returns {Promise<string[]>} the names that killed processes have left
 */
async function waitForTurn(folder, own) {
  for (let hasSaid = false; ; await sleep(Math.random() * WAIT_MS_MAX)) {
    const others = enter(folder, own)?.filter((name) => name !== own);
    if (others === undefined) continue;
    const working = others.find(isAlive);
    // A process may have ended well since the folder was read, and then its name is gone.
    if (working === undefined) return others.filter((name) => existsSync(join(folder, name)));
    rmSync(join(folder, own));
    if (!hasSaid) say(`waiting for the set-up that process ${Number.parseInt(working)} has begun`);
    hasSaid = true;
  }
}

/**
 * @param {string} folder
 * @param {string} name
 * @returns {string[] | undefined} all names in the folder, or nothing if another process has just removed it
 */
function enter(folder, name) {
  mkdirSync(folder, { recursive: true });
  try {
    writeFileSync(join(folder, name), "");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
  return readdirSync(folder).filter((each) => /^\d/.test(each));
}

/** @param {string} folder */
function removeIfEmpty(folder) {
  try {
    rmdirSync(folder);
  } catch {
    // A waiting process has its name in it, and removes the folder after its own turn.
  }
}

/** @param {string} name */
function isAlive(name) {
  return nameOf(Number.parseInt(name)) === name;
}

/**
 * On Linux a name has the process's start time too, because a container gives out the same ids at each start.
 * @param {number} pid
 * @returns {string | undefined} nothing if the process has ended
 */
function nameOf(pid) {
  try {
    if (!existsSync("/proc/self/stat")) {
      process.kill(pid, 0);
      return String(pid);
    }
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const isZombie = fields[0] === "Z";
    return isZombie ? undefined : `${pid}-${fields[19]}`;
  } catch (error) {
    return codeOf(error) === "EPERM" ? String(pid) : undefined;
  }
}

/** @param {unknown} error */
function codeOf(error) {
  return /** @type {NodeJS.ErrnoException} */ (error).code;
}
