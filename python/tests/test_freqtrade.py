import json
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import numpy as np
import pandas as pd
import pytest
from freqtrade_files import run, write
from notebook_parts import QUICK, walk

from tradeswarm import backtest
from tradeswarm.strategy.loading import check_parameters, load_strategy
from tradeswarm.tables.candles import MarketRows

TRAIL = "trailing_stop = True; trailing_stop_positive = 0.01; trailing_stop_positive_offset = 0.02"
ONLY_OFFSET = "trailing_only_offset_is_reached = True"
STOP = {"stop_loss": "5%"}
LATE_TRAIL = {**STOP, "trail": "1%", "trail_after": "2%", "after_fees": True}


@pytest.fixture(autouse=True)
def _with_own_imports(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "path", [*sys.path])
    monkeypatch.setattr(sys, "meta_path", [*sys.meta_path])
    monkeypatch.delitem(sys.modules, "Mine", raising=False)


def load(body: str = "pass", imports: str = "") -> Any:
    """The file's table, which for a file with handlers only makes the columns."""
    kind = load_strategy(write(body, imports))
    return getattr(kind, "_columns_table", kind)


def made(table: Any, **parameters: object) -> Any:
    instance = object.__new__(table)
    instance.__init__(**parameters)
    return instance


def signals(table: Any, **parameters: object) -> pd.DataFrame:
    candles = walk(60)
    names = {"symbol": "BTCUSDT", "base": "BTC", "quote": "USDT"}
    candles.attrs.update(names.items())
    instance = made(table, **parameters)
    instance._surroundings = ([MarketRows(names, [], np.zeros((1, 0)))], SimpleNamespace(first_row=0, startup_rows=0))
    return pd.DataFrame(instance.signals(candles))


def declared(table: Any, **parameters: object) -> Any:
    return made(table, **parameters)._declared()["freqtrade"]


def differences(table: Any, **parameters: object) -> list[str]:
    """Those that change trades end in an exclamation mark."""
    found = declared(table, **parameters)["differences"]
    on_hours = [each for each in found if each.get("unlessBarsDivideMs", 1) % 3_600_000]
    return [each["setting"] + "!" * each["changesTrades"] for each in on_hours]


def test_a_file_gets_its_dates_in_utc_whatever_the_zone_of_its_market() -> None:
    body = """
        def populate_indicators(self, dataframe, metadata):
            assert str(dataframe["date"].dt.tz) == "UTC"
            return super().populate_indicators(dataframe, metadata)
    """
    assert len(backtest(write(body), {"ACME": walk(50).tz_convert("Asia/Tokyo")}, **QUICK).fills) > 0


def test_a_backtest_trades_the_file_and_names_its_differences_which_live_refuses() -> None:
    file = write('order_types = IStrategy.order_types; minimal_roi = {"0": 0.02}')
    result = backtest(file, {"BTCUSDT": walk(300)}, parameters={"stake_amount": 2000}, fee=0, **QUICK)
    assert set(result.trades["tag"]) == {"BTC/USDT"}
    assert {"below", "takeProfit"} <= set(result.trades["exit_reason"])
    buys = result.fills[result.fills["side"] == "buy"]
    assert (buys["qty"] * buys["price"]).between(1990, 2010).all()
    sentence = "order_types: entries, exits and stops are market orders here, and limit orders in Freqtrade by default."
    assert {"check": "freqtrade", "severity": "warning", "sentence": sentence} in result.summary["findings"]

    refusal = run("live Mine.py --exchange local --cash 500 --confirm=Mine", code=2)
    assert sentence in refusal
    assert "--accept-differences" in refusal
    assert not Path("desks").exists()


