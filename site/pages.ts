import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { PAGES, ROOT } from "./folders.ts";
import type { ReferencePage } from "./reference.ts";

/** Gathers VitePress's input: the manual, the root's pages, the reference, and a list of the runbooks. */
export function gatherPages(reference: readonly ReferencePage[]): void {
  for (const path of ["docs", ...globSync("*.md", { cwd: ROOT })])
    cpSync(join(ROOT, path), join(PAGES, path), { recursive: true });
  for (const { path, text } of reference) writePage(path, withModuleLinks(text));
  writePage("docs/runbooks/README.md", runbookList());
}

/** The committed list of modules cannot link to pages that only the site has. */
function withModuleLinks(text: string): string {
  return text.replaceAll(/^## tradeswarm\/(\w+)$/gm, "$&\n\n[Signatures and types]($1.md)");
}

/** The manual links to the runbooks' folder, which a static site cannot show. */
function runbookList(): string {
  const folder = join(ROOT, "docs/runbooks");
  const files = globSync("*.md", { cwd: folder }).toSorted();
  const items = files.map((file) => {
    const title = /^# (.+)$/m.exec(readFileSync(join(folder, file), "utf8"))?.[1] ?? file;
    return `- [${title}](${file})\n`;
  });
  return `# Runbooks\n\n${items.join("")}`;
}

function writePage(path: string, text: string): void {
  const file = join(PAGES, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}
