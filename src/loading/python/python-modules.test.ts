import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { pythonModulesOf } from "./python-modules.ts";

test("finds a strategy's own modules, so that a change in one of them is noticed", () => {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-python-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "lib"));
  const used = {
    "main.py": "import os, größe as unused\r\n# import unused\r\nfrom lib import (  # (two)\r\n  X,\r\n  rules,\r\n)",
    "größe.py": "import main",
    "lib/__init__.py": "",
    "lib/rules.py": "def f():\n    from . import a; from .b import *",
    "lib/a.py": "",
    "lib/b.py": "",
  };
  for (const [name, text] of Object.entries({ ...used, "unused.py": "" })) writeFileSync(join(folder, name), text);
  expect(pythonModulesOf(join(folder, "main.py")).map((path) => relative(folder, path))).toEqual(Object.keys(used));
});
