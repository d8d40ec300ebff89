import { expect, test } from "vitest";

import { Reason } from "../model/reason.ts";
import { RecordKind } from "../model/record.ts";
import { ReportWord } from "../model/report.ts";
import { RestingCount } from "./resting-count.ts";

function report(kind: RecordKind, reason: number = Reason.none): Int32Array {
  const words = new Int32Array(16);
  words[0] = kind;
  words[ReportWord.reason] = reason;
  return words;
}

test.each([RecordKind.orderCanceled, RecordKind.orderExpired, RecordKind.fill])(
  "an agent is blamed for a full book only while very many of its orders live (ended by %i)",
  (end) => {
    const count = new RestingCount();
    const [accepted, full] = [report(RecordKind.orderAccepted), report(RecordKind.orderRejected, Reason.tooManyOrders)];
    for (let order = 0; order < 262_144; order++) count.see(accepted, 0);
    expect(count.see(report(RecordKind.orderRejected, Reason.priceBand), 0)).toBeUndefined();
    expect(count.see(full, 0)).toBe("its 262144 orders left no room in the book");
    count.see(report(end), 0);
    expect(count.see(full, 0)).toBeUndefined();
  },
);
