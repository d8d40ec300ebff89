import { expect, test } from "vitest";

import { describeWithRecording, recordingPath } from "./recordings.ts";

test("without the data folder a recording has no path", () => {
  expect(recordingPath("market", new URL("./no-such-folder/", import.meta.url))).toBeUndefined();
});

test("a recording that the data folder lacks is an error", () => {
  expect(() => recordingPath("lost.csv", new URL(".", import.meta.url))).toThrow(/lost\.csv is missing.*CONTRIBUTING/);
});

describeWithRecording("market", "a recording that is there", (path) => {
  test("has the path which the tests get", () => {
    expect(path).toBe(recordingPath("market"));
  });
});
