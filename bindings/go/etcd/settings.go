//go:build cgo

package etcd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Settings are settings by name and as text, such as "connect_timeout": "3s". SettingNames lists the names. The name
// "headers.NAME" sets one header.
type Settings map[string]string

// UnmarshalJSON takes strings, and also booleans, numbers, arrays such as the endpoints, and objects such as the headers.
// A null keeps the default.
func (settings *Settings) UnmarshalJSON(data []byte) error {
	var values map[string]any
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	if err := decoder.Decode(&values); err != nil {
		return err
	}
	if *settings == nil && values != nil {
		*settings = Settings{}
	}
	settings.add("", values)
	return nil
}

func (settings Settings) add(prefix string, values map[string]any) {
	for name, value := range values {
		switch value := value.(type) {
		case nil:
		case map[string]any:
			settings.add(prefix+name+".", value)
		case []any:
			entries := make([]string, len(value))
			for i, entry := range value {
				entries[i] = fmt.Sprint(entry)
			}
			settings[prefix+name] = strings.Join(entries, ",")
		default:
			settings[prefix+name] = fmt.Sprint(value)
		}
	}
}

func (settings Settings) list() (list settingList) {
	for name, value := range settings {
		list = append(list, setting{name, value})
	}
	// A map has no order, but "headers.NAME" must come after "headers", which could remove or replace it.
	slices.SortFunc(list, func(a, b setting) int { return strings.Compare(strings.ToLower(a.name), strings.ToLower(b.name)) })
	return list
}

// An unknown name may be a misspelt "password", and an encoded URL may have a login, so their values are hidden too.
func (settings Settings) withoutSecrets() Settings {
	if settings == nil {
		return nil
	}
	shown := Settings{}
	for name, value := range settings {
		if rowOf(name).isSecret || strings.Contains(name, ".") {
			value = hidden
		}
		shown[name] = withoutLogin(value)
	}
	return shown
}

type settingRow struct {
	name     string
	isSecret bool
}

// The row of a name in any spelling that the library takes. That of an unknown one has no name.
func rowOf(name string) settingRow {
	name, _, _ = strings.Cut(strings.ToLower(name), ".")
	name = strings.ReplaceAll(name, "-", "_")
	for _, row := range settingRows {
		if row.name == name {
			return row
		}
	}
	return settingRow{isSecret: true}
}

type setting struct{ name, value string }

// Its methods add a field, unless that has its zero value.
type settingList []setting

// The value that is applied last under that name, or "".
func (list settingList) last(name string) (value string) {
	for _, one := range list {
		if rowOf(one.name).name == name {
			value = one.value
		}
	}
	return value
}

func (list *settingList) addIf(isSet bool, name, value string) {
	if isSet {
		*list = append(*list, setting{name, value})
	}
}

func (list *settingList) text(name, text string) { list.addIf(text != "", name, text) }

func (list *settingList) flag(name string, on bool) { list.addIf(on, name, "true") }

func (list *settingList) off(name string, off bool) { list.addIf(off, name, "false") }

// An empty slice usually comes from an empty file, so it goes by the name under which the library does not take it for unset.
func (list *settingList) bytes(name string, data []byte) {
	if len(data) == 0 {
		list.addIf(data != nil, name+".encoded", "")
	} else {
		list.addIf(true, name, string(data))
	}
}

func (list *settingList) integer(name string, number int64) {
	list.addIf(number != 0, name, strconv.FormatInt(number, 10))
}

func (list *settingList) duration(name string, d time.Duration) {
	list.addIf(d != 0, name, fmt.Sprintf("%dms", milliseconds(d)))
}

func (list *settingList) list(name string, entries []string) {
	list.addIf(len(entries) > 0, name, strings.Join(entries, ","))
}

func (list *settingList) headers(name string, headers map[string]string) {
	for _, header := range Settings(headers).list() {
		list.addIf(true, name+"."+header.name, header.value)
	}
}

func hideSecret(secret *string) {
	if *secret != "" {
		*secret = hidden
	}
}

// It replaces the map, which the caller's Config shares.
func hideHeaders(headers *map[string]string) {
	if *headers == nil {
		return
	}
	shown := map[string]string{}
	for name := range *headers {
		shown[name] = hidden
	}
	*headers = shown
}
