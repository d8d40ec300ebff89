import { columnKey } from "../../store/import/delimited-text.ts";

/** The words of other languages for each column. Case, accents, punctuation and a unit in brackets do not count. */
const WORDS: Readonly<Record<string, string>> = {
  date: `datum data fecha tarih tanggal ngày dato päivämäärä дата ημερομηνία 日期 交易日期 交易日 日付 日付け 年月日 날짜 일자
    التاريخ تاريخ תאריך วันเดือนปี`,
  time: "zeit uhrzeit hora heure ora tijd saat время 时间 時間 交易时间 時刻 日時 시간",
  open: `eröffnung eröffn eröffnungskurs erster ouverture ouv apertura abertura opening openingskoers öppen öppning otwarcie
    açılış pembukaan mở откр открытие άνοιγμα 开盘 开盘价 開盤 開盤價 開市 始値 시가 오픈 افتتاح פתיחה ราคาเปิด`,
  high: `hoch höchstkurs tageshoch plushaut haut máximo máxima massimo max hoog hoogste högsta yüksek tertinggi cao макс максимум
    υψηλό 最高 最高价 最高價 高 高値 고가 أعلى גבוה สูงสุด ราคาสูงสุด`,
  low: `tief tiefstkurs tagestief plusbas bas mínimo mínima min laag laagste lägsta düşük terendah thấp мин минимум χαμηλό
    最低 最低价 最低價 低 安値 저가 أدنى נמוך ต่ำสุด ราคาต่ำสุด`,
  close: `schluss schlusskurs clôture fermeture cierre fechamento fecho chiusura slotkoers stängning kapanış penutupan đóngcửa
    закр закрытие 收盘 收盘价 收盤 收盤價 收市 終値 종가 إغلاق`,
  last: "zuletzt letzter dernier último laatste senaste ostatnio şimdi terakhir lầncuối τελευταία اخرسعر שער ล่าสุด",
  price: "kurs preis cours prix precio preço prezzo koers fiyat цена 价格 成交价",
  volume: "volumen volumi volym wol hac hacim kl объём 成交量 交易量 成交股數 出来高 거래량 الحجم נפח ปริมาณ",
  // Beside these, Volumen is the turnover.
  baseqty: "stück stücke stuecke",
  symbol: "тикер 股票代码 证券代码 代码 證券代號 銘柄コード 종목코드",
  adjclose: "cierreajustado clôtureajustée fechamentoajustado 調整後終値 수정종가",
  adjustedclose: "复权收盘价 前复权收盘价 后复权收盘价 还原收盘价",
};

const KEYS: ReadonlyMap<string, string> = new Map(
  Object.entries(WORDS).flatMap(([key, words]) => words.split(/\s+/).map((word) => [plainWord(word), key])),
);

/** Names of vendors, which count only where the table has no column by the usual name. */
const VENDOR_KEYS: ReadonlyMap<string, string> = new Map([
  ["begin", "date"],
  ["tradetime", "time"],
  ["secid", "symbol"],
  ["latest", "last"],
  // CRSP and Compustat.
  ["datadate", "date"],
  ["openprc", "open"],
  ["prcod", "open"],
  ["askhi", "high"],
  ["prchd", "high"],
  ["bidlo", "low"],
  ["prcld", "low"],
  ["prc", "close"],
  ["prccd", "close"],
  ["cshtrd", "volume"],
]);

/** Longer ways to say the same, likewise. The first pattern of each key tells that the table has the column already. */
const PHRASES: readonly (readonly [key: string, usual: RegExp, phrase: RegExp])[] = [
  ["open", /^\d?open(?:price)?$/, /^(?:days?|daily|todays)?open(?:ing)?(?:price|value|index)?$/],
  ["high", /^\d?high(?:price)?$/, /^(?:days?|daily|todays)?high(?:est)?(?:price|value|index)?$/],
  ["low", /^\d?low(?:price)?$/, /^(?:days?|daily|todays)?low(?:est)?(?:price|value|index)?$/],
  ["close", /^\d?close(?:price)?$/, /^(?:days?|daily|todays|official)?clos(?:e|ing)(?:price|value|index)?$/],
  ["volume", /^\d?vol(?:ume)?$/, /^(?:(?:total|traded|trading|share)volume|(?:no|number)ofshares)$/],
  ["dividend", /^\d?dividends?$/, /^(?:cash)?div(?:idend)?s?(?:pershare|amt|paid)?$/],
];
const ADJUSTED_CLOSE = /^(?:adjusted|adj(?:usted)?(?:clos(?:e|ing))?price|close(?:price)?(?:adj(?:usted)?|[qh]fq))$/;

/** The `columnKey` that each name would have in English. */
export function englishKeys(names: readonly string[], firstRow: readonly string[] = []): string[] {
  const keys = names.map((name) => columnKey(name));
  // Beside an English close, "max" is a column of the user's. In a wide table, MAX and ORA are tickers.
  const isForeign =
    !keys.includes("close") && names.filter((name) => /^[A-Z]{1,5}$/.test(name)).length < names.length - 1;
  const hasAdjusted = keys.some((key) => /^adj(?:usted)?close$/.test(key));
  return keys.map((key, i) => {
    // A column `adjusted` may also be a flag.
    if (ADJUSTED_CLOSE.test(key) && isPrice(firstRow[i] ?? "") && !hasAdjusted) return "adjustedclose";
    const phrase = PHRASES.find(([, usual, long]) => long.test(key) && !keys.some((other) => usual.test(other)));
    const english = (isForeign ? KEYS.get(plainWord(names[i])) : undefined) ?? VENDOR_KEYS.get(key) ?? phrase?.[0];
    return english === undefined || keys.includes(english) ? key : english;
  });
}

export function isForeignWord(name: string): boolean {
  return KEYS.has(plainWord(name));
}

function isPrice(field: string): boolean {
  return /\d/.test(field) && !/^[01](?:[.,]0+)?$/.test(field);
}

function plainWord(name: string): string {
  const [word] = name.normalize("NFKD").split("(");
  return word.toLowerCase().replaceAll(/\P{L}/gu, "");
}
