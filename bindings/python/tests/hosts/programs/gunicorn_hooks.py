"""gunicorn's configuration for wsgi_service.py."""

import os

if os.environ.get("PATCH_FIRST"):
    # Otherwise a gevent worker patches after the fork, when the package is imported already.
    from gevent import monkey

    monkey.patch_all()


def post_worker_init(_worker: object) -> None:
    import wsgi_service

    wsgi_service.start_worker()


def on_exit(_server: object) -> None:
    import wsgi_service

    wsgi_service.holdings.check()
    print("the parent has all that it held")
