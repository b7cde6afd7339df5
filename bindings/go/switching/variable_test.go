package switching

import "testing"

func TestTheVariableReachesADependency(t *testing.T) {
	t.Setenv("ETCD_CLIENT_SETTINGS", "new_keys_as_set=false")
	keys := keysAt(t, startMember(t).url())
	start := write(t, keys, "/start", "")
	check(t, errorOf(keys.Create(within(t, patience), "/watched", "1")))
	equal(t, show(after(keys, start).Next(within(t, patience))), "create /watched=1")
}
