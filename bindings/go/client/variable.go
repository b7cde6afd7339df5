package client

import (
	"os"
	"reflect"
	"strconv"
	"strings"
	"time"

	"example.org/etcd/etcd"
)

// Applies ETCD_CLIENT_SETTINGS and Adjust, of which Adjust wins.
//
// Nothing shows that Adjust has assigned a default, so single values go into their fields before it runs. The others, such as a
// login or CAs, must not mix with those of Adjust, and are added afterwards where it has set none.
func (cfg Config) customize(settings *etcd.Config) error {
	text := os.Getenv("ETCD_CLIENT_SETTINGS")
	if text == "" {
		cfg.adjust(settings)
		return nil
	}
	pairs, err := etcd.Overrides(text, cfg.withoutDefaults(*settings))
	if err != nil {
		return err
	}
	isAssigned := map[string]bool{}
	for name, value := range pairs {
		isAssigned[name] = assign(settings, name, value)
	}
	cfg.adjust(settings)
	if pairs, err = etcd.Overrides(text, *settings); err != nil {
		return err
	}
	settings.Settings = copyMap(settings.Settings)
	for name, value := range pairs {
		if !isAssigned[name] {
			settings.Settings[name] = value
		}
	}
	return nil
}

func (cfg Config) adjust(settings *etcd.Config) {
	if cfg.Adjust != nil {
		cfg.Adjust(settings)
	}
}

func (cfg Config) withoutDefaults(settings etcd.Config) etcd.Config {
	settings.NewKeysAsSet = false
	check := cfg.CheckRedirect
	if check == nil {
		check = DefaultCheckRedirect
	}
	if isSameFunction(check, allowTenRedirects) {
		settings.MaxRedirects = 0
	}
	return settings
}

// Puts a value that the library has checked into its field, and says whether it has.
func assign(settings *etcd.Config, name, value string) bool {
	switch name {
	case "protocol":
		settings.Protocol = map[string]int{"v2": 2, "v3": 3}[value]
	case "max_redirects":
		allowed, _ := strconv.Atoi(value)
		settings.MaxRedirects = redirectLimit{allowed: allowed}.setting()
	case "quorum_reads":
		settings.LocalReads = value == "false"
	case "v3_root":
		settings.V3Root = value
	case "namespace":
		settings.Namespace = value
	case "receipts":
		settings.Receipts = value
	case "keys_prefix":
		settings.KeysPrefix = value
		return value != "" // An empty field would stand for the default.
	case "system_roots":
		return false // It belongs to the CAs.
	default:
		return assignFlagOrDuration(settings, name, value)
	}
	return true
}

func assignFlagOrDuration(settings *etcd.Config, name, value string) bool {
	if off, ok := fieldFor(settings, "no_"+name).(*bool); ok {
		*off = value == "false"
		return true
	}
	switch field := fieldFor(settings, name).(type) {
	case *bool:
		*field = value == "true"
		return true
	case *time.Duration:
		*field, _ = time.ParseDuration(value)
		return *field != 0 // A zero field would stand for the default.
	}
	return false
}

// Returns a pointer to the field that is named after a setting, or nil.
func fieldFor(settings *etcd.Config, name string) any {
	name = strings.ReplaceAll(name, "_", "")
	field := reflect.ValueOf(settings).Elem().FieldByNameFunc(func(field string) bool { return strings.EqualFold(field, name) })
	if !field.IsValid() {
		return nil
	}
	return field.Addr().Interface()
}
