import { spawnSync } from "node:child_process";

interface Process {
  readonly id: number;
  readonly parent: number;
  readonly group: number;
}

/**
 * Kills a process group, and the groups of all its descendants: desks and Python agents start groups of their own.
 * @param leader a process that was started with `detached`
 */
export function killProcessTree(leader: number): void {
  if (process.platform === "win32") {
    spawnSync("taskkill", ["/pid", String(leader), "/t", "/f"]);
    return;
  }
  // Each group is frozen before its children are listed, so that no supervisor starts another one meanwhile.
  const groups = new Set([leader]);
  for (const group of groups) {
    signalGroup(group, "SIGSTOP");
    const processes = listProcesses();
    const members = new Set(processes.filter((each) => each.group === group).map(({ id }) => id));
    for (const each of processes) if (members.has(each.parent)) groups.add(each.group);
  }
  for (const group of groups) signalGroup(group, "SIGKILL");
}

/** The list is empty on a machine without `ps`. */
function listProcesses(): Process[] {
  const { stdout, status } = spawnSync("ps", ["-A", "-o", "pid=", "-o", "ppid=", "-o", "pgid="], { encoding: "utf8" });
  if (status !== 0) return [];
  return stdout
    .trim()
    .split("\n")
    .map((line) => {
      const [id, parent, group] = line.trim().split(/\s+/).map(Number);
      return { id, parent, group };
    });
}

function signalGroup(group: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-group, signal);
  } catch {
    // The group has ended already.
  }
}
