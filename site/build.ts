import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";

import { build } from "vitepress";

import { deadLinks } from "./dead-links.ts";
import { BUILD, HTML, ROOT, SITE } from "./folders.ts";
import { gatherPages } from "./pages.ts";
import { renderReference, type ReferencePage } from "./reference.ts";

rmSync(BUILD, { recursive: true, force: true });
const reference = await renderReference();
gatherPages(reference);
await build(SITE);

const stale = reference.filter(isStale).map(({ path }) => `${path} is stale: run npm run site:reference`);
const problems = [...stale, ...deadLinks()];
console.error(problems.length === 0 ? `The site is in ${HTML}` : problems.join("\n"));
process.exitCode = problems.length === 0 ? 0 : 1;

function isStale({ path, text, isCommitted }: ReferencePage): boolean {
  if (!isCommitted) return false;
  const file = join(ROOT, path);
  return !existsSync(file) || readFileSync(file, "utf8") !== text;
}
