"""Writes ta-lib.json.gz: made-up candles, and TA-Lib's values for them. Needs `pip install TA-Lib`."""
import gzip, json, pathlib
import numpy as np
import talib as ta

random = np.random.default_rng(7)
c = np.round(100 * np.exp(np.cumsum(random.normal(0, 0.02, 120))), 2)
o = np.round(np.roll(c, 1) * random.lognormal(0, 0.005, 120), 2)
o[0] = c[0]
h = np.round(np.maximum(o, c) + random.exponential(0.5, 120), 2)
l = np.round(np.minimum(o, c) - random.exponential(0.5, 120), 2)
v = np.round(random.exponential(1000, 120))
# Three bars in which nobody traded.
o[50:53] = h[50:53] = l[50:53] = c[50:53] = c[49]
v[50:53] = 0

lines = lambda names, values: dict(zip(names.split(), values))
later = lambda x, n: np.concatenate([np.full(n, np.nan), x[:-n]])
middle = lambda n: ta.MIDPRICE(h, l, n)
mean, width = ta.EMA(c, 20), 2 * ta.ATR(h, l, c, 10)
values = {
    "sma": ta.SMA(c, 20), "ema": ta.EMA(c, 20), "wma": ta.WMA(c, 20), "dema": ta.DEMA(c, 20), "tema": ta.TEMA(c, 20),
    "t3": ta.T3(c, 5, 0.7), "trima": ta.TRIMA(c, 20), "trima 7": ta.TRIMA(c, 7), "kama": ta.KAMA(c, 30),
    "linearReg": ta.LINEARREG(c, 14), "slope": ta.LINEARREG_SLOPE(c, 14), "highest": ta.MAX(c, 20), "lowest": ta.MIN(c, 20),
    "momentum": ta.MOM(c, 10), "roc": ta.ROC(c, 10), "rsi": ta.RSI(c, 14), "rsi 2": ta.RSI(c, 2), "cmo": ta.CMO(c, 14),
    "macd": lines("value signal histogram", ta.MACD(c, 12, 26, 9)), "ppo": ta.PPO(c, 12, 26, 1), "trix": ta.TRIX(c, 15),
    "stochastic": lines("value signal", ta.STOCH(h, l, c, 14, 3, 0, 3, 0)),
    "stochRsi": lines("value signal", ta.STOCHRSI(c, 14, 14, 3, 0)),
    "williamsR": ta.WILLR(h, l, c, 14), "williamsR 2": ta.WILLR(h, l, c, 2), "cci": ta.CCI(h, l, c, 20),
    "ultimate": ta.ULTOSC(h, l, c), "sar": ta.SAR(h, l, 0.02, 0.2), "trueRange": ta.TRANGE(h, l, c),
    "adx": lines("value plus minus", [f(h, l, c, 14) for f in (ta.ADX, ta.PLUS_DI, ta.MINUS_DI)]),
    "aroon": lines("value down up", [ta.AROONOSC(h, l, 14), *ta.AROON(h, l, 14)]),
    "atr": ta.ATR(h, l, c, 14), "natr": ta.NATR(h, l, c, 14), "stdDev": ta.STDDEV(c, 20),
    "bollinger": lines("upper value lower", ta.BBANDS(c, 20, 2, 2)), "mfi": ta.MFI(h, l, c, v, 14),
    "chaikin": ta.ADOSC(h, l, c, v, 3, 10), "ad": ta.AD(h, l, c, v), "obv": ta.OBV(c, v),
    # These are put together from TA-Lib's functions. The ATR of bars from 0 to x that close at 0 is Wilder's average of x.
    "rma": ta.ATR(np.insert(c, 0, 0), np.zeros(121), np.zeros(121), 14)[1:],
    "hma": ta.WMA(2 * ta.WMA(c, 10) - ta.WMA(c, 20), 4),
    "vwap": ta.SUM(ta.TYPPRICE(h, l, c) * v, 20) / ta.SUM(v, 20),
    "awesome": ta.APO(ta.MEDPRICE(h, l), 5, 34, 0),
    "ichimoku": lines("value base spanA spanB", [middle(9), middle(26), later((middle(9) + middle(26)) / 2, 26), later(middle(52), 26)]),
    "zScore": (c - ta.SMA(c, 20)) / ta.STDDEV(c, 20), "volatility": ta.STDDEV(ta.ROC(c, 1), 20),
    "keltner": lines("value upper lower", [mean, mean + width, mean - width]),
    "donchian": lines("value upper lower", [middle(20), ta.MAX(h, 20), ta.MIN(l, 20)]),
    "cmf": ta.SUM(np.diff(ta.AD(h, l, c, v), prepend=0), 20) / ta.SUM(v, 20),
}
plain = lambda series: [None if np.isnan(x) else float(f"{x:.9g}") for x in series]
values = {name: {k: plain(x) for k, x in (of if isinstance(of, dict) else {"value": of}).items()} for name, of in values.items()}
text = json.dumps({"version": ta.__version__, "rows": np.stack([o, h, l, c, v], 1).tolist(), "values": values}, separators=",:")
pathlib.Path(__file__).with_name("ta-lib.json.gz").write_bytes(gzip.compress(text.encode(), mtime=0))
