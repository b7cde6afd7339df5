"""The client's calls for members and maintenance."""

import shutil
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from ... import AlarmType, Error
from ... import Member as NativeMember
from ._calls import Calls
from ._endpoints import Endpoint
from ._errors import Translating, as_rpc_error
from ._responses import id_of
from .members import Member

_PROBE_SECONDS = 5  # for a client without a timeout, which a frozen member would hold up for ever


@dataclass(eq=False)
class Status:
    version: str
    db_size: int  #: bytes
    leader: Member | None
    raft_index: int
    raft_term: int


@dataclass(eq=False)
class Alarm:
    alarm_type: int  #: etcdrpc.NOSPACE or etcdrpc.CORRUPT
    member_id: int


class ClusterCalls(Calls):
    """Member IDs are integers."""

    endpoints: dict[str, Endpoint]  #: by their `netloc`

    @property
    def endpoint_in_use(self) -> Endpoint:
        """That of the member which serves the calls at present. With several endpoints, it asks them."""
        first, *others = self.endpoints.values()
        if not others:
            return first
        with self._errors:
            serving = self.native.maintenance.status(timeout=self.timeout).member_id
        answering = []
        for endpoint in first, *others:
            with suppress(Error):
                if self.native.maintenance.status(endpoint.url, timeout=self.timeout or _PROBE_SECONDS).member_id == serving:
                    return endpoint
                answering.append(endpoint)
        return next(iter(answering), first)  # behind a load balancer, or the member has just failed

    @property
    def members(self) -> Iterator[Member]:
        """All members. It reads them when the iteration begins, and every failure is an RpcError."""
        with Translating(as_rpc_error):
            members = self.native.members(timeout=self.timeout)
        yield from map(self._member, members)

    def add_member(self, urls: Iterable[str]) -> Member:
        """Announces a member with these peer URLs, which is started afterwards."""
        with self._errors:
            return self._member(self.native.add_member(urls, timeout=self.timeout))

    def update_member(self, member_id: int, peer_urls: Iterable[str]) -> None:
        """Changes the URLs at which the others reach a member."""
        with self._errors:
            self.native.update_member(f"{member_id:x}", peer_urls, timeout=self.timeout)

    def remove_member(self, member_id: int) -> None:
        """Removes a member from the cluster."""
        with self._errors:
            self.native.remove_member(f"{member_id:x}", timeout=self.timeout)

    def status(self) -> Status:
        """What the member in use reports about itself."""
        with self._errors:
            status = self.native.maintenance.status(timeout=self.timeout)
            members = self.native.members(timeout=self.timeout)
        leader = next((self._member(member) for member in members if member.id == status.leader_id), None)
        return Status(status.version, status.db_size, leader, status.raft_index, status.raft_term)

    def hash(self) -> int:
        """A hash of the keys and their history in the member in use, as `etcdctl endpoint hashkv` prints it."""
        with self._errors:
            return self.native.maintenance.hash_kv(timeout=self.timeout).hash

    def defragment(self) -> None:
        """Returns the free space of the member in use to its file system."""
        with self._errors:
            self.native.maintenance.defragment(self.endpoint_in_use.url, timeout=self.timeout)

    def snapshot(self, file_obj: IO[bytes]) -> None:
        """Writes the database of the member in use. It passes through a temporary file, where it is verified."""
        with tempfile.TemporaryDirectory(prefix="etcd-snapshot-") as folder:
            path = Path(folder, "snapshot.db")
            with self._errors:
                self.native.maintenance.snapshot(self.endpoint_in_use.url, path, timeout=self.timeout)
            with path.open("rb") as verified:
                shutil.copyfileobj(verified, file_obj)

    def create_alarm(self, member_id: int = 0) -> list[Alarm]:
        """Raises NotImplementedError."""
        raise NotImplementedError("libetcd_client cannot raise an alarm; to get one, fill an etcd with a small --quota-backend-bytes")

    def list_alarms(self, member_id: int = 0, alarm_type: str = "none") -> Iterator[Alarm]:
        """The alarms of all members: etcd ignores `member_id`. `alarm_type` is "no space", or "none" for every type."""
        if alarm_type not in ("none", "no space"):
            raise ValueError(f"alarm_type has to be 'none' or 'no space', not {alarm_type!r}")
        with self._errors:
            alarms = self.native.maintenance.alarms(timeout=self.timeout)
        for alarm in alarms:
            if alarm_type == "none" or alarm.type == AlarmType.NOSPACE:
                yield Alarm(alarm.type, id_of(alarm.member_id))

    def disarm_alarm(self, member_id: int = 0) -> list[Alarm]:
        """Clears the "no space" alarm of a member, or with 0 of all members. Returns the alarms that it has cleared."""
        alarms = [alarm for alarm in self.list_alarms(alarm_type="no space") if member_id in (0, alarm.member_id)]
        with self._errors:
            for alarm in alarms:
                self.native.maintenance.disarm(f"{alarm.member_id:x}", AlarmType.NOSPACE, timeout=self.timeout)
        return alarms

    def _member(self, member: NativeMember) -> Member:
        return Member(id_of(member.id), member.name, list(member.peer_urls), list(member.client_urls), self)
