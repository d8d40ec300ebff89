import type { BookCase } from "./book-case.ts";

/** Corner cases in which an order type must still do what its name says. */
export const GUARANTEE_CASES: readonly BookCase[] = [
  {
    title: "A stop sees every price of a sweep",
    script: `
      sell 1:1 1@stop trigger 5002
        accepted 1:1 #0 sell 1@stop left 1
      sell 2:1 1@5000
        accepted 2:1 #1 sell 1@5000 left 1
      sell 2:2 1@5005
        accepted 2:2 #2 sell 1@5005 left 1
      buy 3:1 2@5005
        accepted 3:1 #3 buy 2@5005 left 2
        trade 0 1@5000 buy 3:1 left 1, maker 2:1 left 0
        trade 1 1@5005 buy 3:1 left 0, maker 2:2 left 0
        triggered 1:1 #0 sell 1@market left 1
        canceled 1:1 #0 sell 1@market left 0 noLiquidity
      sell 1:2 1@stop trigger 5002
        accepted 1:2 #4 sell 1@stop left 1
    `,
  },
  {
    title: "A DAY order expires at the end of the day on which it was sent",
    rules: { dayEndNs: 100, sessionEndNs: 1e15 },
    script: `
      buy 1:1 1@5000 day
        accepted 1:1 #0 buy 1@5000 day left 1
      clock 100
      expire
        expired 1:1 #0 buy 1@5000 day
      buy 1:2 1@5000 day
        accepted 1:2 #1 buy 1@5000 day left 1
      clock 86400000000099
      expire
      clock 86400000000100
      expire
        expired 1:2 #1 buy 1@5000 day
    `,
  },
];
