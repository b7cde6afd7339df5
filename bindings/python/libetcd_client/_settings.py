# Generated from src/client/settings/table.rs by `make generate`. Do not edit.
"""The settings of a client."""

import logging
from collections.abc import Mapping
from typing import Literal, TypedDict

from ._arguments import FilePath, Seconds, Value
from .hook import Hook


class Settings(TypedDict, total=False):
    """The keyword arguments of a client. Each also takes text, as a file has it: "3s", "false". None keeps the default.

    A time that is a number counts seconds, and may be a timedelta.

    wait_for_ready        A call that no endpoint has accepted tries again until its deadline. Otherwise it fails when each
                          endpoint has failed once. Default: false.
    cluster_id            A server that reports another id, such as a member that has lost its data, gets no calls. Default:
                          none.
    selection             Which endpoint to use. With random, the client keeps one until it fails. With balanced, it returns to
                          its first choice when that has recovered. With nearest, it measures the latencies, and with leader, a
                          sync of the endpoints chooses the leader. Default: random.
    proxy                 The HTTP proxy for all endpoints. Default: from HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY.
    headers               Headers for every request to an endpoint, as a proxy may need, also authorization and host. Each value
                          adds to the earlier ones, and an empty one removes all. Default: none.
    max_redirects         How many redirects to follow at each endpoint. Default: 10.
    request_timeout       The limit of a call that has no context or timeout of its own. Default: 5s.
    connect_timeout       The limit for one connection, including DNS, the proxy and TLS. Default: 30s.
    header_timeout        The limit for one attempt at one endpoint, until the response begins. Default: 0.
    max_response_bytes    The limit of one response or watch event. Default: 256MiB.
    username              The user who logs in, unless there is a token. Default: none.
    password              That user's password. Default: none.
    token                 A token that was issued elsewhere, in place of the login. It works only over v3, and the client cannot
                          renew it. Default: none.
    ca_file               A PEM file with the CAs to trust, which is reloaded when it changes. Each value adds to the earlier
                          ones. Default: none.
    ca_pem                The CAs to trust. Each value adds to the earlier ones. Default: none.
    system_roots          Whether the system's CAs are trusted. Default: true, unless a CA is given.
    cert_file             A PEM file with the client's certificate, and perhaps its key, which is reloaded when it changes.
                          Default: none.
    key_file              A PEM file with the key of that certificate. Default: the file of the certificate.
    cert_pem              The client's certificate, and perhaps its key. It is checked when the client is created. Default:
                          none.
    key_pem               The key of that certificate. Default: the text of the certificate.
    key_password          The password of a key that is encrypted in PKCS#8. Default: none.
    server_name           The name that a server's certificate must have. Default: the endpoint's host.
    insecure_skip_verify  Accepts any server certificate. Use it only for tests. Default: false.
    namespace             A prefix for all keys, including those of mirrors, locks and registrations. No separator is added.
                          Default: none.
    receipts              Turns receipts on, and stores them below this key prefix. The client can then retry a write without
                          applying it twice. Default: none.
    batch_reads           Concurrent gets of single keys share a request. Their results are the same, but etcd counts
                          transactions. Default: true.
    batch_writes          Concurrent puts and deletes of single keys without a condition share a request, and then also a
                          revision. Default: false.
    batch_transactions    Concurrent conditional writes and small transactions on different keys share a request, and then also
                          a revision. Default: false.
    combine_updates       Concurrent updates of one key build on each other and share a commit. Watchers miss the values in
                          between. Default: false.
    max_mirror_age        How stale a connected mirror may be. A higher age costs etcd fewer requests. Default: 5s.
    protocol              The API of etcd that serves the keys API, members, users and roles. With auto, it is v2 if the cluster
                          serves that. Default: auto.
    v2_transport          The library that carries requests over v2. hyper takes less processor time. Default: reqwest.
    v3_root               The prefix below which the keys are stored over v3. Default: none.
    keys_prefix           The URL path before every key over v2. Default: /v2/keys.
    new_keys_as_set       Over v3, a watcher reports a new key as set, and not as create. Default: false.
    quorum_reads          A get sees every acknowledged write. Otherwise a member answers from its own copy, which can be old.
                          Default: true.
    refuse_isolated       A get without a quorum skips a member that has been cut off from the majority for 3 s. Default: false.
    resend_sets           A plain set is retried after it may have reached a member, so it can be applied twice, or over a newer
                          value. Default: false.
    operation_label       The metrics of calls get a label with the name of their operation. Default: false.
    decode                Keys and values of the v3 API come out as str, not as bytes. Default: false.
    logger                A logging.Logger, whose level is read when the client is made.
    hook                  It runs before each call, and returns None or the function to run after it.
    """

    wait_for_ready: bool | str | None
    cluster_id: str | int | None
    selection: str | int | None
    proxy: str | int | None
    headers: str | Mapping[str, str] | Literal[False] | None
    max_redirects: int | str | None
    request_timeout: Seconds | str | None
    connect_timeout: Seconds | str | None
    header_timeout: Seconds | str | None
    max_response_bytes: int | str | None
    username: str | int | None
    password: str | None
    token: str | Literal[False] | None
    ca_file: FilePath | None
    ca_pem: Value | None
    system_roots: bool | str | None
    cert_file: FilePath | None
    key_file: FilePath | None
    cert_pem: Value | None
    key_pem: Value | None
    key_password: str | None
    server_name: str | int | None
    insecure_skip_verify: bool | str | None
    namespace: Value | int | None
    receipts: Value | int | None
    batch_reads: bool | str | None
    batch_writes: bool | str | None
    batch_transactions: bool | str | None
    combine_updates: bool | str | None
    max_mirror_age: Seconds | str | None
    protocol: str | int | None
    v2_transport: str | int | None
    v3_root: str | int | None
    keys_prefix: str | int | None
    new_keys_as_set: bool | str | None
    quorum_reads: bool | str | None
    refuse_isolated: bool | str | None
    resend_sets: bool | str | None
    operation_label: bool | str | None
    decode: bool | str
    logger: logging.Logger | None
    hook: Hook | None


