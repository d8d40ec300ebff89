/** The application's messages that an initiator uses. */
export const Type = {
  report: "8",
  cancelReject: "9",
  news: "B",
  order: "D",
  cancel: "F",
  status: "H",
  marketDataRequest: "V",
  snapshot: "W",
  marketDataReject: "Y",
  businessReject: "j",
  massStatus: "AF",
  positionsRequest: "AN",
  positionReport: "AP",
  collateralReport: "BA",
  collateralInquiry: "BB",
} as const;
