"""All four protections."""

from dip_base import DipBase


class Guarded(DipBase):
    stoploss = -0.02

    @property
    def protections(self):
        return [
            {"method": "CooldownPeriod", "stop_duration_candles": 3},
            {"method": "StoplossGuard", "lookback_period_candles": 48, "trade_limit": 3, "stop_duration_candles": 12},
            {"method": "LowProfitPairs", "lookback_period": 4320, "trade_limit": 2, "unlock_at": "04:00"},
            {
                "method": "MaxDrawdown",
                "lookback_period_candles": 200,
                "max_allowed_drawdown": 0.12,
                "stop_duration": 900,
            },
            {
                "method": "MaxDrawdown",
                "calculation_mode": "equity",
                "lookback_period_candles": 100,
                "max_allowed_drawdown": 0.008,
                "stop_duration_candles": 20,
            },
        ]
