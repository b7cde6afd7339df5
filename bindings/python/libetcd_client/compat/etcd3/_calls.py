"""What the client's groups of calls have in common."""

from ... import Client
from ._errors import Translating
from ._outages import Outages


class Calls:
    native: Client  #: the client of libetcd_client that does the work, for programs that move on to its API
    timeout: float | None  #: the limit of each call in seconds; None: no limit
    _errors: Translating
    _outages: Outages
