"""The pages of the manual: one for each section of the header in section 3, and libetcd_client(7)."""

import re

from . import header, mdoc
from .examples import example_of
from .sections import by_section, section_of

SUMMARY = "etcd client for C and C++"
STATUSES = (
    "Calls of the type etcd_status return ETCD_OK, or what the description names. Where there is an `error` that is not NULL, it "
    "receives an object that says more, and that etcd_error_free frees; after a success it is NULL."
)


def beginning(name, number, date, version):
    return [
        ".\\\" Made by scripts/generate/man from include/etcd_client.h.",
        f".Dd {date}",
        f".Dt {name.upper()} {number}",
        f".Os libetcd_client {version}",
        ".Sh NAME",
    ]


def synopsis(function):
    # A pointer's star belongs to the type in mdoc.
    lines = [f".Ft {mdoc.argument(function.result)}", f".Fo {function.name}"]
    return lines + [f".Fa {mdoc.argument(parameter)}" for parameter in function.parameters] + [".Fc"]


def type_synopsis(declaration):
    text = " ".join(declaration.text.split())
    return [f".Vt {mdoc.argument(text)}"]


def tagged_list(entries):
    """A list of terms, each with the lines that explain it."""
    lines = [".Bl -tag -width Ds"]
    for term, explanation in entries:
        lines += [f".It {term}", *explanation]
    return [*lines, ".El"]


def page_of_section(section, members, names, date, version):
    # The call that gives the page its name comes first, and then the header's order.
    functions = sorted(
        (member for member in members if member.kind == "function"), key=lambda function: function.name != section.page
    )
    types = [member for member in members if member.kind in ("object", "number", "callback")]
    constants = [member for member in members if member.kind == "constant"]

    lines = beginning(section.page, 3, date, version)
    lines += [f".Nm {function.name}" + " ," * (function is not functions[-1]) for function in functions]
    lines += [f".Nd {section.does}", ".Sh LIBRARY", "etcd client", ".Pq libetcd_client, -letcd_client"]
    lines += [".Sh SYNOPSIS", ".In etcd_client.h"]
    for callback in (member for member in types if member.kind == "callback"):
        lines += type_synopsis(callback)
    for function in functions:
        lines += synopsis(function)

    lines += [".Sh DESCRIPTION"]
    if types:
        lines += tagged_list((f"Vt {type.name}", mdoc.paragraphs(type.paragraphs, names)) for type in types)
    for function in functions:
        lines += [f".Ss {function.name}", *mdoc.paragraphs(function.paragraphs, names)]
    if constants:
        lines += [".Ss Constants"]
        lines += tagged_list(
            (f"Dv {constant.name} {mdoc.argument('= ' + constant.value)}" if constant.value.isdigit() else f"Dv {constant.name}",
             mdoc.paragraphs(constant.paragraphs, names))
            for constant in constants
        )
    if any(function.result == "etcd_status" for function in functions):
        lines += [".Sh RETURN VALUES", *mdoc.paragraph(STATUSES, names)]
    purpose, code = example_of(section)
    lines += [".Sh EXAMPLES", *mdoc.paragraph(purpose, names), ".Bd -literal", *map(mdoc.escape, code.split("\n")), ".Ed"]
    lines += [".Sh SEE ALSO", *see_also(section, members, names)]
    return "\n".join(lines) + "\n"


def see_also(section, members, names):
    """The other pages whose calls this one speaks of, in the order of their names, as everywhere in the manual."""
    text = " ".join(member.comment + member.text for member in members)
    mentioned = {name for name in re.findall(r"\betcd_\w+", text) if names.get(name) == "function"}
    pages = {section_of(name).page for name in mentioned} - {section.page}
    if any(member.result == "etcd_status" for member in members if member.kind == "function"):
        pages |= {"etcd_status_name", "etcd_error_status"} - {section.page}
    return [f".Xr {page} 3 ," for page in sorted(pages)] + [".Xr libetcd_client 7"]


def overview(belongs, names, date, version):
    """libetcd_client(7): the header's opening, and where everything is."""
    _, rest = re.split(r"^A complete program: .*\n", header.opening(), flags=re.MULTILINE)
    command = re.search(r"^A complete program: (.*)$", header.opening(), re.MULTILINE)[1]
    example = "\n".join(line[4:] for line in rest.split("\n") if line.startswith("    ") or not line).strip("\n")
    notes = [" ".join(note.split()) for note in rest.split("\n\n") if re.match(r"\s*[A-Z]\w+\. ", note)]

    lines = beginning("libetcd_client", 7, date, version)
    lines += [".Nm libetcd_client", f".Nd {SUMMARY}", ".Sh SYNOPSIS", ".In etcd_client.h", ".Pp"]
    lines += [mdoc.escape(command)]
    lines += [".Sh DESCRIPTION", "Ten rules hold for all calls.", ".Bl -enum"]
    for rule in header.rules():
        lines += [".It", *mdoc.paragraph(rule, names)]
    lines += [".El"]
    for note in notes:
        title, text = note.split(". ", 1)
        lines += [f".Ss {title}", *mdoc.paragraph(text, names)]
    lines += [".Ss Pages"]
    lines += tagged_list(
        (f"Xr {section.page} 3", [section.does[0].upper() + section.does[1:] + "."]) for section in belongs
    )
    lines += [".Sh EXAMPLES", ".Bd -literal", *(mdoc.escape(line) for line in example.split("\n")), ".Ed"]
    lines += [".Sh SEE ALSO", ".Xr pkg-config 1"]
    return "\n".join(lines) + "\n"


def pages(date):
    """The text of each page, by its path below the directory of all manuals."""
    version = header.version()
    declarations = header.declarations()
    names = {declaration.name: declaration.kind for declaration in declarations}
    belongs = by_section(declarations)
    result = {"man7/libetcd_client.7": overview(belongs, names, date, version)}
    for section, members in belongs.items():
        result[f"man3/{section.page}.3"] = page_of_section(section, members, names, date, version)
        for member in members:
            if member.kind == "function" and member.name != section.page:
                result[f"man3/{member.name}.3"] = f".so man3/{section.page}.3\n"
    return result
