import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { viewOf } from "../code/kept-code.ts";
import { isFile, isUsersFile } from "../code/source-files.ts";

const IMPORT = /(?:^|:)[ \t]*(?:from[ \t]+([^\s]+)[ \t]+)?import\b[ \t]*(\([^()]*\)|.*)/gm;
const IMPORT_CALL = /\b(?:import_module|__import__)\(\s*["'](\.*\w[\w.]*)["']/g;
const ADDS_FOLDER = /^[ \t]*sys\.path\.(?:insert|append)\(.*/gm;
const MODEL = /\bModel\(\s*(?:[^()]{0,200}\bfile\s*=\s*)?["']([^"'\n]+\.(?:json|onnx))["']/g;
/** A statement that is not indented, and so runs whenever its file does. */
const OUTER_IMPORT = /^\uFEFF?(?:from[ \t]+\S+[ \t]+)?import\b[ \t]*(?:\([^()]*\)|.*)/gm;
/** The file that stands for a notebook's class lists the packages of its pickle in this line. */
const PICKLED_PACKAGES = /^used_packages = \[.*/m;
const NAMES_TABLES = /^class .*\b(?:TableStrategy|IStrategy)\b|'tradeswarm\.tables\.strategy'/m;

export function isPythonFile(path: string): boolean {
  return path.endsWith(".py");
}

/** A Python file and all that it imports from the user's own folders, itself first. */
export function pythonModulesOf(path: string): readonly string[] {
  const { original, sourceOf } = viewOf(path);
  const found = new Set([original]);
  const folders = new Set([dirname(original)]);
  for (const file of found) {
    const source = boundedFile(sourceOf(file), BytesMax.text).toString();
    for (const folder of addedFolders(source, file)) folders.add(folder);
    for (const name of importsOf(source)) {
      const dots = name.search(/[^.]/);
      const starts = dots <= 0 ? [...folders] : [join(file, "../".repeat(dots))];
      const modules = starts.flatMap((start) => filesOnTheWay(start, name.slice(dots)));
      for (const module of modules) if (isFile(sourceOf(module)) && isUsersFile(module, [original])) found.add(module);
    }
  }
  return Array.from(found, sourceOf);
}

/** The dotted names that a strategy's files are sure to import. The last part of one may be a member and no module. */
export function sureImportsOf(path: string): string[] {
  const names = pythonModulesOf(path).flatMap((module) => {
    const source = boundedFile(module, BytesMax.text).toString();
    const pickled = PICKLED_PACKAGES.exec(source)?.[0].matchAll(/'([\w.]+)'/g) ?? [];
    return [
      ...importsOf(source.match(OUTER_IMPORT)?.join("\n") ?? ""),
      ...Array.from(pickled, ([, name]) => name),
      ...(NAMES_TABLES.test(source) ? ["tradeswarm.tables.serve"] : []),
    ];
  });
  return [...new Set(names)];
}

/** The model files that a strategy and its modules name. */
export function pythonModelsOf(path: string): string[] {
  const { original, sourceOf } = viewOf(path);
  const named = pythonModulesOf(path).flatMap((module) => {
    const code = boundedFile(module, BytesMax.text)
      .toString()
      .replaceAll(/(?:^|\s)#.*/g, "");
    return Array.from(code.matchAll(MODEL), ([, file]) => sourceOf(resolve(dirname(original), file)));
  });
  return [...new Set(named)].filter((file) => existsSync(file));
}

/** The files that Python may run to import a dotted name from a folder. */
function filesOnTheWay(folder: string, name: string): string[] {
  const parts = name.split(".");
  return parts.flatMap((_, at) => {
    const place = join(folder, ...parts.slice(0, at + 1));
    return [`${place}.py`, join(place, "__init__.py")];
  });
}

/** The folders that a file may add to `sys.path`: its own and the two above, and what the line's strings name in them. */
function addedFolders(source: string, file: string): string[] {
  const bases = ["..", "../..", "../../.."].map((up) => resolve(file, up));
  return Array.from(source.matchAll(ADDS_FOLDER)).flatMap(([line]) => {
    const names = Array.from(line.matchAll(/["']([^"'\n]+)["']/g), ([, name]) => name);
    return bases.map((base) => resolve(base, ...names));
  });
}

/** Dotted names, whose last part may be a member and no module. */
function importsOf(source: string): string[] {
  const code = source.replaceAll(/#.*|\\\r?\n|^\uFEFF/g, " ").replaceAll(";", "\n");
  const called = Array.from(code.matchAll(IMPORT_CALL), ([, name]) => name);
  const stated = [...code.matchAll(IMPORT)].flatMap((match) => {
    const prefix = (match.at(1) ?? "").replace(/[^.]$/, "$&.");
    return match[2]
      .split(",")
      .flatMap((item) => /[\p{ID_Continue}.*]+/u.exec(item)?.map((name) => prefix + name) ?? []);
  });
  return [...stated, ...called];
}
