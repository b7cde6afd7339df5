package etcd

// #include <etcd_client.h>
import "C"

import (
	"fmt"
	"reflect"
)

// Cmp is a comparison in a transaction, such as Compare(Value("key"), "=", "value").
type Cmp struct {
	key, end string
	field    C.etcd_kv_field
	operator string
	operand  any
}

// Value is the value of a key. For a missing key no comparison holds, not even "!=".
func Value(key string) Cmp { return Cmp{key: key, field: C.ETCD_KV_VALUE} }

// Values is the value of every key that begins with prefix, or of another range after WithRange. For a range without keys no
// comparison holds.
func Values(prefix string) Cmp { return Value(prefix).WithPrefix() }

// KeyVersion is the version of a key, or 0 if it is missing.
func KeyVersion(key string) Cmp { return Cmp{key: key, field: C.ETCD_KV_VERSION} }

// CreateRevision is the revision that created a key, or 0 if it is missing.
func CreateRevision(key string) Cmp { return Cmp{key: key, field: C.ETCD_KV_CREATE_REVISION} }

// ModRevision is the revision that last changed a key, or 0 if it is missing.
func ModRevision(key string) Cmp { return Cmp{key: key, field: C.ETCD_KV_MOD_REVISION} }

// LeaseValue is the lease of a key, or 0 if it has none.
func LeaseValue(key string) Cmp { return Cmp{key: key, field: C.ETCD_KV_LEASE} }

// Compare completes a comparison. The operator is "=", "!=", "<" or ">". The operand is a string or []byte for Value and
// Values, and otherwise a signed integer. Commit reports anything else as ErrInvalidArgument.
func Compare(field Cmp, operator string, operand any) Cmp {
	if bytes, ok := operand.([]byte); ok {
		operand = string(bytes)
	}
	field.operator, field.operand = operator, operand
	return field
}

// WithRange demands that the comparison holds for all keys up to but excluding end.
func (cmp Cmp) WithRange(end string) Cmp {
	cmp.end = end
	return cmp
}

// WithPrefix is WithRange for all keys that begin with the key.
func (cmp Cmp) WithPrefix() Cmp { return cmp.WithRange(GetPrefixRangeEnd(cmp.key)) }

var operators = map[string]C.etcd_compare{"=": C.ETCD_EQUAL, "!=": C.ETCD_NOT_EQUAL, "<": C.ETCD_LESS, ">": C.ETCD_GREATER}

func (cmp Cmp) add(txn *C.etcd_kv_txn, a *arguments) {
	operator, known := operators[cmp.operator]
	operand, ofValue := reflect.ValueOf(cmp.operand), cmp.field == C.ETCD_KV_VALUE
	key, keyLen := a.bytes(cmp.key)
	switch {
	case !known:
		a.refuse(fmt.Sprintf(`Compare: unknown operator %q; use "=", "!=", "<" or ">"`, cmp.operator))
	case ofValue && cmp.end != "" && operand.Kind() == reflect.String:
		value, valueLen := a.bytes(operand.String())
		C.etcd_kv_txn_if_range_value(txn, key, keyLen, a.copy(cmp.end), size(cmp.end), operator, value, valueLen)
	case ofValue && operand.Kind() == reflect.String:
		C.etcd_kv_txn_if_value(txn, key, keyLen, operator, a.copy(operand.String()), size(operand.String()))
	case ofValue || !operand.CanInt():
		a.refuse(fmt.Sprintf("Compare: the operand has the type %T; use a string for Value, and otherwise an int64", cmp.operand))
	case cmp.end == "":
		C.etcd_kv_txn_if(txn, key, keyLen, cmp.field, operator, C.int64_t(operand.Int()))
	default:
		C.etcd_kv_txn_if_range(txn, key, keyLen, a.copy(cmp.end), size(cmp.end), cmp.field, operator, C.int64_t(operand.Int()))
	}
}
