"""exit_codes.py PAGE V2_URL V3_URL: provokes each code in the manual page's table. A code without a case fails, as does the reverse."""

import json
import os
import re
import shlex
import subprocess
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path

from faulty_endpoints import losing, refusing, silent, without_tls

PAGE = Path(sys.argv[1])
URLS = {"v2": sys.argv[2], "v3": sys.argv[3]}
REFUSING, SILENT = refusing(), silent()
SOURCE, DESTINATION = "migrate, by the source", "migrate, by the destination"
SERVING = "serving the v2 API"
# The path /etcdserverpb.Cluster/MemberList, in the Huffman code of HTTP/2.
MEMBER_LIST = bytes.fromhex("60a924882d9dcb6571af7a8b5092d8c682d3196cce6427")


@dataclass(frozen=True)
class Case:
    row: str
    protocol: str
    code: int
    line: str
    # A part of what it prints, which shows that the code has the intended cause.
    says: str = ""
    stdin: str = ""
    password: str = ""


def documented() -> set[tuple[str, str, int]]:
    section = PAGE.read_text().split(".Sh EXIT STATUS")[1].split("\n.Sh ")[0]
    cells = set()
    for row, usual, over_v3 in re.findall(r"^\.It ([a-z][a-z0-9, -]*) Ta ([\d ]+)(?:; over v3 also ([\d ]+))?$", section, re.MULTILINE):
        protocols = ["both"] if row.startswith(("migrate", "serve-v2")) else URLS
        cells |= {(row, protocol, int(code)) for protocol in protocols for code in usual.split()}
        cells |= {(row, "v3", int(code)) for code in over_v3.split()}
    explained = {int(code) for code in re.findall(r"^\.It (\d+)$", section, re.MULTILINE)}
    assert explained == {code for _, _, code in cells}, "the table and the list of the page have different codes"
    commands = set(re.findall(r"^\.It Cm ([a-z0-9-]+)", PAGE.read_text(), re.MULTILINE)) - {"ctl"}
    assert commands == {row.split(",")[0] for row, _, _ in cells}, "the table does not have the commands of the page"
    return cells


def open_output(code: int) -> int:
    if code == 10:
        return os.open("/dev/full", os.O_WRONLY)
    reader, writer = os.pipe()
    os.close(reader)
    return writer


def problem_of_stopping(case: Case) -> str:
    """For the gateway, which runs until it gets a signal."""
    with subprocess.Popen([os.environ["ETCDC"], *shlex.split(case.line)], stderr=subprocess.PIPE, text=True) as gateway:
        printed = gateway.stderr.readline()
        gateway.terminate()
        code = gateway.wait(60)
    return "" if code == case.code and case.says in printed else f"etcdc {case.line}: got {code} after SIGTERM: {printed}"


def problem_of(case: Case) -> str:
    if case.says == SERVING:
        return problem_of_stopping(case)
    output = open_output(case.code) if case.code in (10, 141) else None
    ran = subprocess.run(
        [os.environ["ETCDC"], "--timeout", "30", *shlex.split(case.line)],
        input=case.stdin,
        stdout=subprocess.PIPE if output is None else output,
        stderr=subprocess.PIPE,
        env={**os.environ, "ETCD_PASSWORD": case.password},
        text=True,
        timeout=60,
        check=False,
    )
    if output is not None:
        os.close(output)
    code = 128 - ran.returncode if ran.returncode < 0 else ran.returncode
    printed = (ran.stdout or "") + ran.stderr
    if code == case.code and case.says in printed:
        return ""
    return f"etcdc {case.line}: expected {case.code} and '{case.says}', but got {code}: {printed[:1000]}"


def prepare(protocol: str, line: str, stdin: str = "") -> None:
    command = [os.environ["ETCDC"], "--endpoints", URLS[protocol]]
    options = [] if line.startswith("ctl") else ["--protocol", protocol, "--timeout", "30"]
    subprocess.run([*command, *options, *shlex.split(line)], input=stdin, text=True, stdout=subprocess.DEVNULL, check=True)


