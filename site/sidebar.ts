import { readFileSync } from "node:fs";
import { join, posix } from "node:path";

import type { DefaultTheme } from "vitepress";

import { ROOT } from "./folders.ts";
import { publicModules, REFERENCE } from "./modules.ts";

/** The sections and links of the manual's index, and then every module. */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const index = readFileSync(join(ROOT, "docs/README.md"), "utf8");
  const sections = index.split(/^## /m).slice(1);
  const groups = sections.map((section) => {
    const [title, ...lines] = section.split("\n");
    return { text: title, collapsed: true, items: lines.flatMap(itemOf) };
  });
  const modules = publicModules().map(({ name }) => ({ text: `tradeswarm/${name}`, link: `/${REFERENCE}/${name}` }));
  return [...groups.filter(({ items }) => items.length > 0), { text: "Modules", collapsed: true, items: modules }];
}

/** A list item's first link. Its further links, such as "its rules", go below that one. */
function itemOf(line: string): DefaultTheme.SidebarItem[] {
  if (!line.startsWith("- [")) return [];
  const [first, ...further] = Array.from(line.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g), ([, text, path]) => ({
    text: text.replaceAll("`", ""),
    link: posix.join("/docs", path).replace("README.md", ""),
  }));
  return [further.length === 0 ? first : { ...first, items: further }];
}
