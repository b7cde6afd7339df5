package etcd_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"example.org/etcd/etcd"
)

func wantPart(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("%q lacks %q", text, part)
	}
}

func certificateSettings(t *testing.T) etcd.Settings {
	t.Helper()
	cert, key := tempPath(t, "cert.pem"), tempPath(t, "key.pem")
	request := strings.Fields("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test")
	wantError(t, exec.Command("openssl", append(request, "-out", cert, "-keyout", key)...).Run(), nil)
	made := etcd.Settings{}
	for name, path := range map[string]string{"ca": cert, "cert": cert, "key": key} {
		made[name+"_file"], made[name+"_pem"] = path, string(try(os.ReadFile(path)).ok(t))
	}
	return made
}

func TestEveryRowTakesAGoodValueAndRefusesABadOne(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree")
	}
	made := certificateSettings(t)
	var names []string
	for row := range strings.SplitSeq(string(try(os.ReadFile("../../settings.tsv")).ok(t)), "\n") {
		if row == "" || row[0] == '#' {
			continue
		}
		columns := strings.Split(row, "\t")
		name, kind, good, bad, line := columns[0], columns[1], columns[2], columns[3], columns[4]
		names = append(names, name)
		t.Run(name, func(t *testing.T) {
			settings := etcd.Settings{"username": "app", "cert_file": made["cert_file"], "key_file": made["key_file"]}
			if kind == "Pem" {
				settings = etcd.Settings{"cert_pem": made["cert_pem"], "key_pem": made["key_pem"]}
			}
			if settings[name] = good; made[name] != "" {
				settings[name] = made[name]
			}
			if described := clientWith(t, etcd.Config{Settings: settings}).DescribeSettings(); line != "-" {
				wantPart(t, described, line+"\n")
			}
			settings[name] = strings.NewReplacer("NUL", "a\x00b", "LONG", strings.Repeat("x", 70000)).Replace(bad)
			refusal := try(etcd.New(etcd.Config{Settings: settings})).fails(t, etcd.ErrInvalidArgument)
			wantPart(t, refusal.Message, strings.TrimSuffix(name, "_pem"))
		})
	}
	wantEqual(t, names, etcd.SettingNames())
}

func TestJSONFillsTheSettings(t *testing.T) {
	var config etcd.Config
	text := `{"ConnectTimeout": 1, "Settings": {"endpoints": ["a:1", "b:2"], "connect_timeout": "3s", "resend_sets": false, "proxy": null,
		"max_response_bytes": 10000000, "headers": {"x-key": "hush"}, "token": "hush", "username": "bob"}}`
	wantError(t, json.Unmarshal([]byte(text), &config), nil)
	described := clientWith(t, config).DescribeSettings()
	for _, line := range []string{
		"endpoints = https://a:1,https://b:2", "connect_timeout = 3s", "resend_sets = false", "max_response_bytes = 10000000",
		"headers = x-key: ***", "token = ***", "request_timeout = 0",
	} {
		wantPart(t, described, line+"\n")
	}
}

func TestSettingsAreAppliedAfterTheFields(t *testing.T) {
	config := etcd.Config{RequestTimeout: time.Second, Headers: map[string]string{"x-field": "1"}}
	config.Settings = etcd.Settings{"Request-Timeout": "2s", "headers": "", "Headers.x-named": "1"}
	described := clientWith(t, config).DescribeSettings()
	wantPart(t, described, "request_timeout = 2s\n")
	wantPart(t, described, "headers = x-named: ***\n")
}

func TestAnEmptyRequestTimeoutMeansNone(t *testing.T) {
	config := etcd.Config{RequestTimeout: time.Second, Settings: etcd.Settings{"request_timeout": ""}}
	wantPart(t, clientWith(t, config).DescribeSettings(), "request_timeout = 0\n")
}

func TestSettingsAndHeadersArePrintedWithoutSecrets(t *testing.T) {
	config := etcd.Config{KeyPassword: "hush", Headers: map[string]string{"x-key": "hush"}, Settings: etcd.Settings{
		"Password": "hush", "pasword": "hush", "headers.x": "hush", "key_pem": "hush", "endpoints": "a:hush@b:1", "selection": "leader",
		"proxy.encoded": "http://a:hush%40b:1",
	}}
	for _, text := range []string{fmt.Sprint(config), string(try(json.Marshal(config)).ok(t))} {
		wantPart(t, text, "leader")
		wantEqual(t, strings.Contains(text, "hush"), false)
	}
	wantEqual(t, config.Headers["x-key"]+config.Settings["Password"], "hushhush")
}