@pytest.mark.parametrize(
    ("body", "exits", "named"),
    [
        ("pass", STOP, []),
        ("stoploss = -1", None, []),
        ("stoploss = -1; can_short = True", None, ["stoploss!"]),
        ("stoploss = None", None, ["stoploss!"]),
        (
            'minimal_roi = {"120": 0, "0": 0.069, "180": -0.01, "240": -1, "300": 0.5}',
            {
                **STOP,
                "take_profit": {"0m": "6.9%", "120m": "0%", "180m": "-1%"},
                "hold_max": "240m",
                "after_fees": True,
            },
            [],
        ),
        ("minimal_roi = {30: 0.01}", {**STOP, "take_profit": {"30m": "1%"}, "after_fees": True}, ["minimal_roi!"]),
        ('minimal_roi = {"0": -1}', {**STOP, "hold_max": "1m"}, ["minimal_roi!"]),
        ('minimal_roi = {"0": 100}', STOP, ["minimal_roi"]),
        ("trailing_stop = True", {**STOP, "trail": "5%"}, ["trailing_stop"]),
        (f"{TRAIL}; {ONLY_OFFSET}", LATE_TRAIL, ["trailing_stop"]),
        (f"{TRAIL}; {ONLY_OFFSET}; trailing_stop_positive = None", {**LATE_TRAIL, "trail": "5%"}, ["trailing_stop"]),
        (f"{TRAIL}; trailing_stop = False", STOP, []),
        ("use_custom_stoploss = True", {**STOP, "trail": "5%"}, ["trailing_stop"]),
        (
            'order_types = {"buy": "market", "sell": "limit", "stoploss": "market"}',
            STOP,
            ["order_types!", "stoploss_on_exchange"],
        ),
        ('order_time_in_force = {"buy": "gtc", "sell": "fok"}', STOP, ["order_time_in_force!"]),
        ("exit_profit_offset = 0.01; ignore_roi_if_entry_signal = True", STOP, []),
        ('max_open_trades = 2; stake_amount = "unlimited"', STOP, ["stake_amount"]),
        ("def __init__(self, config):\n  self.stoploss = -0.02", {"stop_loss": "2%"}, []),
        ("def bot_start(self, **kwargs):\n  if self.dp: print(self.dp.runmode.value)", STOP, ["runmode!"]),
        ('def custom_entry_price(self, proposed_rate, **kwargs):\n  "Idle."\n  return proposed_rate', STOP, []),
        ("def leverage(self, **kwargs): return 1.0\ndef order_filled(self, **kwargs): pass", STOP, []),
        ("size = exits = bars = signals = close = 1\ndef on_tick(self): pass", STOP, []),
    ],
)
def test_settings_become_exits_or_are_named(body: str, exits: object, named: list[str]) -> None:
    table = load(body)
    assert (table._is_table, table.exits, differences(table)) == (True, exits, named)


@pytest.mark.parametrize(
    ("body", "named"),
    [
        (TRAIL, ["process_throttle_secs"]),
        ("sell_profit_only = True; sell_profit_offset = 0.01", []),
        ('ignore_roi_if_buy_signal = True; minimal_roi = {"60": -1}', []),
        ('protections = property(lambda self: [{"method": "CooldownPeriod"}])', ["protections"]),
        ("def custom_stoploss(self, **kwargs): return -0.01", ["process_throttle_secs", "custom_stoploss"]),
        ("def confirm_trade_exit(self, **kwargs): return False", ["process_throttle_secs", "confirm_trade_exit!"]),
        ("def bot_start(self): self.wallets.get_free('USDT')", []),
    ],
)
def test_what_no_table_can_do_runs_with_handlers(body: str, named: list[str]) -> None:
    table = load(body)
    assert (table._is_table, differences(table)) == (False, named)


def test_config_wins_over_the_file_and_a_parameter_over_both() -> None:
    table, config = load(), {"stoploss": -0.02, "max_open_trades": 6, "stake_amount": "unlimited"}
    assert (made(table, config=config).exits, made(table, config=config).size) == (
        {"stop_loss": "2%"},
        {"equity": "16.5%"},
    )
    assert made(table, config=config, stoploss=-0.03).exits == {"stop_loss": "3%"}
    assert declared(table, config=config, max_open_trades=2)["slots"] == 2
    assert differences(table, config={"exit_profit_only": True, "exit_profit_offset": 0.01}) == ["exit_profit_offset!"]


