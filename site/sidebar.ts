import { readFileSync } from "node:fs";
import { join, posix } from "node:path";

import type { DefaultTheme } from "vitepress";

import { ROOT } from "./folders.ts";
import { publicModules, REFERENCE } from "./modules.ts";

/** The guide and the reference, as the manual's index lists them, and then every module. */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const index = readFileSync(join(ROOT, "docs/README.md"), "utf8");
  const books = sectionsOf(index, "##").map((book) => ({
    text: book.title,
    items: sectionsOf(book.text, "###").map(({ title, text }) => ({
      text: title,
      collapsed: true,
      items: text.split("\n").flatMap(itemOf),
    })),
  }));
  const modules = publicModules().map(({ name }) => ({ text: `tradeswarm/${name}`, link: `/${REFERENCE}/${name}` }));
  return [...books, { text: "Modules", collapsed: true, items: modules }];
}

/** @param mark the number signs that begin the headings of one level */
function sectionsOf(page: string, mark: string): { title: string; text: string }[] {
  const sections = page.split(new RegExp(`^${mark} `, "m")).slice(1);
  return sections.map((text) => ({ title: text.slice(0, text.indexOf("\n")), text }));
}

function itemOf(line: string): DefaultTheme.SidebarItem[] {
  const [, text, path] = /^- \[([^\]]+)\]\(([^)]+)\)/.exec(line) ?? [];
  if (path === undefined) return [];
  return [{ text: text.replaceAll("`", ""), link: posix.join("/docs", path).replace("README.md", "") }];
}
