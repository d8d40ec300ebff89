export const BINANCE_ARCHIVE = "https://data.binance.vision";
