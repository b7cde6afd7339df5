package etcd

// #include <etcd_client.h>
import "C"

import "strconv"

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

func setLog(config *C.etcd_config, level LogLevel, log *logger) C.etcd_status {
	if level == 0 {
		level = LogWarn
	}
	C.etcd_config_set_log_language(config, C.ETCD_LANGUAGE_GO)
	return onLog(config, level, log.add)
}
