package client

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestTheVariableOverridesOnlyDefaults(t *testing.T) {
	const many = "new_keys_as_set=false; refuse_isolated=true; resend_sets=true; quorum_reads=false\n" +
		"protocol=v3;v3_root=/app;header_timeout=2s;max_redirects=0;selection=nearest;username=bob;password=secret"
	for name, test := range map[string]struct {
		variable string
		config   Config
		want     string
	}{
		"defaults": {many, Config{Transport: DefaultTransport, CheckRedirect: DefaultCheckRedirect},
			"new_keys_as_set = false;refuse_isolated = true;resend_sets = true;quorum_reads = false;protocol = v3;v3_root = /app;" +
				"header_timeout = 2s;max_redirects = 0;selection = nearest;username = bob"},
		"fields": {many, Config{
			Username: "ann", HeaderTimeoutPerRequest: time.Second, SelectionMode: EndpointSelectionPrioritizeLeader,
			CheckRedirect: func(via int) error { return DefaultCheckRedirect(via) },
		}, "username = ann;header_timeout = 1s;selection = leader;max_redirects = 10"},
		"Adjust, also to a default": {many, Config{Adjust: func(s *etcd.Config) {
			s.NewKeysAsSet, s.RefuseIsolated, s.Protocol, s.Username = true, false, 0, "ann"
			s.LocalReads = false
			s.Settings = etcd.Settings{"V3-Root": "/own"}
		}}, "new_keys_as_set = true;refuse_isolated = false;quorum_reads = true;protocol = auto;username = ann;v3_root = /own"},
		"no variable": {"", Config{}, "quorum_reads = true;resend_sets = false"},
		"a transport": {"ca_file=/missing;cert_file=/missing", Config{Transport: &http.Transport{}}, "new_keys_as_set = true"},
	} {
		t.Setenv("ETCD_CLIENT_SETTINGS", test.variable+";endpoints="+closedEndpoint(t))
		test.config.Endpoints = []string{closedEndpoint(t)}
		got := clientWith(t, test.config).cluster().native.DescribeSettings()
		for _, line := range append(strings.Split(test.want, ";"), test.config.Endpoints[0]) {
			if !strings.Contains(got, line+"\n") {
				t.Errorf("%s: %q is missing in\n%s", name, line, got)
			}
		}
	}
}

func TestABadPairFailsNew(t *testing.T) {
	config := Config{Endpoints: []string{closedEndpoint(t)}}
	clientWith(t, config)
	for name, value := range map[string]string{"protocol": "4", "v3_rot": "/a", "insecure_skip_verify": "true"} {
		t.Setenv("ETCD_CLIENT_SETTINGS", name+"="+value)
		if _, err := New(config); err == nil || !strings.Contains(err.Error(), "ETCD_CLIENT_SETTINGS") || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestAPasswordGetsNoUserFromTheVariable(t *testing.T) {
	t.Setenv("ETCD_CLIENT_SETTINGS", "username=bob")
	_, err := New(Config{Endpoints: []string{closedEndpoint(t)}, Password: "x"})
	if err == nil || !strings.Contains(err.Error(), "has no user name") {
		t.Errorf("got %v", err)
	}
}

func TestTheProgramsPrefixWinsOverAnEmptyOne(t *testing.T) {
	t.Setenv("ETCD_CLIENT_SETTINGS", "keys_prefix=")
	native, err := clientWith(t, Config{Endpoints: []string{closedEndpoint(t)}}).cluster().nativeFor(testContext(t), "/own")
	check(t, err)
	if !strings.Contains(native.DescribeSettings(), "keys_prefix = /own\n") {
		t.Error("the prefix is lost")
	}
}
