import { existsSync, statSync } from "node:fs";
import { join, posix } from "node:path";

import { expect, test } from "vitest";

import { ROOT, projectFiles, readText } from "./project-files.ts";

const PAGES = projectFiles().filter((path) => path.endsWith(".md"));

test.each(PAGES)("every link of %s leads to a file, and to a heading of it", (page) => {
  const links = Array.from(withoutCode(readText(page)).matchAll(/\]\(([^)\s]+)\)/g), ([, link]) => link);
  const dead = links.filter((link) => !/^https?:/.test(link) && !leadsSomewhere(page, link));
  expect(dead).toEqual([]);
});

test.each(PAGES)("every source file that %s names exists", (page) => {
  const named = readText(page).match(/`(src|test|scripts|bench|soak|examples|scenarios|ops)\/[\w./-]+`/g) ?? [];
  expect(named.map((path) => path.slice(1, -1)).filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});

test("every page under docs/ that a source file names exists", () => {
  const dead = projectFiles()
    .filter((path) => path.endsWith(".ts"))
    .flatMap((path) => (readText(path).match(/\bdocs\/[\w/-]+\.md\b/g) ?? []).map((page) => `${path}: ${page}`))
    .filter((place) => !existsSync(join(ROOT, place.split(": ")[1])));
  expect(dead).toEqual([]);
});

test("the manual's index links to every page but the runbooks", () => {
  const index = readText("docs/README.md");
  const pages = PAGES.filter((path) => /^docs\/(?!runbooks\/|README)/.test(path));
  expect(pages.filter((path) => !index.includes(`](${posix.relative("docs", path)})`))).toEqual([]);
});

function leadsSomewhere(page: string, link: string): boolean {
  const [file, heading] = link.split("#");
  const target = file === "" ? page : posix.join(posix.dirname(page), file);
  if (!existsSync(join(ROOT, target))) return false;
  if (heading === undefined) return true;
  return !statSync(join(ROOT, target)).isDirectory() && anchorsOf(readText(target)).includes(heading);
}

/** Anchors of a page's headings, as GitHub makes them. */
function anchorsOf(text: string): string[] {
  const slugs = Array.from(withoutCode(text).matchAll(/^#+ (.+)$/gm), ([, title]) =>
    title
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
      .replaceAll(" ", "-"),
  );
  const counts = new Map<string, number>();
  return slugs.map((slug) => {
    const earlier = counts.get(slug) ?? 0;
    counts.set(slug, earlier + 1);
    return earlier === 0 ? slug : `${slug}-${earlier}`;
  });
}

function withoutCode(text: string): string {
  return text.replaceAll(/^```[^]*?^```/gm, "");
}
