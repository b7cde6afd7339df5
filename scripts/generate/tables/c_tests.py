"""The C tests that every function needs: with NULL arguments, and with objects that a forked child has inherited.

A function's signature says what is expected of it. The tables below list the functions for which the header promises something else.
"""

from collections.abc import Iterator
from textwrap import indent

from . import api

INVALID = "ETCD_ERR_INVALID_ARGUMENT"
FORKED = "ETCD_ERR_FORKED"

# The first parameters, and the inputs of a client's calls, that may be NULL. An _async form has those of its blocking form.
MAY_BE_NULL = {
    "etcd_client_health": {"endpoint"},
    "etcd_client_metrics": {"prefix"},
    "etcd_client_new": {"config"},
    "etcd_client_set_credentials": {"username", "password"},
    "etcd_client_set_token": {"token"},
    "etcd_client_set_header": {"value"},
    "etcd_config_overrides": {"text"},
    "etcd_context_new": {"parent"},
    "etcd_context_with_timeout_ms": {"parent"},
    "etcd_discover_srv": {"context"},
    "etcd_discover_srv_at": {"context"},
    "etcd_maintenance_disarm": {"member_id"},
    "etcd_maintenance_hash_kv": {"endpoint"},
    "etcd_maintenance_snapshot": {"progress"},
    "etcd_maintenance_status": {"endpoint"},
}

# The results that are neither the status of the refusal nor zero. The result of a function that returns a context is its status.
RESULTS = {
    INVALID: {
        "etcd_error_status": "== ETCD_OK",
        "etcd_kv_events_type": "== -1",
        "etcd_lock_context": "== ETCD_ERR_LEASE_LOST",
        "etcd_mirror_age_ms": "== -1",
        "etcd_mirror_value": "== ETCD_MIRROR_FAILED",
        "etcd_queue_fd": "== -1",
        "etcd_queue_poll": f"== -{INVALID}",
        "etcd_queue_run_pending": f"== -{INVALID}",
        "etcd_session_context": "== ETCD_ERR_LEASE_LOST",
    },
    FORKED: {
        "etcd_client_protocol": ">= ETCD_PROTOCOL_AUTO",
        "etcd_client_request_timeout_ms": "> 0",
        "etcd_lock_key": "!= NULL",
        "etcd_lock_revision": "> 0",
        "etcd_mirror_age_ms": "== -1",
        "etcd_mirror_value": "== ETCD_MIRROR_FAILED",
        "etcd_queue_fd": "== -1",
        "etcd_queue_poll": f"== -{FORKED}",
        "etcd_queue_run_pending": f"== -{FORKED}",
        "etcd_session_lease": "!= 0",
    },
}
# It succeeds in a forked child, so its output is not cleared.
FILLS_OUTPUT = {("etcd_lock_key", FORKED)}

# The objects that a forked child cannot use. For each, a test of tests/abi/c makes one, forks, and calls refuses_inherited_NAME.
BOUND_TO_PROCESS = [
    "client", "context", "future", "kv_scan", "kv_stm", "kv_watcher", "lock", "mirror", "queue", "registration", "session", "watcher",
]

# Valid arguments, by the parameter's name or else by its type. Other numbers are 1, and other objects are NULL.
SAMPLES = {
    "domain": '"example.invalid"',
    "endpoint": "sample_url()",
    "index": "0",
    "interval_ms": "1000",
    "key": 'test_key("a")',
    "kind": '"self"',
    "name_servers": "sample_name_servers()",
    "peer_url": "sample_url()",
    "revision": "INT64_MAX",
    "traceparent": '"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"',
    "ttl_ms": "1000",
    "url": "sample_url()",
    "char *": "(char[1]){0}",
    "const char *": '"a"',
    "const char *const *": '(const char *[]){"a"}',
    "etcd_drop_fn": "sample_drop",
    "etcd_protocol": "ETCD_PROTOCOL_AUTO",
}
# The objects that a call cannot do without, and how each is made.
SAMPLE_OBJECTS = {"const etcd_strings *": "sample_strings(sample_url())", "const etcd_kv_txn *": "etcd_kv_txn_new()"}
NUMBER_OUTPUTS = {"bool *", "size_t *", "int32_t *", "uint32_t *", "int64_t *", "uint64_t *"}


