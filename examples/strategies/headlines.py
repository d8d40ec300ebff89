from tradeswarm import Advice, Bar, Bars, Exits, Strategy

EXITS = Exits(stop_loss="4%", take_profit="6%")
ADVISERS = {
    "risk": {
        "prompt": "A rule wants to buy this dip. What share of its usual size do the headlines allow?",
        "answer": {"share": {"min": 0, "max": 1}, "why": "text"},
        "otherwise": {"share": 0, "why": "no answer"},
    },
}


class Headlines(Strategy):
    """A rule buys dips, and a model sizes each purchase by the news. `--against risk.share=1` tells whether that helps.

    Give it --model, and with --extra-data a file with the columns time and headline.
    """

    bars = Bars(interval="1d")
    advisers = ADVISERS

    def __init__(self, oversold: float = 35, percent: float = 25) -> None:
        self.oversold = oversold
        self.percent = percent
        self.rsi = self.indicators.rsi(5)
        self.news = self.indicators.texts("headline")

    def on_bar(self, bar: Bar) -> None:
        if self.rsi.value < self.oversold and self.holding(self.market).qty == 0 and not self.orders:
            self.ask("risk", {"usualShare": 1, "news": self.news.last(10, within="7d")})

    def on_answer(self, advice: Advice) -> None:
        share = advice.answer["share"]
        if share >= 0.05:
            self.buy(self.market, equity=f"{self.percent * share}%", exits=EXITS, tag="dip")