def put_v2(path: str, body: object) -> None:
    request = urllib.request.Request(URLS["v2"] + path, json.dumps(body).encode(), {"Content-Type": "application/json"}, method="PUT")
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).close()


def case_over(protocol: str, code: int, line: str, says: str = "", url: str = "") -> Case:
    return Case(line.split()[0], protocol, code, f"--protocol {protocol} --endpoints {url or URLS[protocol]} {line}", says)


def migration(row: str, code: int, line: str, says: str = "", source: str = URLS["v2"], destination: str = URLS["v3"]) -> Case:
    return Case(row, "both", code, f"migrate --endpoints {source} --to {destination} {line}", says)


def working_lines(name: str) -> list[str]:
    """A line for each command that succeeds and prints something. Lines with another `name` do not disturb these."""
    writes = [f"set --json /set/{name} v", f"mk --json /mk/{name}", f"rm --json /rm/{name}"]
    return [*writes, "get /key", "ls /directory", "watch --after 1 --count 1 /key", "members", "health", "version"]


def cases_of_keys(protocol: str) -> list[Case]:
    def case(code: int, line: str, says: str = "", url: str = "") -> Case:
        return case_over(protocol, code, line, says, url)

    for key in "/directory/key", "/key", "/rm/0", "/rm/10", "/rm/141":
        prepare(protocol, f"set {key} v")
    asking = [line for line in working_lines("unsent") if not line.startswith(("watch", "health"))]
    lossy = losing(URLS[protocol], "lost")
    without_members = losing(URLS[protocol], "/v2/members" if protocol == "v2" else MEMBER_LIST, silent_until="never")
    # The cases that wait longest come first.
    return [
        case(5, "health --timeout 6", "1 of 1 endpoints are healthy", without_members),
        case(9, "set --timeout 3 --create /new lost", "deadline", losing(URLS[protocol], "lost", silent_until="never")),
        *(case(code, line) for code in (0, 141) for line in [*working_lines(str(code)), "help"]),
        *(case(10, line, "cannot be written") for line in [*working_lines("10"), "help"]),
        *(case(1, line, "not found") for line in ("get /none", "ls /none", "rm /none", "set --update /none v")),
        *(case(2, f"{line} --no-such-option", "--no-such-option") for line in [*working_lines("unsent"), "help"]),
        *(case(3, line, "Compare failed") for line in ("set --prev-value w /key v", "rm --prev-value w /key")),
        *(case(3, line, "already exists") for line in ("set --create /key v", "mk /directory")),
        *(case(4, line, "refused", REFUSING) for line in [*asking, "health"]),
        case(4, "health --timeout 0.3", "UNREACHABLE", SILENT),
        # Without a handshake, no write is sent.
        *(case(5, f"{line} --timeout 0.3", "deadline", SILENT.replace("http", "https")) for line in asking),
        case(4, "watch /key", "TLS", without_tls()),
        case(5, "watch --timeout 0.3 /quiet", "deadline"),
        case(5, "watch --timeout 0.3 /key", "deadline", REFUSING),
        *(case(7, line, "directory") for line in ("get /directory", "set /directory v", "rm /directory")),
        *(case(7, line, "Not a directory") for line in ("mk /key/below", "ls /key/below")),
        *(case(9, line, "may have been applied", lossy) for line in ("set --create /new lost", "mk /lost", "rm --prev-value lost /key")),
        case(9, "set --json --create /json lost", '"maybeApplied":true', lossy),
    ]


