"""What a file may import or hold of Freqtrade's, and not use."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import NoReturn

NO_FREQAI = "FreqAI's models are not trained here"

_raised: list[RefusedError] = []


class RefusedError(TypeError):
    """The file needs a part of Freqtrade that is not here."""


def refuse(name: str, reason: str) -> NoReturn:
    _raised.append(RefusedError(f"Freqtrade's {name} is not supported: {reason}"))
    raise _raised[-1]


@contextmanager
def refusals_kept() -> Iterator[None]:
    """Raise a refusal again that the file has caught, since it would go on with other signals than in Freqtrade."""
    _raised.clear()
    yield
    raise_kept_refusal()


def raise_kept_refusal() -> None:
    if _raised:
        raise _raised[0]


class _Absent(type):
    """Its classes can be imported, derived from and named in annotations, as many files do without using them."""

    _reason: str

    def __call__(cls, *_given: object, **_options: object) -> NoReturn:
        refuse(cls.__name__, cls._reason)

    def __getattr__(cls, name: str) -> NoReturn:
        if name.startswith("_"):
            raise AttributeError(name)
        refuse(f"{cls.__name__}.{name}", cls._reason)


def absent(name: str, reason: str) -> type:
    """A stand-in that refuses each call and each attribute."""
    return _Absent(name, (), {"_reason": reason})
