"""Bar charts as SVG, with nothing but text: they are small, and a difference of the data is a difference of the file."""
from html import escape

# Ours first.
COLOURS = ["#1f6feb", "#5f9e83", "#c9913d", "#a06fb5", "#9aa0a6", "#c5605a"]
WIDTH, LEFT, RIGHT, BAR, GAP = 600, 130, 24, 13, 12
STYLE = "text{font:13px sans-serif;fill:#24292f}.head{font-weight:bold}"

# A median, the lowest and the highest.
Spread = tuple[float, float, float]


def text(x: float, y: float, words: str, anchor: str = "start", kind: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}" class="{kind}">{escape(words)}</text>'


def box(x: float, y: float, width: float, colour: str) -> str:
    return f'<rect x="{x:.1f}" y="{y:.1f}" width="{width:.1f}" height="{BAR - 1}" fill="{colour}"/>'


def ticks_to(highest: float) -> range:
    """Round numbers from 0 that include the highest value, at most seven."""
    step = next(digit * 10**power for power in range(12) for digit in (1, 2, 5) if digit * 10**power * 6 >= highest)
    return range(0, int(highest) + step, step)


def bars(title: str, unit: str, clients: list[str], groups: dict[tuple[str, str], list[Spread]]) -> str:
    """Each group has a label of two lines, and a bar for each client. All share one axis, from 0."""
    ticks = ticks_to(max(high for group in groups.values() for _, _, high in group))

    def place(value: float) -> float:
        return LEFT + value / ticks[-1] * (WIDTH - LEFT - RIGHT)

    parts, x = [text(8, 20, title, kind="head")], 8.0
    for client, colour in zip(clients, COLOURS):
        parts += [box(x, 34, BAR - 1, colour), text(x + BAR + 3, 45, client)]
        x += BAR + 20 + 7 * len(client)
    top = 60
    bottom = top + len(groups) * (len(clients) * BAR + GAP)
    for tick in ticks:
        parts += [f'<path d="M{place(tick):.1f} {top}V{bottom + 4}" stroke="#d0d7de"/>', text(place(tick), bottom + 19, f"{tick:,}", "middle")]
    parts += [f'<path d="M{LEFT} {top}V{bottom}H{WIDTH - RIGHT}" stroke="#57606a" fill="none"/>',
              text(place(ticks[-1] / 2), bottom + 38, f"{unit}; thin lines: lowest to highest round", "middle")]
    y = top + GAP / 2
    for (first, second), group in groups.items():
        middle = y + len(group) * BAR / 2
        parts += [text(LEFT - 8, middle - 3, first, "end"), text(LEFT - 8, middle + 12, second, "end")]
        for (median, low, high), colour in zip(group, COLOURS):
            parts += [box(LEFT, y, place(median) - LEFT, colour),
                      f'<path d="M{place(low):.1f} {y + BAR / 2 - 0.5}H{place(high):.1f}" stroke="#24292f"/>']
            y += BAR
        y += GAP
    height = bottom + 48
    opening = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}">'
    return "\n".join([opening, f"<style>{STYLE}</style>", f'<rect width="{WIDTH}" height="{height}" fill="#ffffff"/>', *parts, "</svg>", ""])
