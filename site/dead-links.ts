import assert from "node:assert";
import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { HTML } from "./folders.ts";

interface Page {
  readonly anchors: ReadonlySet<string>;
  readonly links: ReadonlySet<string>;
}

/** Describes each link of the built site that leads to no file or no anchor. Other sites are not asked. */
export function deadLinks(): string[] {
  const files = globSync("**/*.html", { cwd: HTML });
  assert(files.length > 0, "the site has no pages");
  const pages = new Map(files.map((file) => [join(HTML, file), readPage(file)]));

  function leadsSomewhere(from: string, link: string): boolean {
    if (URL.canParse(link)) return true;
    const { pathname, hash } = new URL(link, `file:///${from}`);
    const target = join(HTML, decodeURIComponent(pathname).replace(/\/$/, "/index.html"));
    if (hash === "") return existsSync(target);
    return pages.get(target)?.anchors.has(decodeURIComponent(hash.slice(1))) ?? false;
  }

  return files.flatMap((file) => {
    const links = [...(pages.get(join(HTML, file))?.links ?? [])];
    return links.filter((link) => !leadsSomewhere(file, link)).map((link) => `${file}: dead link ${link}`);
  });
}

function readPage(file: string): Page {
  const html = readFileSync(join(HTML, file), "utf8");
  const valuesOf = (pattern: RegExp): Set<string> => new Set(Array.from(html.matchAll(pattern), ([, value]) => value));
  return { anchors: valuesOf(/<[^<>]* id="([^"]*)"/g), links: valuesOf(/<(?:a|img)\b[^<>]* (?:href|src)="([^"]*)"/g) };
}
