"""greenlets.py gevent|eventlet before|after|never: runs greenlet_checks.py, and patches before or after the package's import."""

import sys
import warnings
from importlib import import_module

name, patched = sys.argv[1:]
if patched == "after":
    import_module("libetcd_client")
warnings.filterwarnings("ignore", r"\s*Eventlet is deprecated")
scheduler = import_module(name)
if name == "gevent":
    patch, sockets, events = import_module("gevent.monkey").patch_all, "gevent.socket", "gevent.event"
else:
    patch, sockets, events = scheduler.monkey_patch, "eventlet.green.socket", "eventlet.green.threading"
if patched != "never":
    patch()

checks = import_module("greenlet_checks")
checks.run(scheduler, checks.Relay(scheduler.spawn, import_module(sockets), import_module(events)))
