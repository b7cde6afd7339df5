"""The part of the C API that the headers for etcd-cpp-apiv3 use, declared in their own namespace."""

import re
import textwrap
from pathlib import Path

from . import api

ROOT = Path(__file__).resolve().parents[3]
HEADERS = ROOT / "bindings/etcd-cpp-api/include"
TABLE = HEADERS / "etcd/detail/c_api.hpp"
WIDTH = 140

TEMPLATE = """\
// {notice}
//
// What the other headers use of the C API. They do not include etcd_client.h, because programs have their own files, macros, types
// and variables with its names. ETCD_ERR_CLOSED is c::err_closed here, and so on.
#pragma once

// NOLINTBEGIN(modernize-deprecated-headers): these declare their types without std::
#include <stddef.h>
#include <stdint.h>
// NOLINTEND(modernize-deprecated-headers)

#ifndef __GNUC__
#include <etcd_client.h>
#endif

namespace etcdv3 {{
namespace detail {{

namespace c {{
{constants}
}} // namespace c

{numbers}

#ifdef __GNUC__
// The program may include etcd_client.h too. Its functions would conflict with these if they were extern "C", and GCC's link-time
// optimizer would warn if their parameters pointed to other structs.
namespace symbols {{
#define ETCD_APIV3_QUOTED(text) #text
#define ETCD_APIV3_PREFIXED(prefix, name) ETCD_APIV3_QUOTED(prefix) name
#define ETCD_APIV3_SYMBOL(name) __asm__(ETCD_APIV3_PREFIXED(__USER_LABEL_PREFIX__, name))
{symbols}
#undef ETCD_APIV3_SYMBOL
#undef ETCD_APIV3_PREFIXED
#undef ETCD_APIV3_QUOTED
}} // namespace symbols

{objects}

{callbacks}

{wrappers}
#endif

}} // namespace detail
}} // namespace etcdv3
"""


def files() -> dict[str, str]:
    code = "".join(re.sub(r"//.*", "", file.read_text(encoding="utf-8")) for file in HEADERS.rglob("*.h*") if file != TABLE)
    functions = [function for function in api.functions() if function.name in names_in(code)]
    callbacks = [callback for callback in api.callbacks() if callback.name in names_in(signatures_of(functions))]
    types = names_in(code + signatures_of(functions + callbacks))
    constants = set(re.findall(r"\bc::(\w+)", code))
    text = TEMPLATE.format(
        notice=api.NOTICE,
        constants="\n".join(
            f"constexpr int32_t {constant.short_name.lower()} = {api.without_parentheses(constant.value)};"
            for constant in api.constants(r"ETCD_(\w+)")
            if constant.short_name.lower() in constants
        ),
        numbers="\n".join(
            f"using {number.name} = {api.number_type(number.name)}_t;" for number in api.declared("number") if number.name in types
        ),
        objects="\n".join(f"struct {opaque.name};" for opaque in api.declared("object") if opaque.name in types),
        callbacks="\n".join(f"using {callback.name} = {in_cpp(callback.result)} (*)({parameters_of(callback)});" for callback in callbacks),
        symbols="\n".join(map(symbol_of, functions)),
        wrappers="\n".join(map(wrapper_of, functions)),
    )
    return {TABLE.relative_to(ROOT).as_posix(): text}


def names_in(code: str) -> set[str]:
    return set(re.findall(r"\betcd_\w+", code))


def signatures_of(functions: list[api.Function]) -> str:
    return " ".join(f"{function.result} {parameters_of(function)}" for function in functions)


def in_cpp(c_type: str) -> str:
    return c_type.replace("struct ", "").replace(" *", "*")


def parameters_of(function: api.Function) -> str:
    return ", ".join(f"{in_cpp(parameter.type)} {parameter.name}" for parameter in function.parameters)


def is_callback(c_type: str) -> bool:
    return any(callback.name == c_type for callback in api.callbacks())


def erased(c_type: str) -> str:
    """A type that is passed in the same way, and names no object of the C API."""
    if is_callback(c_type):
        return "void (*)()"
    if "*" in c_type and names_in(c_type):
        return "const void*" if c_type.startswith("const ") and c_type.count("*") == 1 else "void*"
    return in_cpp(c_type)


def symbol_of(function: api.Function) -> str:
    parameters = ", ".join(erased(parameter.type) for parameter in function.parameters)
    return wrapped(f'{erased(function.result)} {function.name}({parameters}) ETCD_APIV3_SYMBOL("{function.name}");')


def wrapper_of(function: api.Function) -> str:
    arguments = (
        f"reinterpret_cast<{erased(parameter.type)}>({parameter.name})" if is_callback(parameter.type) else parameter.name
        for parameter in function.parameters
    )
    result = in_cpp(function.result)
    call = f"symbols::{function.name}({', '.join(arguments)})"
    if erased(function.result) != result:
        call = f"static_cast<{result}>({call})"
    head, body = f"inline {result} {function.name}({parameters_of(function)})", f"return {call};"
    line = f"{head} {{ {body} }}"
    return line if len(line) <= WIDTH else f"{wrapped(head)}\n{{\n{wrapped(body, '    ')}\n}}"


def wrapped(line: str, indent: str = "") -> str:
    return textwrap.fill(line, WIDTH, initial_indent=indent, subsequent_indent=f"{indent}    ")
