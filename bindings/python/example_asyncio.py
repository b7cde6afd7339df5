"""A hundred sets and gets at once and a watch that sees them, all in one thread. ETCD_ENDPOINTS says where the cluster is."""
import asyncio

from libetcd_client import AsyncClient

DIRECTORY = "/example/asyncio"
COUNT = 100


async def set_and_get(client: AsyncClient, number: int) -> None:
    key = f"{DIRECTORY}/{number}"
    await client.keys.set(key, str(number))
    got = await client.keys.get(key)
    assert got.node.value == str(number), got


async def keys_seen(client: AsyncClient, after_index: int) -> set:
    seen = set()
    async with client.keys.watch(DIRECTORY, after_index=after_index, recursive=True) as watcher:
        async for event in watcher.changes():
            seen.add(event.node.key)
            if len(seen) == COUNT:
                return seen


async def main() -> None:
    async with AsyncClient.from_env() as client:
        begin = await client.keys.set(f"{DIRECTORY}/begin")
        watching = asyncio.create_task(keys_seen(client, begin.index))
        await asyncio.gather(*(set_and_get(client, number) for number in range(COUNT)))
        print(f"{COUNT} sets and gets, {len(await watching)} events")


asyncio.run(asyncio.wait_for(main(), 60))
