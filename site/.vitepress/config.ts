import { readFileSync } from "node:fs";

import { slug } from "github-slugger";
import { defineConfig } from "vitepress";

import { HTML, PAGES } from "../folders.ts";
import { readAsOnGitHub } from "../github-markdown.ts";
import { MANIFEST, REFERENCE } from "../modules.ts";
import { sidebar } from "../sidebar.ts";

const STYLE = readFileSync(new URL("style.css", import.meta.url), "utf8");

export default defineConfig({
  title: MANIFEST.name,
  description: MANIFEST.description,
  head: [
    ["link", { rel: "icon", href: "data:," }],
    ["style", {}, STYLE],
  ],
  srcDir: PAGES,
  outDir: HTML,
  metaChunk: true,
  rewrites: (path) => path.replace("README.md", "index.md"),
  // dead-links.ts checks them instead, together with anchors and the sidebar.
  ignoreDeadLinks: true,
  markdown: { anchor: { slugify: (title) => slug(title) }, attrs: { disable: true }, config: readAsOnGitHub },
  vite: { logLevel: "error" },
  themeConfig: {
    nav: [
      { text: "Manual", link: "/docs/" },
      { text: "Commands", link: "/docs/reference/cli" },
      { text: "API", link: `/${REFERENCE}/` },
      { text: "Runbooks", link: "/docs/runbooks/" },
      { text: MANIFEST.version, link: "/docs/live/upgrades" },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        miniSearch: {
          searchOptions: {
            combineWith: "AND",
            // The reference's many short sections would bury the manual's. This runs in the browser, without imports.
            boostDocument: (id: string) => (id.includes("/reference/api/") ? 0.3 : 1),
          },
        },
      },
    },
  },
});
