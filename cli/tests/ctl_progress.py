"""Runs the commands of ctl_progress.sh through a slow link, so that each lasts long enough to show its progress."""

import asyncio
import contextlib
import os
import re
import subprocess
from urllib.parse import urlsplit

BYTES_PER_SECOND = 400_000
ETCD = urlsplit(os.environ["ETCD_ENDPOINTS"].split(",")[0])
RATE = r", [\d. kMB]+/s, \d+ \w+ left"
SCREENS = {
    "export a/": rf"Exporting: \d+ of 300 keys{RATE}.*\r\x1b\[2KExported 300 keys at revision",
    "import keys --dest-prefix b/": rf"Importing: \d+ of 300 keys{RATE}",
    "get a/ --prefix --stream": rf"Reading: \d+ of 300 keys{RATE}",
    "history k": rf"Reading: \d of 3 versions{RATE}",
    "snapshot save backup": rf"Saving: [\d.]+ [kM]B of [\d.]+ [kM]B \(\d\d? %\){RATE}",
    "endpoint hashkv": r"Hashing .*: 0 s",
    "compaction 1 --physical": r"Compacting: 0 s",
    f"make-mirror {ETCD.netloc} --prefix a/ --dest-prefix c/": rf"Copying: \d+ of 300 keys{RATE}.*\r\x1b\[2KCopied 300 keys",
}


async def copy_slowly(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(ConnectionError):
        while data := await reader.read(16384):
            await asyncio.sleep(len(data) / BYTES_PER_SECOND)
            writer.write(data)
            await writer.drain()


async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    from_etcd, to_etcd = await asyncio.open_connection(ETCD.hostname, ETCD.port)
    with contextlib.suppress(asyncio.CancelledError):
        await asyncio.gather(copy_slowly(reader, to_etcd), copy_slowly(from_etcd, writer))


def stderr_of(command: str, port: int, ends: tuple[int, int]) -> str:
    """Runs the command until it exits, or until a mirror has made its first copy."""
    words = ["timeout", "60", os.environ["ETCDC"], "ctl", f"--endpoints=127.0.0.1:{port}", *command.split()]
    text = ""
    with subprocess.Popen(words, cwd=os.environ["SCRATCH"], stdout=subprocess.DEVNULL, stderr=ends[1]) as process:
        os.close(ends[1])
        # Linux reports the end of a terminal as an error.
        with contextlib.suppress(OSError):
            while data := os.read(ends[0], 4096):
                text += data.decode()
                if "Following" in text:
                    process.terminate()
    os.close(ends[0])
    assert process.returncode == 0 or "Following" in text, f"{command}: {text!r}"
    return text


async def expect(command: str, port: int, ends: tuple[int, int], pattern: str) -> None:
    text = await asyncio.to_thread(stderr_of, command, port, ends)
    assert re.search(pattern, text), f"{command}: expected {pattern} in {text!r}"


async def main() -> None:
    server = await asyncio.start_server(relay, "127.0.0.1", 0)
    port = server.sockets[0].getsockname()[1]
    await asyncio.gather(
        *(expect(command, port, os.openpty(), screen) for command, screen in SCREENS.items()),
        expect("export a/", port, os.pipe(), r"\A\Z"),
    )


asyncio.run(main())
