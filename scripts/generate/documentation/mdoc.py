"""The text of a comment in mdoc, the language of manual pages."""

import re

# A C word in a comment: leading text, a minus, the word (possibly with arguments), trailing text.
WORD = re.compile(r"(?P<before>[(\[\"]*)(?P<minus>-?)(?P<word>`[^`]+`|[A-Za-z_]\w*(?:\([^()]*\))?)(?P<behind>[.,:;!?)\]]*)")
ENDS_SENTENCE = re.compile(r"[.!?][)\"]?$")


def escape(text):
    """Plain text: nothing of it is a macro or an escape."""
    text = text.replace("\\", "\\e")
    return "\\&" + text if text.startswith((".", "'")) else text


def argument(text):
    """An argument of a macro, which may have spaces."""
    text = text.replace("\\", "\\e").replace('"', "\\(dq")
    if len(text) == 1 and text in "([|.,:;)]?!":  # mdoc would take it for punctuation
        return "\\&" + text
    return f'"{text}"' if " " in text or not text else text


def macro_of(word, names):
    """How a word of C is written: a constant, a call, a type, or an argument; None for a word of English."""
    if word.startswith("`"):
        return "Li " + argument(word.strip("`"))
    call = re.fullmatch(r"(etcd_\w+)\((.*)\)", word)
    if call and names.get(call[1]) in ("function", "callback"):
        return " ".join(["Fn", call[1], *(argument(part.strip()) for part in call[2].split(",") if part.strip())])
    kind = names.get(word)
    if kind == "function":
        return "Fn " + word
    if kind in ("object", "number", "callback"):
        return "Vt " + word
    if kind == "constant" or word == "NULL" or re.fullmatch(r"ETCD_[A-Z0-9_]+", word):
        return "Dv " + word
    return None


def paragraph(text, names):
    """The lines of a paragraph. `names` says of what kind each name of the header is."""
    lines, plain = [], []

    def end_line():
        if plain:
            lines.append(escape(" ".join(plain)))
            plain.clear()

    # An expression in backquotes, and a call with its arguments, is one word, whatever spaces it has.
    for word in re.findall(r"[(\"]*`[^`]+`\S*|[(\"]*etcd_\w+\([^()]*\)\S*|\S+", text):
        parts = WORD.fullmatch(word)
        macro = macro_of(parts["word"], names) if parts else None
        if macro is None or '"' in parts["before"]:
            plain.append(word)
        else:
            end_line()
            before = " ".join(parts["before"])
            if parts["minus"]:
                macro = f"No \\- Ns {macro}"
            elif before:
                name, rest = macro.split(" ", 1)
                macro = f"{name} {before} {rest}"
            lines.append(" ".join(["." + macro, *parts["behind"]]))
        if ENDS_SENTENCE.search(word):
            end_line()
    end_line()
    return lines


def paragraphs(texts, names):
    """Paragraphs, with what parts them in between."""
    lines = []
    for position, text in enumerate(texts):
        lines += [".Pp"] * (position > 0) + paragraph(text, names)
    return lines
