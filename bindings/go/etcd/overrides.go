package etcd

// #include <etcd_client.h>
import "C"

import "strings"

// Overrides checks a text in the format of ETCD_CLIENT_SETTINGS, and returns its pairs for what own leaves unset.
// It is for a layer with the API of another client, such as the package client.
func Overrides(text string, own Config) (Settings, error) {
	names, err := own.chosenNames()
	if err != nil {
		return nil, err
	}
	var a arguments
	defer a.free()
	cText, cNames := a.text("settings", text), a.copy(strings.Join(names, ","))
	if a.err != nil {
		return nil, a.err
	}
	var cPairs *C.etcd_strings
	var cErr *C.etcd_error
	if status := C.etcd_config_overrides(cText, cNames, &cPairs, &cErr); status != C.ETCD_OK {
		return nil, failure(status, cErr)
	}
	defer C.etcd_strings_free(cPairs)
	settings := Settings{}
	for pairs := goStrings(cPairs); len(pairs) >= 2; pairs = pairs[2:] {
		settings[pairs[0]] = pairs[1]
	}
	return settings, nil
}

func (config Config) chosenNames() (names []string, err error) {
	list, err := config.list()
	for _, one := range list {
		name := rowOf(one.name).name
		if name != "" { // New reports an unknown name.
			names = append(names, name)
		}
		if name == "endpoints" && withoutLogin(one.value) != one.value {
			names = append(names, "username")
		}
	}
	if config.Dialer != nil {
		// A dialer replaces the proxy, and may do TLS itself.
		names = append(names, "proxy", "ca_file", "cert_file")
	}
	return names, err
}
