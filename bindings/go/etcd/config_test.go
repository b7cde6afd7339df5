package etcd_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func TestEverySettingIsTaken(t *testing.T) {
	client, err := etcd.New(etcd.Config{
		Endpoints: []string{"http://127.0.0.1:2379"}, Username: "root", Password: "secret", ConnectTimeout: time.Second,
		HeaderTimeout: time.Second, KeysPrefix: "/v2/keys", V3Root: "/team", LocalReads: true, SelectLeader: true,
		Proxy: "http://127.0.0.1:3128", ServerName: "etcd.example.com", MaxMirrorAge: time.Minute,
	})
	if err != nil {
		t.Fatal(err)
	}
	client.Close()
}

func TestASettingThatIsWrongIsNamed(t *testing.T) {
	for name, config := range map[string]etcd.Config{
		filepath.FromSlash("/not/there.pem"):    {CAFile: "/not/there.pem"},
		filepath.FromSlash("/no/cert.pem"):      {CertFile: "/no/cert.pem", KeyFile: "/no/key.pem"},
		"commas between":                        {Endpoints: []string{"http://a:1", "http://a:1;http://b:1"}},
		"connect timeout":                       {ConnectTimeout: -time.Second},
		"v3 root: root: '/../above' climbs out": {V3Root: "/../above"},
		"proxy: url: 'socks5://proxy:1'":        {Proxy: "socks5://bob:correct-horse@proxy:1"},
	} {
		_, err := etcd.New(config)
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
		if strings.Contains(err.Error(), "horse") {
			t.Errorf("%s: %v", name, err)
		}
		if strings.HasSuffix(name, ".pem") && !errors.Is(err, etcd.ErrTLS) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