def test_a_file_declares_the_pairs_and_the_leverage_that_it_needs() -> None:
    reader = "@informative('4h', 'ETH/{stake}')\n@informative('1d')\ndef slow(self, frame, metadata): return frame"
    assert declared(load(reader))["otherPairs"] == ["ETH/USDT"]
    assert load(reader).bars.history == 2_400
    assert declared(load("def leverage(self, **k): return 3"))["leverage"] == 3
    assert declared(load("def leverage(self, side, **k): return 3 if side == 'long' else 5"))["leverage"] == 20


def test_all_that_cannot_run_is_named_at_once() -> None:
    body = """
        order_types = IStrategy.order_types
        def __init__(self, config): config["freqai"]
        def set_freqai_targets(self, frame): return self.freqai.start(frame)
        def custom_entry_price(self, proposed_rate, **k): return 0.99 * proposed_rate
        @informative("5m")
        def fast(self, frame, metadata): return frame
    """
    with pytest.raises(TypeError, match=r"- FreqAI.*\n- custom_entry_price.*\n- @informative with 5m"):
        load(body)


def test_a_callback_of_limit_orders_is_refused_only_where_freqtrade_would_call_it() -> None:
    table = load("def custom_entry_price(self, proposed_rate, **k): return 0.99 * proposed_rate")
    assert differences(table) == []
    with pytest.raises(TypeError, match="custom_entry_price: callbacks of limit orders"):
        made(table, config={"order_types": {"entry": "limit"}})


def test_a_column_without_values_has_no_signal() -> None:
    body = """
        def populate_exit_trend(self, frame, metadata):
            frame.loc[(), ["exit_long", "exit_tag"]] = (0, "none")
            return frame
    """
    assert not signals(load(body))["exit_long"].any()


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ("def min_roi_reached(self, *a): return False", "its own min_roi_reached"),
        ("def bot_start(self): Trade.get_trades()", "Trade.get_trades is not supported"),
        (
            "def bot_start(self):\n  try: self.dp.ticker('x')\n  except Exception: pass",
            "self.dp.ticker is not supported",
        ),
        ("def bot_start(self): self.config['telegram']", "telegram: self.config has only"),
        ("populate_exit_trend = IStrategy.populate_exit_trend", "expected the method populate_exit_trend"),
        ("stoploss = 0.05", "stoploss: expected a ratio below 0"),
        ("minimal_roi = {age: 0.05 for age in range(1001)}", "minimal_roi: expected at most 1,000 steps"),
        ("minimal_roi = {'1h': 0.05}", "minimal_roi: expected ratios by whole minutes"),
        ("timeframe = '1 hour'", "timeframe: expected a length"),
    ],
)
def test_what_cannot_run_is_refused_by_name_when_the_file_is_loaded(body: str, message: str) -> None:
    with pytest.raises((TypeError, KeyError), match=message):
        load(body)


def test_the_size_is_the_stake_or_a_share_for_each_open_trade() -> None:
    assert load().size == {"value": 100}
    assert load("stake_amount = IStrategy.stake_amount").size == {"equity": "33%"}
    assert load("stake_amount = 'unlimited'; max_open_trades = 4").size == {"equity": "24.75%"}


