package etcd_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The functions that the package does not call, without "etcd_", by reason.
var notCalled = map[string]string{
	"Go's poller waits for the queue": "future_wait queue_handle queue_run_pending",
	"results are copied":              "response_clone response_json response_packed kv_response_clone kv_events_clone",
	"errors.Is does it":               "error_is_key_not_found error_is_canceled error_is_deadline error_is_cluster",
	"Error.Endpoints has it":          "error_detail error_detail_in",
	"its advice names C functions":    "error_message",
	"kv_copy.go reads many at once":   "kv_events_packed",
	"logger.go has the queue":         "config_set_log_on_queue",
	"lazy futures do it":              "config_set_hook call_set_data call_data call_status call_error",
	"Response.Action has the name":    "response_action",
	"StartAutoSync does it":           "client_auto_sync",
	"watchers use futures":            "watcher_start kv_watcher_start watcher_try_next",
	"Stop frees the watcher":          "watcher_stop kv_watcher_stop",
	"Transact runs the loop in Go":    "kv_update kv_transact kv_change_put kv_change_delete",
	"the forms with flags do it":      "lock_acquire lock_try client_lock client_try_lock",
	"locks here have a session":       "lock_acquire_for_lease",
	"FromEnv also takes a Config":     "client_from_env",
	"FromEnv keeps the Config":        "config_read_env env_variable",
	"etcd_config_set gives a reason": `config_add_endpoint config_add_ca_file config_add_ca_pem config_set_token config_set_proxy
		config_set_request_timeout_ms config_set_connect_timeout_ms config_set_header_timeout_ms config_set_max_mirror_age_ms
		config_set_keys_prefix config_set_v3_root config_set_selection_mode config_set_quorum_reads config_set_namespace
		config_set_protocol config_set_refuse_isolated config_set_resend_sets config_set_new_keys_as_set config_set_wait_for_ready
		config_set_cluster_id config_set_operation_label config_set_receipts config_set_max_response_bytes config_set_max_redirects
		config_set_client_cert_files config_set_client_cert_pem config_set_system_roots config_set_server_name config_set_credentials`,
}

// Finds the names of C functions, in their blocking or asynchronous form, outside comments.
func functionsIn(source, comment string) map[string]bool {
	names := map[string]bool{}
	source = regexp.MustCompile(comment).ReplaceAllString(source, "")
	for _, match := range regexp.MustCompile(`\betcd_(\w+)\(`).FindAllStringSubmatch(source, -1) {
		names[strings.TrimSuffix(match[1], "_async")] = true
	}
	return names
}

func TestEveryFunctionOfTheHeaderIsCalledOrHasAReason(t *testing.T) {
	if _, err := os.Stat("client.go"); err != nil {
		t.Skip("the tests run outside the source tree")
	}
	declared := functionsIn(string(try(os.ReadFile("../../../include/etcd_client.h")).ok(t)), `(?s)/\*.*?\*/`)
	var sources []byte
	for _, path := range try(filepath.Glob("*.go")).ok(t) {
		if !strings.HasSuffix(path, "_test.go") {
			sources = append(sources, try(os.ReadFile(path)).ok(t)...)
		}
	}
	covered := functionsIn(string(sources), `// \S.*`) // indented comments are the C of cgo
	for _, names := range notCalled {
		for name := range strings.FieldsSeq(names) {
			if covered[name] || !declared[name] {
				t.Errorf("etcd_%s is called or does not exist: remove it from notCalled", name)
			}
			covered[name] = true
		}
	}
	for name := range declared {
		if !covered[name] {
			t.Errorf("etcd_%s has no counterpart: call it, or give a reason in notCalled", name)
		}
	}
}
