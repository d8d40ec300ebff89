import type { Plugin } from "rolldown";

const IMPORT = /^import \{ (.+) \} (from "\..+";)$/gm;
const EXPORT = /^export \{ (.+) \};$/m;

/**
 * Makes what the files of a bundle import from each other, or export, constants of each file. V8 folds those into the
 * code, but reads and checks an imported or exported name at each use. A copy is only right if the value is there before
 * it and stays, so the build fails for a circle of imports or an exported `let`.
 */
export const bindConstants: Plugin = {
  name: "bind-constants",
  renderChunk: (code, { fileName }, _options, { chunks }) => {
    const reached = new Set(chunks[fileName].imports);
    for (const file of reached) for (const next of chunks[file]?.imports ?? []) reached.add(next);
    if (reached.has(fileName)) throw new Error(`${fileName} imports itself by way of other files of the bundle`);
    return code
      .replaceAll(IMPORT, (_, list: string, from: string) => copyImports(list, from))
      .replace(EXPORT, (_, list: string) => copyExports(list, code));
  },
};

function copyImports(list: string, from: string): string {
  const names = pairsOf(list);
  const imports = names.map(([outer, own]) => `${outer} as ${own}$imported`);
  const copies = names.map(([, own]) => `${own} = ${own}$imported`);
  return `import { ${imports.join(", ")} } ${from} const ${copies.join(", ")};`;
}

function copyExports(list: string, code: string): string {
  const names = pairsOf(list);
  const variables = new Set(Array.from(code.matchAll(/^let ([\w$]+)/gm), ([, name]) => name));
  const variable = names.find(([own]) => variables.has(own));
  if (variable !== undefined) throw new Error(`${variable[0]} is exported, so it must be a constant`);
  const copies = names.map(([own, outer]) => `${outer}$exported = ${own}`);
  const exports = names.map(([, outer]) => `${outer}$exported as ${outer}`);
  return `const ${copies.join(", ")}; export { ${exports.join(", ")} };`;
}

/** `a as b, c` gives `[a, b]` and `[c, c]`. */
function pairsOf(list: string): (readonly [string, string])[] {
  return list.split(", ").map((item) => {
    const [first, second = first] = item.split(" as ");
    return [first, second];
  });
}
