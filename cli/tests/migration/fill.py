"""fill.py URL METHOD PATH COUNT [FORM]: sends COUNT writes over v2. Their number replaces {} in PATH and FORM."""

import http.client
import sys


def fill(url: str, method: str, path: str, count: str, form: str = "value={}") -> None:
    connection = http.client.HTTPConnection(url.split("//")[1], timeout=30)
    headers = {"Content-Type": "application/json" if path.startswith("/auth/") else "application/x-www-form-urlencoded"}
    for number in map(str, range(int(count))):
        connection.request(method, "/v2" + path.replace("{}", number), form.replace("{}", number).encode(), headers)
        response = connection.getresponse()
        body = response.read()
        if response.status not in (http.client.OK, http.client.CREATED):
            sys.exit(f"{method} {path}: {body!r}")


if __name__ == "__main__":
    fill(*sys.argv[1:])
