import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * Fills `root` with what a slim image of Node has: a minimal Debian of that release, Node, npm and the user 1000. Node and
 * npm are this machine's. Like the real image it has no compiler, git or Python.
 */
export function writeStandInBase(root: string, release: string): void {
  outputOf("debootstrap", "--variant=minbase", "--include=libatomic1", release, root);
  outputOf("useradd", "--prefix", root, "--uid", "1000", "--user-group", "node");
  const local = join(root, "usr/local");
  cpSync(process.execPath, join(local, "bin/node"));
  const npm = dirname(dirname(realpathSync(outputOf("which", "npm"))));
  cpSync(npm, join(local, "lib/node_modules/npm"), { recursive: true, verbatimSymlinks: true });
  symlinkSync("../lib/node_modules/npm/bin/npm-cli.js", join(local, "bin/npm"));

  // The build reaches the registry as this machine does.
  const settings = [`registry=${outputOf("npm", "config", "get", "registry")}`];
  const certificates = outputOf("npm", "config", "get", "cafile");
  mkdirSync(join(local, "etc"), { recursive: true });
  if (existsSync(certificates)) {
    cpSync(certificates, join(local, "etc/registry.crt"), { dereference: true });
    settings.push("cafile=/usr/local/etc/registry.crt");
  }
  writeFileSync(join(local, "etc/npmrc"), `${settings.join("\n")}\n`);
}

export function outputOf(program: string, ...args: readonly string[]): string {
  return execFileSync(program, args, { encoding: "utf8", stdio: "pipe" }).trim();
}
