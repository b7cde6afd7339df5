package etcd

// #include <etcd_client.h>
import "C"

import "fmt"

// Code is etcd's own error code. It is an error itself, so that errors.Is(err, etcd.KeyNotFound) asks for it. Codes that
// have no name here are passed on as they are.
type Code int32

const (
	KeyNotFound       Code = C.ETCD_API_KEY_NOT_FOUND
	CompareFailed     Code = C.ETCD_API_COMPARE_FAILED
	NotFile           Code = C.ETCD_API_NOT_FILE
	NotDir            Code = C.ETCD_API_NOT_DIR
	NodeExist         Code = C.ETCD_API_NODE_EXIST
	RootReadOnly      Code = C.ETCD_API_ROOT_READ_ONLY
	DirNotEmpty       Code = C.ETCD_API_DIR_NOT_EMPTY
	Unauthorized      Code = C.ETCD_API_UNAUTHORIZED
	InvalidField      Code = C.ETCD_API_INVALID_FIELD
	InvalidForm       Code = C.ETCD_API_INVALID_FORM
	RaftInternal      Code = C.ETCD_API_RAFT_INTERNAL
	LeaderElect       Code = C.ETCD_API_LEADER_ELECT
	WatcherCleared    Code = C.ETCD_API_WATCHER_CLEARED
	EventIndexCleared Code = C.ETCD_API_EVENT_INDEX_CLEARED
)

// The refusals of etcd v3.
const (
	EmptyKey                  Code = C.ETCD_API_EMPTY_KEY
	KeyMissing                Code = C.ETCD_API_KEY_MISSING
	ValueProvided             Code = C.ETCD_API_VALUE_PROVIDED
	LeaseProvided             Code = C.ETCD_API_LEASE_PROVIDED
	TooManyOps                Code = C.ETCD_API_TOO_MANY_OPS
	DuplicateKey              Code = C.ETCD_API_DUPLICATE_KEY
	InvalidClientAPIVersion   Code = C.ETCD_API_INVALID_CLIENT_API_VERSION
	InvalidSortOption         Code = C.ETCD_API_INVALID_SORT_OPTION
	MemberBadURLs             Code = C.ETCD_API_MEMBER_BAD_URLS
	RequestTooLarge           Code = C.ETCD_API_REQUEST_TOO_LARGE
	UserEmpty                 Code = C.ETCD_API_USER_EMPTY
	RoleEmpty                 Code = C.ETCD_API_ROLE_EMPTY
	AuthFailed                Code = C.ETCD_API_AUTH_FAILED
	PermissionNotGiven        Code = C.ETCD_API_PERMISSION_NOT_GIVEN
	InvalidAuthManagement     Code = C.ETCD_API_INVALID_AUTH_MANAGEMENT
	AuthOldRevision           Code = C.ETCD_API_AUTH_OLD_REVISION
	DowngradeVersionFormat    Code = C.ETCD_API_DOWNGRADE_VERSION_FORMAT
	DowngradeTargetVersion    Code = C.ETCD_API_DOWNGRADE_TARGET_VERSION
	Compacted                 Code = C.ETCD_API_COMPACTED
	FutureRevision            Code = C.ETCD_API_FUTURE_REVISION
	LeaseTTLTooLarge          Code = C.ETCD_API_LEASE_TTL_TOO_LARGE
	NoSpace                   Code = C.ETCD_API_NO_SPACE
	TooManyRequests           Code = C.ETCD_API_TOO_MANY_REQUESTS
	LeaseNotFound             Code = C.ETCD_API_LEASE_NOT_FOUND
	MemberNotFound            Code = C.ETCD_API_MEMBER_NOT_FOUND
	LeaseExists               Code = C.ETCD_API_LEASE_EXISTS
	MemberExists              Code = C.ETCD_API_MEMBER_EXISTS
	PeerURLExists             Code = C.ETCD_API_PEER_URL_EXISTS
	MemberNotEnoughStarted    Code = C.ETCD_API_MEMBER_NOT_ENOUGH_STARTED
	MemberNotLearner          Code = C.ETCD_API_MEMBER_NOT_LEARNER
	LearnerNotReady           Code = C.ETCD_API_LEARNER_NOT_READY
	TooManyLearners           Code = C.ETCD_API_TOO_MANY_LEARNERS
	ClusterIDMismatch         Code = C.ETCD_API_CLUSTER_ID_MISMATCH
	RootUserMissing           Code = C.ETCD_API_ROOT_USER_MISSING
	RootRoleMissing           Code = C.ETCD_API_ROOT_ROLE_MISSING
	UserExists                Code = C.ETCD_API_USER_EXISTS
	UserNotFound              Code = C.ETCD_API_USER_NOT_FOUND
	RoleExists                Code = C.ETCD_API_ROLE_EXISTS
	RoleNotFound              Code = C.ETCD_API_ROLE_NOT_FOUND
	RoleNotGranted            Code = C.ETCD_API_ROLE_NOT_GRANTED
	PermissionNotGranted      Code = C.ETCD_API_PERMISSION_NOT_GRANTED
	AuthNotEnabled            Code = C.ETCD_API_AUTH_NOT_ENABLED
	NotLeader                 Code = C.ETCD_API_NOT_LEADER
	NotCapable                Code = C.ETCD_API_NOT_CAPABLE
	NotSupportedForLearner    Code = C.ETCD_API_NOT_SUPPORTED_FOR_LEARNER
	BadLeaderTransferee       Code = C.ETCD_API_BAD_LEADER_TRANSFEREE
	ClusterVersionUnavailable Code = C.ETCD_API_CLUSTER_VERSION_UNAVAILABLE
	DowngradeInProcess        Code = C.ETCD_API_DOWNGRADE_IN_PROCESS
	NoInflightDowngrade       Code = C.ETCD_API_NO_INFLIGHT_DOWNGRADE
	PermissionDenied          Code = C.ETCD_API_PERMISSION_DENIED
	InvalidAuthToken          Code = C.ETCD_API_INVALID_AUTH_TOKEN
	Corrupt                   Code = C.ETCD_API_CORRUPT
)

func (c Code) Error() string { return fmt.Sprintf("etcd's error code %d", int32(c)) }