def test_parameters_declare_their_ranges_and_take_only_values_of_their_kind() -> None:
    table = load("""
        sell_gap = DecimalParameter(0.011, 0.05, decimals=2, default=0.02)
        sell_real = RealParameter(-1, 1, default=0, optimize=False)
        mode = CategoricalParameter(["5", None, (1, 2)], default=None, space="buy")
        pause = BooleanParameter(default=True, space="protection")
    """)
    assert [list(each.values()) for each in declared(table)["parameters"]] == [
        ["buy_length", "3..6", True],
        ["sell_gap", "0.02..0.05:0.01", True],
        ["sell_real", "-1.00..1.00:0.01", False],
        ["mode", ["5", "None", "(1, 2)"], True],
        ["pause", [True, False], False],
    ]
    for given, meant in ((5, "5"), ("None", None), (None, None), ("(1, 2)", (1, 2))):
        assert table._as_written.variant({"mode": given}).parameters["mode"].value == meant
    for name, value in (("buy_length", 2.5), ("sell_gap", "5%"), ("mode", "6"), ("pause", "no")):
        with pytest.raises(TypeError, match=f"{name}: expected"):
            table._as_written.variant({name: value})
    with pytest.raises(TypeError, match="has no parameter buy_lenght; did you mean buy_length"):
        check_parameters(table, {"buy_lenght": 5})


def test_set_overrides_hyperopts_file_which_overrides_buy_params() -> None:
    by_length = {length: signals(load(), buy_length=length) for length in (3, 5, 6)}
    body = "buy_params = {'buy_length': 3}"
    assert signals(load(body)).equals(by_length[3])
    values = {"buy": {"buy_length": 5}, "stoploss": {"stoploss": -0.07}}
    Path("Mine.json").write_text(json.dumps({"strategy_name": "Mine", "params": values}))
    table = load(body)
    assert signals(table, buy_length=6).equals(by_length[6])
    assert signals(table).equals(by_length[5])
    assert not by_length[5].equals(by_length[6])
    assert (table.exits, differences(table)) == ({"stop_loss": "7%"}, ["Mine.json"])
    Path("Mine.json").write_text(json.dumps({"strategy_name": "Other", "params": values}))
    with pytest.raises(TypeError, match="strategy_name Mine, found Other"):
        load()


def test_only_the_flags_and_tags_mean_something_to_the_engine() -> None:
    table = load("""
        use_exit_signal = False
        def populate_exit_trend(self, dataframe, metadata):
            return dataframe.assign(exit_long=dataframe.index % 2, enter_short=1, stop_price=1.0, exit_lng=1)
    """)
    found = signals(table)
    assert found["enter_long"].iloc[::2].any()
    assert not found["enter_long"].iloc[1::2].any()
    assert {*found} == {"enter_long", "enter_tag", "exit_tag", "mean", "stop_price (column)", "exit_lng"}


def test_a_method_that_drops_rows_is_refused_unless_the_checks_are_disabled() -> None:
    body = "def populate_indicators(self, *given): return super().populate_indicators(*given).dropna()"
    with pytest.raises(TypeError, match="populate_indicators: expected a row for each of the 60 candles, found 57"):
        signals(load(body))
    assert signals(load(f"{body}\ndisable_dataframe_checks = True"))["enter_long"].equals(signals(load())["enter_long"])


def test_qtpylib_asks_for_technical_once_it_is_used(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("technical", "technical.qtpylib"):
        monkeypatch.setitem(sys.modules, name, None)
    old_import = "import freqtrade.vendor.qtpylib.indicators as qtpylib"
    assert load(imports=old_import).exits == STOP
    for imports in (old_import, "from technical import qtpylib"):
        with pytest.raises(TypeError, match="pip install technical"):
            load("cross = qtpylib.crossed_above", imports)


def test_a_strategy_with_handlers_keeps_an_installed_freqtrade(monkeypatch: pytest.MonkeyPatch) -> None:
    Path("site/freqtrade").mkdir(parents=True)
    Path("site/freqtrade/__init__.py").write_text("def anything(): return 7")
    monkeypatch.setenv("PYTHONPATH", str(Path("site").absolute()))
    Path("own.py").write_text(
        "import freqtrade\nfrom tradeswarm import Strategy\nclass Own(Strategy):\n"
        "    def on_bar(self, bar): self.buy(self.market, qty=freqtrade.anything())"
    )
    assert backtest("own.py", walk(3), check=False).fills["qty"].iloc[0] == 7
