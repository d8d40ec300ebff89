import { readFileSync } from "node:fs";
import { join } from "node:path";

import { defineConfig } from "vite";

export default defineConfig({
  root: join(import.meta.dirname, "web"),
  base: "./",
  logLevel: "error",
  plugins: [
    {
      // The list of licences covers scripts only.
      name: "font-license",
      generateBundle(): void {
        const source = readFileSync(join(import.meta.dirname, "node_modules/@fontsource-variable/inter/LICENSE"));
        this.emitFile({ type: "asset", fileName: "font-license.txt", source });
      },
    },
  ],
  build: {
    outDir: "../dist/web",
    emptyOutDir: true,
    // The content security policy allows files from the server only.
    assetsInlineLimit: 0,
    license: { fileName: "licenses.md" },
  },
});
