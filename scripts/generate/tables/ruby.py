"""The generated files of the Ruby gem."""

import textwrap

from settings.table import words

from . import api

FOLDER = "bindings/ruby/lib/etcd_client"

FUNCTIONS = """\
# {notice}
# frozen_string_literal: true

module EtcdClient # rubocop:disable Metrics/ModuleLength
  # The functions that the C API has on every system: arguments, and result. A :bytes is a String of which the length goes beside.
  FUNCTIONS = {{
{functions}
  }}.freeze

  # Those that may wait: Ruby's other threads have to run meanwhile.
  BLOCKING_FUNCTIONS = %i[
{blocking}
  ].freeze
end
"""

CONSTANTS = """\
# {notice}
# frozen_string_literal: true

module EtcdClient
  # Of this gem. That of the loaded library is EtcdClient.library_version.
  VERSION = {version}

  # The constants of the C API, without ETCD_. etcd's own error codes are in Code.
  module Constants # rubocop:disable Metrics/ModuleLength
    SIZE_MAX = [-1].pack("j").unpack1("J")

{groups}

    # The name of each value, at that index.
    OUTCOMES = %i[{outcomes}].freeze
    EVENT_TYPES = %i[{event_types}].freeze

    # The words that the library reads as true and as false.
    TRUE_WORDS = %w[{true}].freeze
    FALSE_WORDS = %w[{false}].freeze
  end
  private_constant :Constants
end
"""

CODES = """\
# {notice}
# frozen_string_literal: true

module EtcdClient
  # The values of Error#code: below 1000 for the keys API, above for etcd v3.
  module Code
{codes}
  end
end
"""

# It has the parameters of a call that waits, but only registers a callback.
NEVER_WAITS = {"etcd_client_on_reachability"}
# They have neither a timeout nor a context, but may look up the endpoints in DNS.
ALSO_WAIT = {"etcd_config_read_env", "etcd_config_fill_from_env", "etcd_client_from_env"}


def files() -> dict[str, str]:
    return {f"{FOLDER}/functions.rb": functions(), f"{FOLDER}/constants.rb": constants(), f"{FOLDER}/code.rb": codes()}


def functions() -> str:
    portable = [function for function in api.functions() if function.name not in api.WINDOWS_ONLY]
    entries = [f"    {function.name}: [{symbols(argument_types(function))}, :{result_type(function)}]" for function in portable]
    blocking = " ".join(function.name for function in portable if may_wait(function))
    return FUNCTIONS.format(notice=api.NOTICE, functions=",\n".join(entries), blocking=indented(textwrap.wrap(blocking, 130)))


def may_wait(function: api.Function) -> bool:
    """A call that waits has a timeout, or else a context to end it and an error to say so."""
    if function.name in ALSO_WAIT:
        return True
    types = {parameter.type for parameter in function.parameters}
    has_timeout = any(parameter.name == "timeout_ms" for parameter in function.parameters)
    return function.name not in NEVER_WAITS and (has_timeout or {"const etcd_context *", "etcd_error **"} <= types)


def argument_types(function: api.Function) -> list[str]:
    types = [ffi_type(parameter.type) for parameter in function.parameters]
    for index, following in enumerate(function.parameters[1:]):
        if types[index] == "string" and following.type == "size_t" and following.name.endswith("len"):
            types[index] = "bytes"
    return types


def result_type(function: api.Function) -> str:
    return "pointer" if function.returns_bytes else ffi_type(function.result)


def ffi_type(c_type: str) -> str:
    if c_type == "void":
        return "void"
    if c_type == "const char *":
        return "string"
    if c_type.endswith(("*", "_fn")):
        return "pointer"
    return api.number_type(c_type)


def constants() -> str:
    groups = [indented([f"# {title}", *lines]) for title, lines in api.assignments().items()]
    (version,) = api.constants(r"ETCD_CLIENT_(VERSION)")
    return CONSTANTS.format(
        notice=api.NOTICE,
        version=version.value,
        groups="\n\n".join(groups),
        outcomes=names_by_value("outcome"),
        event_types=names_by_value("event_type"),
        true=" ".join(words("TRUE")),
        false=" ".join(words("FALSE")),
    )


def names_by_value(enumeration: str) -> str:
    members = api.enumerations()[enumeration]
    if [int(member.value) for member in members] != list(range(len(members))):
        raise SystemExit(f"The values of etcd_{enumeration} no longer count from 0. Make a Hash of them in tables/ruby.py.")
    return " ".join(member.short_name.lower() for member in members)


def codes() -> str:
    lines = [f"{code.short_name} = {code.value}" for code in api.enumerations()["api_code"]]
    return CODES.format(notice=api.NOTICE, codes=indented(lines))


def symbols(names: list[str]) -> str:
    if len(names) == 1:
        return f"[:{names[0]}]"
    return f"%i[{' '.join(names)}]" if names else "[]"


def indented(lines: list[str]) -> str:
    return "\n".join(f"    {line}" for line in lines)
