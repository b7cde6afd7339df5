"""The words for true and false in the options of a call, which the package reads itself."""

from unittest import mock

from libetcd_client import InvalidArgument, Txn
from libetcd_client._library import lib

from tests.v3.support import V3Test


class Flags(V3Test):
    def test_words_for_false_are_false(self) -> None:
        self.kv.put("u/10", "kept")
        for word in "false", "0", "No", "OFF", "", 0:
            self.kv.delete("u/1", prefix=word)
            self.kv.delete("u/1", from_key=word)
            self.assertTrue(self.kv.commit(Txn().if_("u/1", "version", "==", 0, prefix=word)).succeeded)
            self.assertEqual(b"kept", self.new_client(decode=word).kv.get("u/10").value)
        self.assertEqual(1, self.kv.get("u/1", prefix="Yes").count)

    def test_another_value_is_refused(self) -> None:
        self.kv.put("u/10", "kept")
        for value in "disabled", 2, " false", "false\r", '"false"', "false,", "f # why", "\ufefffalse", " ":
            self.assertRaisesRegex(InvalidArgument, "^prefix: has to be True or False", self.kv.delete, "u/1", prefix=value)
        for value in [], object():
            self.assertRaisesRegex(TypeError, "^prefix: has to be True or False", self.kv.delete, "u/1", prefix=value)
        self.assertEqual(b"kept", self.kv.get("u/10").value)

    def test_an_empty_text_asks_for_no_local_read(self) -> None:
        with mock.patch.object(lib, "etcd_get_options_set_quorum") as setter:
            self.client.keys.get("/", quorum="")
        setter.assert_not_called()
