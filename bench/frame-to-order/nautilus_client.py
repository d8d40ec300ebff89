"""The benchmark's plain agent in NautilusTrader, with its risk engine on and no database. Usage: ADDRESS DISTANCE"""

import os
import sys

from nautilus_trader.adapters import binance
from nautilus_trader.config import InstrumentProviderConfig, LiveExecEngineConfig, LoggingConfig, TradingNodeConfig
from nautilus_trader.live.node import TradingNode
from nautilus_trader.model.enums import OrderSide, TimeInForce
from nautilus_trader.model.identifiers import InstrumentId
from nautilus_trader.model.objects import Price, Quantity
from nautilus_trader.trading.strategy import Strategy

ADDRESS, DISTANCE = sys.argv[1], float(sys.argv[2])
SOCKETS = ADDRESS.replace("http", "ws", 1)
MARKET = InstrumentId.from_str("BTCUSDT-PERP.BINANCE")
QTY = Quantity.from_str("0.002")


class Answer(Strategy):
    last = None

    def on_start(self):
        self.subscribe_quote_ticks(MARKET)

    def on_quote_tick(self, tick):
        bid = tick.bid_price.as_double()
        if self.last is not None and bid != self.last:
            price = Price(bid - DISTANCE, 1)
            self.submit_order(self.order_factory.limit(MARKET, OrderSide.BUY, QTY, price, TimeInForce.IOC))
        self.last = bid


account = {
    "api_key": os.environ["BINANCE_API_KEY"],
    "api_secret": os.environ["BINANCE_API_SECRET"],
    "account_type": binance.BinanceAccountType.USDT_FUTURES,
    "base_url_http": ADDRESS,
    "instrument_provider": InstrumentProviderConfig(load_ids=frozenset([MARKET])),
}
orders = binance.BinanceExecClientConfig(
    **account, base_url_ws=f"{SOCKETS}/ws-fapi/v1", base_url_ws_stream=f"{SOCKETS}/private"
)
node = TradingNode(
    TradingNodeConfig(
        logging=LoggingConfig(log_level="WARNING"),
        exec_engine=LiveExecEngineConfig(reconciliation=False),
        data_clients={"BINANCE": binance.BinanceDataClientConfig(**account, base_url_ws=SOCKETS)},
        exec_clients={"BINANCE": orders},
        timeout_post_stop=0.5,
    )
)
node.trader.add_strategy(Answer())
node.add_data_client_factory("BINANCE", binance.BinanceLiveDataClientFactory)
node.add_exec_client_factory("BINANCE", binance.BinanceLiveExecClientFactory)
node.build()
try:
    node.run()
finally:
    node.dispose()