#: The kind of each plain setting, which decides how its value becomes text
KINDS = {
    "endpoints": "list",
    "wait_for_ready": "flag",
    "cluster_id": "text",
    "selection": "choice",
    "proxy": "text",
    "headers": "headers",
    "max_redirects": "integer",
    "request_timeout": "duration",
    "connect_timeout": "duration",
    "header_timeout": "duration",
    "max_response_bytes": "integer",
    "username": "text",
    "password": "secret",
    "token": "secret",
    "ca_file": "path",
    "ca_pem": "pem",
    "system_roots": "flag",
    "cert_file": "path",
    "key_file": "path",
    "cert_pem": "pem",
    "key_pem": "pem",
    "key_password": "secret",
    "server_name": "text",
    "insecure_skip_verify": "flag",
    "namespace": "bytes",
    "receipts": "bytes",
    "batch_reads": "flag",
    "batch_writes": "flag",
    "batch_transactions": "flag",
    "combine_updates": "flag",
    "max_mirror_age": "duration",
    "protocol": "choice",
    "v2_transport": "choice",
    "v3_root": "prefix",
    "keys_prefix": "prefix",
    "new_keys_as_set": "flag",
    "quorum_reads": "flag",
    "refuse_isolated": "flag",
    "resend_sets": "flag",
    "operation_label": "flag",
}

#: The settings that False turns off, each with what turns it on
OPTIONAL = {
    "cluster_id": "up to 16 hexadecimal digits, as in a response",
    "proxy": "a URL such as http://host:port",
    "headers": "NAME: VALUE, or several with commas between them",
    "token": "visible ASCII characters",
    "receipts": "a key prefix of at most 64 KiB",
}
