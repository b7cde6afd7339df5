"""Relays that put one server at several distances."""
import asyncio
import contextlib
import threading
from collections.abc import Iterator


async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, delay: float) -> None:
    loop = asyncio.get_running_loop()
    with contextlib.suppress(ConnectionError):
        while data := await reader.read(1 << 16):
            loop.call_later(delay, writer.write, data)
    loop.call_later(delay, writer.close)


async def start_relay(url: str, round_trip_ms: int) -> asyncio.Server:
    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        host, port = url.removeprefix("http://").split(":")
        responses, requests = await asyncio.open_connection(host, int(port))
        delay = round_trip_ms / 2000
        await asyncio.gather(forward(reader, requests, delay), forward(responses, writer, delay))

    return await asyncio.start_server(serve, "127.0.0.1", 0)


@contextlib.contextmanager
def relays(url: str, round_trips_ms: list[int]) -> Iterator[list[str]]:
    """Gives a URL for each round trip."""
    loop = asyncio.new_event_loop()
    started = [loop.run_until_complete(start_relay(url, ms)) for ms in round_trips_ms]
    threading.Thread(target=loop.run_forever, daemon=True).start()
    try:
        yield [f"http://127.0.0.1:{relay.sockets[0].getsockname()[1]}" for relay in started]
    finally:
        for relay in started:
            loop.call_soon_threadsafe(relay.close)