def files() -> dict[str, str]:
    return {
        "sample_callbacks.h": c_header("sample_callbacks", "samples.h", list(map(never_called, api.callbacks()))),
        "null_calls.h": c_header("null_calls", "sample_callbacks.h", [null_calls()]),
        "inherited_calls.h": c_header("inherited_calls", "sample_callbacks.h", list(inherited_calls())),
    }


def c_header(name: str, included: str, definitions: list[str]) -> str:
    notice = "/* Generated from include/etcd_client.h by scripts/generate/c-tests. */"
    opening = f'{notice}\n#ifndef {name.upper()}_H\n#define {name.upper()}_H\n\n#include "{included}"'
    return "\n\n".join([opening, *definitions, "#endif\n"])


def block(statements: list[str]) -> str:
    return "{\n" + indent("\n".join(statements), "    ") + "\n}"


def never_called(callback: api.Function) -> str:
    parameters = ", ".join(f"{parameter.type} {parameter.name}" for parameter in callback.parameters)
    unused = [f"(void){parameter.name};" for parameter in callback.parameters]
    return f"static inline {callback.result} never_{callback.name}({parameters})\n" + block([*unused, "abort();"])


def null_calls() -> str:
    cases = []
    for function in api.functions():
        for given, culprit in null_arguments(function):
            case = refusal("EXPECT", function, given, INVALID, culprit)
            cases.append(f"#ifdef _WIN32\n{case}\n#endif" if function.name in api.WINDOWS_ONLY else case)
    return "static void test_every_function(etcd_client *client)\n" + block(cases)


def null_arguments(function: api.Function) -> Iterator[tuple[dict[str, str], str]]:
    """Yields arguments that have to be refused, each with the parameter that the message has to name."""
    pointers = [parameter for parameter in function.parameters if parameter.type.endswith(("*", "_fn"))]
    optional = MAY_BE_NULL.get(function.name.removesuffix("_async"), set())
    if not pointers or pointers[0].name in optional:
        return
    first = pointers[0]
    yield {first.name: "NULL"}, first.name
    if len(pointers) > 1:
        yield {parameter.name: "NULL" for parameter in pointers}, first.name
    if object_of(first) != "client":
        return
    for parameter in pointers[1:]:
        if is_input(parameter) and parameter.name not in optional:
            given = {first.name: "client", parameter.name: "NULL"}
            yield given, parameter.name
            if length := length_of(function, parameter):
                yield {**given, length: "1"}, parameter.name


def inherited_calls() -> Iterator[str]:
    for name in BOUND_TO_PROCESS:
        cases = [case for function in methods_of(name) for case in forked(function, {function.parameters[0].name: "inherited"})]
        yield f"static inline bool refuses_inherited_{name}(etcd_{name} *inherited)\n" + block([*cases, "return true;"])

    cases = [
        case
        for function in methods_of("client")
        for parameter in function.parameters
        if object_of(parameter) == "context"
        for case in forked(function, {function.parameters[0].name: "fresh", parameter.name: "inherited"})
    ]
    signature = "static inline bool client_refuses_inherited_context(etcd_client *fresh, const etcd_context *inherited)\n"
    yield signature + block([*cases, "return true;"])


def methods_of(name: str) -> Iterator[api.Function]:
    """The functions that take such an object first. The test that has made the object frees it."""
    for function in api.functions():
        is_method = function.parameters and object_of(function.parameters[0]) == name
        if is_method and function.name not in {f"etcd_{name}_free", *api.WINDOWS_ONLY}:
            yield function


