package etcd

// #include <etcd_client.h>
//
// void goLogMessage(uintptr_t handle, etcd_log_level level, char *message);
// void goDeleteHandle(uintptr_t handle);
//
// static void log_message(void *user_data, etcd_log_level level, const char *message)
// {
//     goLogMessage((uintptr_t)user_data, level, (char *)message);
// }
//
// static void drop_log(void *user_data) { goDeleteHandle((uintptr_t)user_data); }
//
// static etcd_status set_log(etcd_config *config, etcd_log_level level, uintptr_t handle)
// {
//     return etcd_config_set_log(config, level, log_message, (void *)handle, drop_log);
// }
import "C"

import (
	"runtime/cgo"
	"strconv"
)

// LogLevel says which messages Config.Log receives. Each level includes those before it.
type LogLevel int32

const (
	LogError LogLevel = C.ETCD_LOG_ERROR
	LogWarn  LogLevel = C.ETCD_LOG_WARN  // failures of endpoints
	LogInfo  LogLevel = C.ETCD_LOG_INFO  // changes of endpoints
	LogDebug LogLevel = C.ETCD_LOG_DEBUG // every attempt
)

// String gives "ERROR", "WARN", "INFO" or "DEBUG".
func (level LogLevel) String() string {
	switch level {
	case LogError:
		return "ERROR"
	case LogWarn:
		return "WARN"
	case LogInfo:
		return "INFO"
	case LogDebug:
		return "DEBUG"
	}
	return "LogLevel(" + strconv.Itoa(int(level)) + ")"
}

func setLog(config *C.etcd_config, level LogLevel, log func(LogLevel, string)) C.etcd_status {
	if level == 0 {
		level = LogWarn
	}
	C.etcd_config_set_log_language(config, C.ETCD_LANGUAGE_GO)
	return C.set_log(config, C.etcd_log_level(level), C.uintptr_t(cgo.NewHandle(log)))
}
