package etcd

// #include <etcd_client.h>
import "C"

import (
	"math"
	"strconv"
	"strings"
)

// SettingNames lists the names that Config.Settings takes.
func SettingNames() []string {
	var names *C.etcd_strings
	C.etcd_config_names(&names, nil) // It fails only for lack of memory, and the list is then empty.
	defer C.etcd_strings_free(names)
	return goStrings(names)
}

// The fields as text, and then Config.Settings.
func (config Config) list() (settingList, error) {
	var list settingList
	if config.KeyFile == "" && config.Settings.list().last("cert_file") == "" {
		config.KeyFile = config.CertFile // Otherwise ETCDCTL_KEY would replace the key in that file.
	}
	// Unlike an empty CAPEM, these count as unset.
	if len(config.CertPEM) == 0 {
		config.CertPEM = nil
	}
	if len(config.KeyPEM) == 0 {
		config.KeyPEM = nil
	}
	config.regularSettings(&list)
	list.text("username", config.Username)
	list.integer("protocol", int64(config.Protocol))
	if config.ClusterID != 0 {
		list.text("cluster_id", strconv.FormatUint(config.ClusterID, 16))
	}
	switch {
	case config.MaxRedirects < 0:
		list.text("max_redirects", "0")
	case config.MaxRedirects >= math.MaxInt32:
		list.integer("max_redirects", math.MaxInt32)
	default:
		list.integer("max_redirects", int64(config.MaxRedirects))
	}
	selection, err := config.selection()
	if err != nil {
		return nil, err
	}
	list.text("selection", selection)
	return append(list, config.Settings.list()...), nil
}

// The text of the setting, which is empty for the default.
func (config Config) selection() (text string, err error) {
	var fields []string
	if config.SelectLeader {
		fields, text = append(fields, "SelectLeader"), "leader"
	}
	if config.SelectNearest {
		fields, text = append(fields, "SelectNearest"), "nearest"
	}
	if config.SelectBalanced {
		fields, text = append(fields, "SelectBalanced"), "balanced"
	}
	if len(fields) > 1 {
		message := "selection mode: " + strings.Join(fields, " and ") + " exclude each other; set one of them"
		return "", &Error{Status: ErrInvalidArgument, Message: message}
	}
	return text, nil
}

func (config Config) fill(c *C.etcd_config, list settingList, log *logger, dials *dialErrors) error {
	for _, one := range list {
		if err := one.apply(c); err != nil {
			return err
		}
	}
	var set setter
	if config.Dialer != nil {
		set.by("dialer", setDialer(c, config.Dialer, dials))
	}
	if config.Hook != nil {
		set.by("hook", C.etcd_config_set_lazy_futures(c, 1))
	}
	if log != nil {
		set.by("log level", setLog(c, config.LogLevel, log))
	}
	return set.err()
}

func (one setting) apply(c *C.etcd_config) error {
	var a arguments
	defer a.free()
	name := a.text("name of a setting", one.name)
	if a.err != nil {
		return a.err
	}
	value, length := a.bytes(one.value)
	var cErr *C.etcd_error
	status := C.etcd_config_set(c, name, value, length, &cErr)
	return failure(status, cErr)
}

// It changes c, so it comes after the client has been made.
func describe(c *C.etcd_config, hasRequestTimeout bool) (string, error) {
	if !hasRequestTimeout {
		// The library's default and ETCDCTL_COMMAND_TIMEOUT limit no call of this package.
		if err := (setting{"request_timeout", "0"}).apply(c); err != nil {
			return "", err
		}
	}
	var text *C.char
	var cErr *C.etcd_error
	if status := C.etcd_config_describe(c, &text, &cErr); status != C.ETCD_OK {
		return "", failure(status, cErr)
	}
	defer C.etcd_string_free(text)
	return C.GoString(text), nil
}

// What the first of several setters refused.
type setter struct {
	arguments *arguments
	refused   error
}

func (set *setter) by(what string, status C.etcd_status) {
	if status != C.ETCD_OK && set.refused == nil {
		set.refused = &Error{Status: Status(status), Message: what + ": " + Status(status).Error()}
	}
}

func (set *setter) err() error {
	if set.arguments != nil && set.arguments.err != nil {
		return set.arguments.err
	}
	return set.refused
}