def forked(function: api.Function, given: dict[str, str]) -> Iterator[str]:
    yield refusal("EXPECT_IN_CHILD", function, given, FORKED)
    # A call that makes one of these objects may refuse NULL for it before it notices the fork.
    required = {f"etcd_{name} **" for name in (*BOUND_TO_PROCESS, "strings")}
    no_outputs = {parameter.name: "NULL" for parameter in function.parameters if is_output(parameter) and parameter.type not in required}
    if no_outputs:
        yield refusal("EXPECT_IN_CHILD", function, given | no_outputs, FORKED)


def refusal(macro: str, function: api.Function, given: dict[str, str], status: str, culprit: str = "") -> str:
    """A block that calls the function with the given arguments and valid other ones, and checks its result and its outputs."""
    words = f'"{culprit}: "' if culprit else '"fork()"'
    before, arguments, conditions, after = [], [], [], []
    for parameter in function.parameters:
        name = parameter.name
        if name in given:
            arguments.append(given[name])
        elif parameter.type == "etcd_error **":
            before.append("etcd_error *failure = NULL;")
            arguments.append("&failure")
            conditions.append(f"is_refusal(failure, {status}, {words})")
            after.append("etcd_error_free(failure);")
        elif is_output(parameter):
            stale = "1" if parameter.type in NUMBER_OUTPUTS else f"(void *)&{name}"
            before.append(f"{parameter.type.removesuffix('*')}{name} = {stale};")
            arguments.append(f"&{name}")
            conditions.append(f"{name} {'!=' if (function.name, status) in FILLS_OUTPUT else '=='} 0")
        elif parameter.type in SAMPLE_OBJECTS:
            before.append(f"etcd_{object_of(parameter)} *{name} = {SAMPLES.get(name, SAMPLE_OBJECTS[parameter.type])};")
            arguments.append(name)
            after.append(f"etcd_{object_of(parameter)}_free({name});")
        elif name == "user_data" and any(other.type == "etcd_drop_fn" for other in function.parameters):
            before.append("int drops = 0;")
            arguments.append("&drops")
            conditions.append("drops == 1")
        else:
            arguments.append(sample(function, parameter))

    call = f"{function.name}({', '.join(arguments)})"
    conditions.insert(0, expected_result(function, call, status, words))
    return block([*before, *(f"{macro}({function.name}, {condition});" for condition in conditions), *after])


def expected_result(function: api.Function, call: str, status: str, words: str) -> str:
    if function.result == "void":
        return f"({call}, true)"
    if function.result == "etcd_future *":
        return f"brings_refusal({call}, {status}, {words})"
    if function.result == "etcd_context *":
        call = f"status_of_new_context({call})"
    usual = f"== {status}" if function.result in ("etcd_status", "etcd_context *") else "== 0"
    return f"{call} {RESULTS[status].get(function.name, usual)}"


def sample(function: api.Function, parameter: api.Parameter) -> str:
    if listed := SAMPLES.get(parameter.name) or SAMPLES.get(parameter.type):
        return listed
    if any(length_of(function, other) == parameter.name for other in function.parameters):
        return "ETCD_STRLEN"
    if parameter.type.endswith("_fn"):
        return f"never_{parameter.type}"
    return "NULL" if parameter.type.endswith("*") else "1"


def length_of(function: api.Function, parameter: api.Parameter) -> str:
    """The name of the parameter that holds this one's length, or an empty string."""
    length = api.Parameter("size_t", f"{parameter.name}_len")
    return length.name if length in function.parameters else ""


def object_of(parameter: api.Parameter) -> str:
    """`client` for `const etcd_client *`."""
    return parameter.type.removeprefix("const ").removeprefix("etcd_").removesuffix(" *")


def is_input(parameter: api.Parameter) -> bool:
    is_callback = parameter.type.endswith("_fn") and parameter.type != "etcd_drop_fn"
    return is_callback or parameter.type in ("const char *", "const char *const *", *SAMPLE_OBJECTS)


def is_output(parameter: api.Parameter) -> bool:
    return parameter.type.endswith("**") or parameter.type in NUMBER_OUTPUTS
