// Package client takes the place of go.etcd.io/etcd/client/v2 by a replace directive, for code whose imports cannot be edited.
// Each name stands for the same one in the package that it imports, which has the documentation.
package client

import "example.org/etcd/client"

// The types are aliases, so values pass freely between code with either import.
type (
	AuthAPI               = client.AuthAPI
	AuthRoleAPI           = client.AuthRoleAPI
	AuthUserAPI           = client.AuthUserAPI
	CancelableTransport   = client.CancelableTransport
	CheckRedirectFunc     = client.CheckRedirectFunc
	Client                = client.Client
	ClusterError          = client.ClusterError
	Config                = client.Config
	CreateInOrderOptions  = client.CreateInOrderOptions
	DeleteOptions         = client.DeleteOptions
	Discoverer            = client.Discoverer
	EndpointSelectionMode = client.EndpointSelectionMode
	Error                 = client.Error
	GetOptions            = client.GetOptions
	KeysAPI               = client.KeysAPI
	Member                = client.Member
	MembersAPI            = client.MembersAPI
	Node                  = client.Node
	Nodes                 = client.Nodes
	PermissionType        = client.PermissionType
	Permissions           = client.Permissions
	PrevExistType         = client.PrevExistType
	Response              = client.Response
	Role                  = client.Role
	SetOptions            = client.SetOptions
	User                  = client.User
	UserRoles             = client.UserRoles
	Watcher               = client.Watcher
	WatcherOptions        = client.WatcherOptions
)

// The constants keep their types.
const (
	EndpointSelectionRandom           = client.EndpointSelectionRandom
	EndpointSelectionPrioritizeLeader = client.EndpointSelectionPrioritizeLeader
	ErrorCodeKeyNotFound              = client.ErrorCodeKeyNotFound
	ErrorCodeTestFailed               = client.ErrorCodeTestFailed
	ErrorCodeNotFile                  = client.ErrorCodeNotFile
	ErrorCodeNotDir                   = client.ErrorCodeNotDir
	ErrorCodeNodeExist                = client.ErrorCodeNodeExist
	ErrorCodeRootROnly                = client.ErrorCodeRootROnly
	ErrorCodeDirNotEmpty              = client.ErrorCodeDirNotEmpty
	ErrorCodeUnauthorized             = client.ErrorCodeUnauthorized
	ErrorCodePrevValueRequired        = client.ErrorCodePrevValueRequired
	ErrorCodeTTLNaN                   = client.ErrorCodeTTLNaN
	ErrorCodeIndexNaN                 = client.ErrorCodeIndexNaN
	ErrorCodeInvalidField             = client.ErrorCodeInvalidField
	ErrorCodeInvalidForm              = client.ErrorCodeInvalidForm
	ErrorCodeRaftInternal             = client.ErrorCodeRaftInternal
	ErrorCodeLeaderElect              = client.ErrorCodeLeaderElect
	ErrorCodeWatcherCleared           = client.ErrorCodeWatcherCleared
	ErrorCodeEventIndexCleared        = client.ErrorCodeEventIndexCleared
	PrevIgnore                        = client.PrevIgnore
	PrevExist                         = client.PrevExist
	PrevNoExist                       = client.PrevNoExist
	ReadPermission                    = client.ReadPermission
	WritePermission                   = client.WritePermission
	ReadWritePermission               = client.ReadWritePermission
)

// Go has no aliases of variables, so these are copies.
var (
	DefaultRequestTimeout = client.DefaultRequestTimeout
	DefaultCheckRedirect  = client.DefaultCheckRedirect
	DefaultTransport      = client.DefaultTransport
	ErrNoEndpoints        = client.ErrNoEndpoints
	ErrNoLeaderEndpoint   = client.ErrNoLeaderEndpoint
	ErrInvalidJSON        = client.ErrInvalidJSON
	ErrEmptyBody          = client.ErrEmptyBody
	ErrTooManyRedirects   = client.ErrTooManyRedirects
	ErrClusterUnavailable = client.ErrClusterUnavailable
	ErrNoRequest          = client.ErrNoRequest
)

// New takes the defaults from this package, because a program may have assigned its own to the copies.
func New(cfg Config) (Client, error) {
	if cfg.Transport == nil {
		cfg.Transport = DefaultTransport
	}
	if cfg.CheckRedirect == nil {
		cfg.CheckRedirect = DefaultCheckRedirect
	}
	return client.New(cfg)
}

func DisablecURLDebug() { client.DisablecURLDebug() }

func EnablecURLDebug() { client.EnablecURLDebug() }

func IsKeyNotFound(err error) bool { return client.IsKeyNotFound(err) }

func IsRoleNotFound(err error) bool { return client.IsRoleNotFound(err) }

func IsUserNotFound(err error) bool { return client.IsUserNotFound(err) }

func NewAuthAPI(c Client) AuthAPI { return client.NewAuthAPI(c) }

func NewAuthRoleAPI(c Client) AuthRoleAPI { return client.NewAuthRoleAPI(c) }

func NewAuthUserAPI(c Client) AuthUserAPI { return client.NewAuthUserAPI(c) }

func NewKeysAPI(c Client) KeysAPI { return client.NewKeysAPI(c) }

func NewKeysAPIWithPrefix(c Client, p string) KeysAPI { return client.NewKeysAPIWithPrefix(c, p) }

func NewMembersAPI(c Client) MembersAPI { return client.NewMembersAPI(c) }

func NewSRVDiscover() Discoverer { return client.NewSRVDiscover() }
