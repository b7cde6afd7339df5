package switching

import (
	"fmt"
	"testing"

	"go.etcd.io/etcd/client/v2"
)

func showRole(role *client.Role, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(role.Role, role.Permissions.KV.Read, role.Permissions.KV.Write)
}

func showUser(user *client.User, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s%q", user.User, user.Roles)
}

func TestUsersRolesAndLogins(t *testing.T) {
	ctx, endpoint := within(t, patience), startMember(t).url()
	as := func(name, password string) client.Client {
		return newClient(t, client.Config{Endpoints: []string{endpoint}, Username: name, Password: password})
	}
	equal(t, errorOf(client.New(client.Config{Endpoints: []string{endpoint}, Password: "without a name"})) != nil, ours)
	anyone := as("", "")
	users, roles := client.NewAuthUserAPI(anyone), client.NewAuthRoleAPI(anyone)
	// etcd offers these calls only once it has settled the cluster's version.
	eventually(t, func() error { return errorOf(roles.ListRoles(ctx)) })

	check(t, roles.AddRole(ctx, "staff"))
	equal(t, showRole(roles.GrantRoleKV(ctx, "staff", []string{"/b*", "/a"}, client.ReadWritePermission)), "staff[/a /b*] [/a /b*]")
	equal(t, showRole(roles.RevokeRoleKV(ctx, "staff", []string{"/a"}, client.WritePermission)), "staff[/a /b*] [/b*]")
	equal(t, showRole(roles.GrantRoleKV(ctx, "staff", []string{"/c"}, client.ReadPermission)), "staff[/a /b* /c] [/b*]")
	equal(t, showRole(roles.GetRole(ctx, "staff")), "staff[/a /b* /c] [/b*]")
	check(t, users.AddUser(ctx, "ann", "first"))
	equal(t, users.AddUser(ctx, "ann", "first") != nil, ours)
	equal(t, showUser(users.GrantUser(ctx, "ann", []string{"staff"})), `ann["staff"]`)
	equal(t, showUser(users.GetUser(ctx, "ann")), either(ours, `ann["staff"]`, `ann["" "staff"]`))
	check(t, users.AddUser(ctx, "root", "first"))
	names, err := users.ListUsers(ctx)
	check(t, err)
	equal(t, names, []string{"ann", "root"})

	// A server with v2 has two stores, of which this protects one.
	t.Setenv("ETCD_CLIENT_SETTINGS", either(*overV2, "protocol=v2", ""))
	check(t, client.NewAuthAPI(as("", "")).Enable(ctx))
	equal(t, show(client.NewKeysAPI(as("ann", "first")).Get(ctx, "/b", nil)), "refused 100")
	equal(t, show(client.NewKeysAPI(as("ann", "first")).Set(ctx, "/a", "1", nil)), "refused 110")
	equal(t, show(client.NewKeysAPI(as("ann", "wrong")).Get(ctx, "/b", nil)), "refused 110")
	equal(t, show(client.NewKeysAPI(anyone).Get(ctx, "/b", nil)), either(*overV2, "refused 100", "refused 110"))
	equal(t, showUser(client.NewAuthUserAPI(as("root", "first")).ChangePassword(ctx, "root", "second")), `root["root"]`)
	check(t, client.NewAuthAPI(as("root", "second")).Disable(ctx))

	equal(t, showUser(users.RevokeUser(ctx, "ann", []string{"staff"})), "ann[]")
	equal(t, showUser(users.GetUser(ctx, "ann")), "ann[]")
	check(t, users.RemoveUser(ctx, "ann"))
	check(t, roles.RemoveRole(ctx, "staff"))
	noUser, noRole := errorOf(users.GetUser(ctx, "ann")), errorOf(roles.GetRole(ctx, "staff"))
	equal(t, fmt.Sprint(noUser), "auth: User ann does not exist.")
	equal(t, []bool{client.IsUserNotFound(noUser), client.IsUserNotFound(noRole)}, []bool{true, false})
	equal(t, []bool{client.IsRoleNotFound(noUser), client.IsRoleNotFound(noRole)}, []bool{false, true})
}
