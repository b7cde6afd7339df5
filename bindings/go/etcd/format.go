//go:build cgo

package etcd

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// String gives a line such as `"a"="b" (version 1, created 2, modified 2)`.
func (kv KeyValue) String() string {
	lease := ""
	if kv.Lease != 0 {
		lease = fmt.Sprintf(", lease %x", int64(kv.Lease))
	}
	return fmt.Sprintf("%q=%q (version %d, created %d, modified %d%s)",
		kv.Key, kv.Value, kv.Version, kv.CreateRevision, kv.ModRevision, lease)
}

// String gives the type and the key-value.
func (e KVEvent) String() string {
	if e.Type == EventTypeDelete && e.Kv != nil {
		return fmt.Sprintf("%v %q (modified %d)", e.Type, e.Kv.Key, e.Kv.ModRevision)
	}
	return fmt.Sprintf("%v %v", e.Type, e.Kv)
}

// String gives the revision, and the key-values or the responses of a transaction.
func (r KVResponse) String() string {
	if len(r.Responses) > 0 || !r.Succeeded {
		return fmt.Sprintf("{revision %d, succeeded %v, %v}", r.Revision, r.Succeeded, r.Responses)
	}
	return fmt.Sprintf("{revision %d, count %d, %v}", r.Revision, r.Count, r.Kvs)
}

// String gives the key with its value or its children.
func (n Node) String() string {
	if n.Dir {
		return fmt.Sprintf("%q %v", n.Key, n.Nodes)
	}
	return fmt.Sprintf("%q=%q (created %d, modified %d)", n.Key, n.Value, n.CreatedIndex, n.ModifiedIndex)
}

const hidden = "***"

func (config Config) withoutPasswords() Config {
	config.hideSecretFields()
	config.Settings = config.Settings.withoutSecrets()
	config.Proxy = withoutLogin(config.Proxy)
	config.Endpoints = slices.Clone(config.Endpoints)
	for i, endpoint := range config.Endpoints {
		config.Endpoints[i] = withoutLogin(endpoint)
	}
	return config
}

// MarshalJSON hides what String hides, because structured loggers call it.
func (config Config) MarshalJSON() ([]byte, error) {
	type fields Config // without this method
	config.dropPEMFields()
	return json.Marshal(fields(config.withoutPasswords()))
}

// String gives the fields that are set, without passwords and the text of certificates and keys.
func (config Config) String() string {
	var fields []string
	for about, field := range reflect.ValueOf(config.withoutPasswords()).Fields() {
		value := field.Interface()
		if _, isPEM := value.([]byte); isPEM || field.Kind() == reflect.Func {
			value = hidden // also a certificate, because its file may contain the key
		}
		if !field.IsZero() {
			fields = append(fields, fmt.Sprintf("%s:%v", about.Name, value))
		}
	}
	return "{" + strings.Join(fields, " ") + "}"
}

// GoString keeps the secrets out of %#v too.
func (config Config) GoString() string { return "etcd.Config" + config.String() }

// It hides all up to the last @, since a password that is not escaped can look like any other part of a URL.
func withoutLogin(url string) string {
	end := strings.LastIndexByte(url, '@')
	if end < 0 {
		return url
	}
	for _, scheme := range []string{"http://", "https://"} {
		if strings.HasPrefix(url, scheme) {
			return scheme + hidden + url[end:]
		}
	}
	return hidden + url[end:]
}
