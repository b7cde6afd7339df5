// Code generated from include/etcd_client.h by `make generate`. DO NOT EDIT.

package etcd

// #include <etcd_client.h>
import "C"

// The kinds of errors.
const (
	ErrInvalidArgument  Status = C.ETCD_ERR_INVALID_ARGUMENT
	ErrClosed           Status = C.ETCD_ERR_CLOSED
	ErrWouldDeadlock    Status = C.ETCD_ERR_WOULD_DEADLOCK
	ErrForked           Status = C.ETCD_ERR_FORKED
	ErrBusy             Status = C.ETCD_ERR_BUSY
	ErrAlreadyTaken     Status = C.ETCD_ERR_ALREADY_TAKEN
	ErrNotReady         Status = C.ETCD_ERR_NOT_READY // the mirror has no state yet
	ErrUnsupported      Status = C.ETCD_ERR_UNSUPPORTED
	ErrCanceled         Status = C.ETCD_ERR_CANCELED          // errors.Is(err, context.Canceled) too
	ErrDeadlineExceeded Status = C.ETCD_ERR_DEADLINE_EXCEEDED // errors.Is(err, context.DeadlineExceeded) too
	ErrCluster          Status = C.ETCD_ERR_CLUSTER           // no endpoint answered: Error.Endpoints says why
	ErrNoEndpoints      Status = C.ETCD_ERR_NO_ENDPOINTS
	ErrNoLeaderEndpoint Status = C.ETCD_ERR_NO_LEADER_ENDPOINT
	ErrAPINotServed     Status = C.ETCD_ERR_API_NOT_SERVED // v2 is off or gone on this server
	ErrConnect          Status = C.ETCD_ERR_CONNECT
	ErrDNS              Status = C.ETCD_ERR_DNS
	ErrTLS              Status = C.ETCD_ERR_TLS
	ErrIO               Status = C.ETCD_ERR_IO
	ErrTimeout          Status = C.ETCD_ERR_TIMEOUT
	ErrHTTPStatus       Status = C.ETCD_ERR_HTTP_STATUS
	ErrNoLeader         Status = C.ETCD_ERR_NO_LEADER
	ErrTooManyRedirects Status = C.ETCD_ERR_TOO_MANY_REDIRECTS
	ErrBadRedirect      Status = C.ETCD_ERR_BAD_REDIRECT
	ErrAPI              Status = C.ETCD_ERR_API // etcd refused: Error.Code says why
	ErrAuth             Status = C.ETCD_ERR_AUTH
	ErrMembers          Status = C.ETCD_ERR_MEMBERS
	ErrInvalidResponse  Status = C.ETCD_ERR_INVALID_RESPONSE
	ErrEmptyBody        Status = C.ETCD_ERR_EMPTY_BODY
	ErrTooLarge         Status = C.ETCD_ERR_TOO_LARGE
	ErrCondition        Status = C.ETCD_ERR_CONDITION  // the key has another state, which is in Error.Kv
	ErrLocked           Status = C.ETCD_ERR_LOCKED     // somebody else holds the lock: see Error.Kv
	ErrLeaseLost        Status = C.ETCD_ERR_LEASE_LOST // the session has ended, or the lock is no longer held
	ErrNoMemory         Status = C.ETCD_ERR_NO_MEMORY
	ErrPanic            Status = C.ETCD_ERR_PANIC
	ErrInternal         Status = C.ETCD_ERR_INTERNAL
)

// The refusals of the keys API.
const (
	KeyNotFound          Code = C.ETCD_API_KEY_NOT_FOUND
	CompareFailed        Code = C.ETCD_API_COMPARE_FAILED
	NotFile              Code = C.ETCD_API_NOT_FILE
	NoMorePeer           Code = C.ETCD_API_NO_MORE_PEER
	NotDir               Code = C.ETCD_API_NOT_DIR
	NodeExist            Code = C.ETCD_API_NODE_EXIST
	KeyIsPreserved       Code = C.ETCD_API_KEY_IS_PRESERVED
	RootReadOnly         Code = C.ETCD_API_ROOT_READ_ONLY
	DirNotEmpty          Code = C.ETCD_API_DIR_NOT_EMPTY
	ExistingPeerAddr     Code = C.ETCD_API_EXISTING_PEER_ADDR
	Unauthorized         Code = C.ETCD_API_UNAUTHORIZED
	ValueRequired        Code = C.ETCD_API_VALUE_REQUIRED
	PrevValueRequired    Code = C.ETCD_API_PREV_VALUE_REQUIRED
	TTLNaN               Code = C.ETCD_API_TTL_NAN
	IndexNaN             Code = C.ETCD_API_INDEX_NAN
	ValueOrTTLRequired   Code = C.ETCD_API_VALUE_OR_TTL_REQUIRED
	TimeoutNaN           Code = C.ETCD_API_TIMEOUT_NAN
	NameRequired         Code = C.ETCD_API_NAME_REQUIRED
	IndexOrValueRequired Code = C.ETCD_API_INDEX_OR_VALUE_REQUIRED
	IndexValueMutex      Code = C.ETCD_API_INDEX_VALUE_MUTEX
	InvalidField         Code = C.ETCD_API_INVALID_FIELD
	InvalidForm          Code = C.ETCD_API_INVALID_FORM
	RefreshValue         Code = C.ETCD_API_REFRESH_VALUE
	RefreshTTLRequired   Code = C.ETCD_API_REFRESH_TTL_REQUIRED
	RaftInternal         Code = C.ETCD_API_RAFT_INTERNAL
	LeaderElect          Code = C.ETCD_API_LEADER_ELECT
	WatcherCleared       Code = C.ETCD_API_WATCHER_CLEARED
	EventIndexCleared    Code = C.ETCD_API_EVENT_INDEX_CLEARED
	StandbyInternal      Code = C.ETCD_API_STANDBY_INTERNAL
	InvalidActiveSize    Code = C.ETCD_API_INVALID_ACTIVE_SIZE
	InvalidRemoveDelay   Code = C.ETCD_API_INVALID_REMOVE_DELAY
	ClientInternal       Code = C.ETCD_API_CLIENT_INTERNAL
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
	UnhealthyCluster          Code = C.ETCD_API_UNHEALTHY_CLUSTER
)
