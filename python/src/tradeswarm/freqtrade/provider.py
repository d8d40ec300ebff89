"""`self.dp`: the candles of other timeframes and pairs, and the analysed frames, never beyond the last close."""

from collections.abc import Mapping
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any, NoReturn

from .refusals import refuse
from .words import CandleType, RunMode

if TYPE_CHECKING:
    import pandas as pd

    from .analysed import Analysed
    from .frames import Frames

_NO_FEED = "a Freqtrade file gets candles, and no order books, tickers or facts of the exchange"


class DataProvider:
    """Its mode never changes, so that a file gives the same signals on a desk as in its backtest."""

    runmode = RunMode.BACKTEST

    def __init__(self, config: Mapping[str, Any]) -> None:
        self._config = config
        self._frames: Frames | None = None
        """None until there are candles."""
        self._analysed: dict[str, Analysed] = {}
        """By pair. Empty while the columns are computed."""

    def current_whitelist(self) -> list[str]:
        return list(self._config["exchange"]["pair_whitelist"])

    def get_pair_dataframe(self, pair: str, timeframe: str | None = None, candle_type: str = "") -> pd.DataFrame:
        if not is_traded_price(candle_type):
            refuse(f"candle type {candle_type}", "a Freqtrade file gets only the candles of traded prices")
        if self._frames is None:
            refuse("self.dp.get_pair_dataframe", "there are no candles before populate_indicators")
        return self._frames.closed(pair, timeframe or self._config["timeframe"])

    historic_ohlcv = get_pair_dataframe

    def ohlcv(self, pair: str, timeframe: str | None = None, copy: bool = True, candle_type: str = "") -> pd.DataFrame:
        return self.get_pair_dataframe(pair, timeframe, candle_type)

    def get_analyzed_dataframe(self, pair: str, timeframe: str) -> tuple[pd.DataFrame, datetime]:
        analysed = self._analysed.get(pair)
        if analysed is None or timeframe != self._config["timeframe"]:
            from pandas import DataFrame

            return DataFrame(), datetime.fromtimestamp(0, UTC)
        return analysed.shown()

    def send_msg(self, message: str, *, always_send: bool = False) -> None:
        """Freqtrade sends nothing in this mode either."""

    def __getattr__(self, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse(f"self.dp.{name}", _NO_FEED)


def is_traded_price(candle_type: object) -> bool:
    return not candle_type or candle_type in (CandleType.SPOT, CandleType.FUTURES)
