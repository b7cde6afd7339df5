"""How a watch reports a new key over v3, where an event does not say which call has made it."""

import logging
import os
import re

from ... import Client, InvalidArgument, Response
from ..._arguments import flag_if_given
from ._errors import raise_translated

_IN_ORDER_NAME = re.compile(r"/[0-9]{20}$")
_V3 = 3
_VARIABLE = "ETCD_NEW_KEYS_AS_SET"


class NewKeys:
    """Reads the variable once, which wins over the `override` of ETCD_CLIENT_SETTINGS. `as_set` is None if the program has not chosen."""

    _has_warned = False

    def __init__(self, override: str | None = None) -> None:
        try:
            self.as_set = flag_if_given(_VARIABLE, os.environ.get(_VARIABLE))
        except InvalidArgument as error:
            raise_translated(error)
        if self.as_set is None and override is not None:
            self.as_set = override == "true"

    def notice(self, client: Client, event: Response) -> Response:
        """Warns at the first event of the process that v2 might have called "set"."""
        is_undecided = self.as_set is None and not NewKeys._has_warned and client.protocol == _V3
        if is_undecided and event.action == "create" and event.node is not None and not _IN_ORDER_NAME.search(event.node.key):
            NewKeys._has_warned = True
            # The logger "etcd" has a NullHandler, which would hide this from a program without a log.
            logging.getLogger("libetcd_client").warning(
                'over etcd v3 a watch reports every new key as "create", where v2 says "set" after a plain write; '
                'set ETCD_NEW_KEYS_AS_SET=true to get "set", or to false to keep "create"'
            )
        return event