def cases_of_migration() -> list[Case]:
    for key in "/m0/a", "/m10/a", "/m141/a", "/conflict/a", "/different/a", "/denied/a":
        prepare("v2", f"set {key} v")
    prepare("v2", "set /unknown/a lost")
    prepare("v2", "set /large/a -", "x" * 1_600_000)
    prepare("v2", f"set /deep{'/a' * 50} v")
    prepare("v3", "set /conflict/a w")
    return [
        migration(DESTINATION, 9, "/unknown", "safe to run the same command again", destination=losing(URLS["v3"], "lost")),
        *(migration("migrate", code, f"/m{code}") for code in (0, 10, 141)),
        migration("migrate", 2, "--verify --follow", "only one of"),
        migration(SOURCE, 1, "/none", "not found"),
        migration(SOURCE, 2, "--cacert /none /m0", "/none"),
        migration(SOURCE, 4, "/m0", "(source)", source=REFUSING),
        migration(SOURCE, 5, "--timeout 0.3 /m0", "(source)", source=SILENT),
        migration(SOURCE, 7, "/deep", "too deep"),
        migration(DESTINATION, 2, "--to-cacert /none /m0", "(destination)"),
        migration(DESTINATION, 3, "/conflict", "conflict"),
        migration(DESTINATION, 3, "--verify /different", "only over v2"),
        migration(DESTINATION, 4, "/m0", "(destination)", destination=REFUSING),
        migration(DESTINATION, 5, "--timeout 3 /m0", "(destination)", destination=SILENT),
        migration(DESTINATION, 7, "/large", "too large"),
    ]


def cases_of_the_gateway() -> list[Case]:
    line = f"serve-v2 --endpoints {URLS['v3']} --listen"
    return [
        Case("serve-v2", "both", 0, f"{line} 127.0.0.1:0", SERVING),
        Case("serve-v2", "both", 2, f"{line} 127.0.0.1:0 --user root", "--guest", password="right"),
        Case("serve-v2", "both", 10, f"{line} {SILENT.removeprefix('http://')}", "cannot listen"),
    ]


def cases_of_a_missing_member() -> list[Case]:
    for protocol in URLS:
        login = "--user root:right" if protocol == "v3" else ""
        prepare(protocol, f"ctl member add absent --learner --peer-urls {REFUSING} {login}")
    return [replace(case_over(protocol, 8, "health --user root", "1 of 2"), password="right") for protocol in URLS]


def cases_of_logins() -> list[Case]:
    put_v2("/v2/auth/users/root", {"user": "root", "password": "right"})
    put_v2("/v2/auth/enable", {})
    for line in "user add root:right", "user add idle:right", "user grant-role root root", "auth enable":
        prepare("v3", f"ctl {line}")
    of_keys = [line for line in working_lines("unsent") if "/" in line]
    return [
        *(replace(case_over(protocol, 6, f"{line} --user root"), password="wrong") for protocol in URLS for line in of_keys),
        *(replace(case_over("v3", 7, f"{line} --user root", "password"), password="wrong") for line in ("members", "health")),
        replace(migration(SOURCE, 6, "--user root /denied", "(source)"), password="wrong"),
        migration(DESTINATION, 6, "/denied", "(destination)"),
        replace(migration(DESTINATION, 6, "--to-user root /denied", "(destination)"), stdin="wrong"),
        replace(migration(DESTINATION, 6, "--to-user idle /denied", "permission denied"), stdin="right"),
    ]


def first_cases() -> list[Case]:
    return cases_of_migration() + cases_of_keys("v2") + cases_of_keys("v3") + cases_of_the_gateway()


def main() -> None:
    cells = documented()
    covered, problems = set(), []
    # Each stage changes the servers for good.
    for stage in first_cases, cases_of_logins, cases_of_a_missing_member:
        cases = stage()
        covered |= {(case.row, case.protocol, case.code) for case in cases}
        with ThreadPoolExecutor(8) as pool:
            problems += filter(None, pool.map(problem_of, cases))
    problems += [f"no case for {cell} of the manual page" for cell in sorted(cells - covered)]
    problems += [f"the manual page lacks {cell}" for cell in sorted(covered - cells)]
    sys.exit("\n".join(problems) or None)


if __name__ == "__main__":
    main()
