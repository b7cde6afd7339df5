"""wsgi_service.py for asyncio. Its client is made where no loop is running."""

import asyncio
import json
import os
from collections.abc import Awaitable, Callable
from typing import Any

from holdings import SETTINGS, TTL
from libetcd_client import AsyncClient, AsyncMirror, AsyncRegistration

Message = dict[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]

client = AsyncClient(**SETTINGS)


async def lifespan(state: Message, receive: Receive, send: Send) -> None:
    await receive()
    async with client, client.mirror("config/") as config, client.register(f"workers/{os.getpid()}", "", ttl=TTL) as registration:
        state["config"] = config
        follower = asyncio.create_task(follow(config, registration))
        await send({"type": "lifespan.startup.complete"})
        await receive()
    await follower
    await send({"type": "lifespan.shutdown.complete"})


async def follow(config: AsyncMirror, registration: AsyncRegistration) -> None:
    async for settings in config.changes():
        registration.set_value(settings["config/colour"])


async def job() -> int:
    async with client.lock("job", str(os.getpid()), ttl=TTL):
        number = int((await client.kv.get("jobs")).value or 0) + 1
        await asyncio.sleep(0.02)
        await client.kv.put("jobs", str(number))
    return number


async def application(scope: Message, receive: Receive, send: Send) -> None:
    if scope["type"] == "lifespan":
        await lifespan(scope["state"], receive, send)
        return
    answer = await job() if scope["path"] == "/job" else scope["state"]["config"]["config/colour"].decode()
    body = json.dumps(answer).encode()
    await send({"type": "http.response.start", "status": 200, "headers": [(b"content-length", b"%d" % len(body))]})
    await send({"type": "http.response.body", "body": body})
