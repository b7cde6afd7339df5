"""The last calls of a program, from a destructor that runs when the interpreter can no longer import."""

import subprocess
import sys
from urllib.parse import urlsplit

PROGRAM = """
import sys
from datetime import timedelta
from libetcd_client.compat import etcd, etcd3

class Service:
    def __init__(self, port):
        self.keys, self.kv = etcd.Client(port=port), etcd3.client("127.0.0.1", port)
        self.locks = etcd.Lock(self.keys, "job"), self.kv.lock("job", 600)
        self.lease = self.kv.lease(600)
        self.timeout = timedelta(minutes=1)
        self.kv.put("/registered", "", self.lease)
        self.locks[0].acquire(lock_ttl=None), self.locks[1].acquire()

    def __del__(self):
        self.keys.write("/farewell", "", ttl=600)
        self.keys.delete("/farewell")
        for lock in self.locks:
            lock.release()
        self.lease.revoke()
        self.kv.native.kv.get("/registered", timeout=self.timeout)

service = Service(int(sys.argv[1]))
"""


def test_a_destructor_at_exit_gives_everything_back(etcd, etcd_url):
    command = [sys.executable, "-c", PROGRAM, str(urlsplit(etcd_url).port)]
    result = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
    assert (result.returncode, result.stderr) == (0, "")
    assert [kv.key for kv in etcd.kv.get("", from_key=True) if not kv.key.endswith(b"/")] == []
