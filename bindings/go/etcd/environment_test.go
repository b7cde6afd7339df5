package etcd_test

import (
	"os"
	"strings"
	"testing"

	"example.org/etcd/etcd"
)

func clientFromEnv(t *testing.T, config etcd.Config) *etcd.Client {
	t.Helper()
	client := try(etcd.FromEnv(config)).ok(t)
	t.Cleanup(func() { client.Close() })
	return client
}

func TestFromEnvTakesWhatTheConfigLeavesEmpty(t *testing.T) {
	url, requests := recordingServer(t)
	t.Setenv("ETCDCTL_ENDPOINTS", url)
	t.Setenv("ETCDCTL_USER", "ann")
	t.Setenv("ETCDCTL_PASSWORD", "variable")
	client := clientFromEnv(t, etcd.Config{Protocol: 2, Username: "bob"})
	wantEqual(t, loginOf(t, client, requests), "bob:variable")
}

func TestFromEnvNamesABadVariable(t *testing.T) {
	t.Setenv("ETCDCTL_DIAL_TIMEOUT", "soon")
	wantPart(t, try(etcd.FromEnv(etcd.Config{})).fails(t, etcd.ErrInvalidArgument).Message, "ETCDCTL_DIAL_TIMEOUT")
}

func TestACertFileReplacesBothVariables(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree, where there may be no openssl in PATH")
	}
	made, both := certificateSettings(t), tempPath(t, "both.pem")
	wantError(t, os.WriteFile(both, []byte(made["cert_pem"]+made["key_pem"]), 0o600), nil)
	t.Setenv("ETCDCTL_CERT", tempPath(t, "missing.pem"))
	t.Setenv("ETCDCTL_KEY", tempPath(t, "missing-key.pem"))
	clientFromEnv(t, etcd.Config{Endpoints: []string{"127.0.0.1:1"}, CertFile: both})
}

func TestAnEndpointWithoutASchemeIsEncryptedExceptInFromEnv(t *testing.T) {
	url, _ := silentServer(t)
	address := strings.TrimPrefix(url, "http://")
	config := etcd.Config{Endpoints: []string{address}}
	wantEqual(t, try(clientWith(t, config).Endpoints()).ok(t), []string{"https://" + address})
	wantEqual(t, try(clientFromEnv(t, config).Endpoints()).ok(t), []string{url})
	t.Setenv("ETCDCTL_INSECURE_TRANSPORT", "false")
	wantEqual(t, try(clientFromEnv(t, config).Endpoints()).ok(t), []string{"https://" + address})
}
