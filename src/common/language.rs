//! The words of each language for the functions and settings that a message names.
//!
//! A message has the C name between « and », as in "give the CA with «etcd_config_add_ca_file»". It keeps these marks
//! until it leaves the library, so a key or a user with the name of a function stays as it is.

use std::borrow::Cow;

const OPEN: char = '«';
const CLOSE: char = '»';

/// The number is the column of `NAMES`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Language {
    #[default]
    C = 0,
    Cpp = 1,
    Go = 2,
    Python = 3,
    Ruby = 4,
    Etcdc = 5,
    Rust = 6,
}

impl Language {
    pub const ALL: [Language; 7] =
        [Language::C, Language::Cpp, Language::Go, Language::Python, Language::Ruby, Language::Etcdc, Language::Rust];

    /// The header has no constant for Rust.
    pub fn from_number(number: i32) -> Option<Language> {
        Language::ALL.into_iter().find(|language| *language as i32 == number && *language != Language::Rust)
    }

    /// Replaces each marked name. Marks around anything else are somebody's text, and stay.
    pub fn translate(self, message: &str) -> Cow<'_, str> {
        let mut parts = message.split(OPEN);
        let Some(start) = parts.next().filter(|start| start.len() < message.len()) else { return message.into() };
        let mut text = start.to_owned();
        for part in parts {
            match part.split_once(CLOSE).and_then(|(name, rest)| Some([self.word_for(name)?, rest])) {
                Some([word, rest]) => match without_repeated_flag(&text, word) {
                    Some(len) => text.replace_range(len.., rest),
                    None => text.extend([word, rest]),
                },
                None => text.extend([OPEN].into_iter().chain(part.chars())),
            }
        }
        text.into()
    }

    fn word_for(self, name: &str) -> Option<&str> {
        if let Some([_, function, _]) = SETTINGS.iter().find(|[.., words]| unmarked(words) == name) {
            return if self == Language::C { Some(name) } else { self.word_for(unmarked(function)) };
        }
        let option = name.strip_prefix("etcd_kv_").and_then(|rest| rest.split_once("_options")).map(|(_, end)| end);
        let row = NAMES.iter().find(|[c_name, ..]| *c_name == option.unwrap_or(name))?;
        if self == Language::C { Some(name) } else { row.get(self as usize).copied() }
    }
}

/// `etcdc` has one flag where the others have a file or its text. Returns the length of `text` without its "or", if
/// `word` would name that flag again.
fn without_repeated_flag(text: &str, word: &str) -> Option<usize> {
    let (before, flag) = (text.strip_suffix(" or ")?, word.strip_prefix("a file for ")?);
    before.ends_with(flag).then_some(before.len())
}

/// Marks the name of an argument, if other languages call it something else.
pub fn marked(argument: &str) -> Cow<'_, str> {
    Language::C.word_for(argument).map_or(argument.into(), |name| format!("{OPEN}{name}{CLOSE}").into())
}

fn unmarked(name: &str) -> &str {
    name.trim_matches([OPEN, CLOSE])
}

/// Returns the function that advice names for a setting, and the words for one who has set it by name. Both are marked.
pub fn setting(name: &str) -> Option<(&'static str, &'static str)> {
    SETTINGS.iter().find(|[setting, ..]| *setting == name).map(|[_, function, words]| (*function, *words))
}

/// The bytes of the marked name with which `text` begins, or 0.
pub fn marked_len(text: &str) -> usize {
    const MAX_NAME_LEN: usize = 64;
    let Some(rest) = text.strip_prefix(OPEN) else { return 0 };
    let name_len = rest.bytes().take(MAX_NAME_LEN).take_while(u8::is_ascii).count();
    let is_name = |(name, after): (&str, &str)| after.starts_with(CLOSE) && Language::C.word_for(name).is_some();
    if rest.split_at_checked(name_len).is_some_and(is_name) { OPEN.len_utf8() + name_len + CLOSE.len_utf8() } else { 0 }
}

/// Returns the end of a message, with at most `max_chars` characters and no half of a marked name.
pub fn tail(message: &str, max_chars: usize) -> &str {
    let Some((start, _)) = message.char_indices().nth_back(max_chars) else { return message };
    let end = message.get(start..).unwrap_or_default();
    end.split_once(CLOSE).filter(|(before, _)| !before.contains(OPEN)).map_or(end, |(_, rest)| rest)
}

/// Only C shows the last column. The packages set their own options by name, so their users keep the word for the function.
const SETTINGS: &[[&str; 3]] = &[
    ["username", "«etcd_config_set_credentials»", "«the settings username and password»"],
    ["password", "«etcd_config_set_credentials»", "«the settings username and password»"],
    ["ca_file", "«etcd_config_add_ca_file»", "«the setting ca_file»"],
    ["ca_pem", "«etcd_config_add_ca_pem»", "«the setting ca_pem»"],
    ["cluster_id", "«etcd_config_set_cluster_id»", "«the setting cluster_id»"],
    ["server_name", "«etcd_config_set_server_name»", "«the setting server_name»"],
    ["insecure_skip_verify", "«etcd_config_set_insecure_skip_verify»", "«the setting insecure_skip_verify»"],
    ["max_response_bytes", "«etcd_config_set_max_response_bytes»", "«the setting max_response_bytes»"],
    ["protocol", "«etcd_config_set_protocol»", "«the setting protocol»"],
    ["v3_root", "«etcd_config_set_v3_root»", "«the setting v3_root»"],
];

/// C, C++, Go, Python, Ruby, `etcdc` and Rust. Where one lacks the thing, its column says what comes closest.
#[rustfmt::skip]
const NAMES: &[[&str; Language::ALL.len()]] = &[
    // Settings.
    ["etcd_config_set_credentials", "config::credentials", "Config.Username and Password",
        "username= and password=", "username: and password:", "--user", "Config::credentials"],
    ["etcd_config_add_ca_file", "config::add_ca_file", "Config.CAFile", "ca_file=", "ca_file:", "--cacert",
        "Config::ca_file"],
    ["etcd_config_add_ca_pem", "config::add_ca_pem", "Config.CAPEM", "ca_pem=", "ca_pem:", "a file for --cacert",
        "the setting ca_pem"],
    ["etcd_config_set_client_cert_files", "config::client_cert_files", "Config.CertFile and KeyFile",
        "cert_file= and key_file=", "cert_file: and key_file:", "--cert and --key", "Config::client_cert_files"],
    ["etcd_config_set_client_cert_pem", "config::client_cert_pem", "Config.CertPEM",
        "cert_pem=", "cert_pem:", "a file for --cert", "the setting cert_pem"],
    ["etcd_config_set_cluster_id", "config::cluster_id", "Config.ClusterID",
        "cluster_id=", "cluster_id:", "only that cluster's members in --endpoints", "the setting cluster_id"],
    ["etcd_config_set_server_name", "config::server_name", "Config.ServerName",
        "server_name=", "server_name:", "a host name in --endpoints", "the setting server_name"],
    ["etcd_config_set_insecure_skip_verify", "config::insecure_skip_verify", "Config.InsecureSkipVerify",
        "insecure_skip_verify=", "insecure_skip_verify:", "--insecure-skip-tls-verify",
        "Config::insecure_skip_verify"],
    ["etcd_config_set_max_response_bytes", "config::max_response_bytes", "Config.MaxResponseBytes",
        "max_response_bytes=", "max_response_bytes:", "--max-recv-bytes of etcdc ctl",
        "the setting max_response_bytes"],
    ["etcd_config_set_protocol", "config::protocol", "Config.Protocol", "protocol=", "protocol:", "--protocol",
        "Config::protocol"],
    ["etcd_config_set_v3_root", "config::v3_root", "Config.V3Root", "v3_root=", "v3_root:", "--v3-root",
        "the setting v3_root"],
    ["etcd_config_names", "config::names", "SettingNames", "setting_names()", "EtcdClient.setting_names", "--help",
        "docs/guide/settings.md"],
    ["etcd_discover_srv_at", "discover_srv_at", "the nameServers of DiscoverSRV",
        "name_servers=", "name_servers:", "/etc/resolv.conf", "Discovery::name_servers"],
    // Settings by name, for which etcdc has flags.
    ["ca_file", "ca_file", "ca_file", "ca_file", "ca_file", "--cacert", "ca_file"],
    ["ca_pem", "ca_pem", "ca_pem", "ca_pem", "ca_pem", "a file for --cacert", "ca_pem"],
    ["cert_file", "cert_file", "cert_file", "cert_file", "cert_file", "--cert", "cert_file"],
    ["cert_pem", "cert_pem", "cert_pem", "cert_pem", "cert_pem", "a file for --cert", "cert_pem"],
    ["key_file", "key_file", "key_file", "key_file", "key_file", "--key", "key_file"],
    ["key_password", "key_password", "key_password", "key_password", "key_password", "--key-password", "key_password"],
    // Options. The name of a setter begins with that of its options.
    ["_set_prefix", "prefix()", "WithPrefix", "prefix=True", "prefix: true", "--prefix", "prefix()"],
    ["_set_from_key", "from_key()", "WithFromKey", "from_key=True", "from_key: true", "--from-key", "from_key()"],
    ["_set_range_end", "range_end()", "WithRange", "range_end=", "range_end:", "the end of the range", "range_end()"],
    ["_set_after_key", "after_key()", "WithAfterKey", "after_key=", "after_key:", "--from-key", "after_key()"],
    ["_set_limit", "limit()", "WithLimit", "limit=", "limit:", "--limit", "limit()"],
    ["_set_revision", "revision()", "WithRev", "revision=", "revision:", "--rev", "revision()"],
    ["_set_sort", "sort()", "WithSort", "sort=", "sort:", "--sort-by", "sort()"],
    ["_set_count_only", "count_only()", "WithCountOnly", "count_only=True", "count_only: true", "--count-only",
        "count_only()"],
    ["_set_mod_revisions", "mod_revisions()", "WithModRevs",
        "mod_revisions=", "mod_revisions:", "--min-mod-rev or --max-mod-rev", "mod_revisions()"],
    ["_set_create_revisions", "create_revisions()", "WithCreateRevs",
        "create_revisions=", "create_revisions:", "--min-create-rev or --max-create-rev", "create_revisions()"],
    ["_set_lease", "lease()", "WithLease", "lease=", "lease:", "--lease", "lease()"],
    ["_set_ttl_ms", "ttl()", "WithTTL", "ttl=", "ttl:", "--ttl", "ttl()"],
    ["_set_prev_kv", "prev_kv()", "WithPrevKV", "prev_kv=True", "prev_kv: true", "--prev-kv", "prev_kv()"],
    ["_set_ignore_value", "ignore_value()", "WithIgnoreValue",
        "ignore_value=True", "ignore_value: true", "--ignore-value", "ignore_value()"],
    ["_set_ignore_lease", "ignore_lease()", "WithIgnoreLease",
        "ignore_lease=True", "ignore_lease: true", "--ignore-lease", "ignore_lease()"],
    ["_set_prev_revision", "prev_revision()", "WithPrevRev", "prev_revision=", "prev_revision:", "a comparison of mod",
        "prev_revision()"],
    ["_set_lock", "lock()", "WithFence", "lock=", "lock:", "a lock", "lock()"],
    ["_set_after_revision", "after_revision()", "WithRev", "after_revision=", "after_revision:", "--rev",
        "after_revision()"],
    ["_set_start_revision", "start_revision()", "WithStartRev", "start_revision=", "start_revision:", "--rev",
        "start_revision()"],
    ["_set_state", "state()", "WithState", "state=True", "state: true", "a get before the watch", "state()"],
    ["_set_idle_timeout_ms", "idle_timeout()", "WithIdleTimeout", "idle_timeout=", "idle_timeout:", "the idle timeout",
        "idle_timeout()"],
    // Arguments. The message has the number that C got.
    ["ms", "the time in ms", "the time in ms", "the time in ms", "the time in ms", "the time in ms", "the time in ms"],
    ["ttl_ms", "ttl in ms", "TTL in ms", "ttl in ms", "ttl in ms", "the TTL in ms", "ttl in ms"],
    ["timeout_ms", "timeout in ms", "timeout in ms", "timeout in ms", "timeout in ms", "the timeout in ms",
        "timeout in ms"],
    ["interval_ms", "interval in ms", "interval in ms", "interval in ms", "interval in ms", "the interval in ms",
        "interval in ms"],
    // Keys and transactions.
    ["etcd_kv_get", "kv().get", "KV.Get", "kv.get", "kv.get", "etcdc ctl get", "Kv::get_with"],
    ["etcd_error_kv", "error.kv()", "Error.Kv", "error.kv", "error.kv", "a get", "Error::kv"],
    ["etcd_kv_txn_if", "a comparison of txn", "Compare", "Txn.if_", "Transaction#if", "a comparison", "Txn::when"],
    ["etcd_kv_txn_if_value", "txn::if_value", "Compare with Value",
        "Txn.if_value", "Transaction#if with :value", "a comparison of value", "Compare::value"],
    ["etcd_kv_txn_if_range", "txn::if_range", "Cmp.WithRange",
        "Txn.if_ with a range", "Transaction#if with a range", "a comparison", "a Compare with a range"],
    ["etcd_kv_txn_if_range_value", "txn::if_range_value", "Compare with Values",
        "Txn.if_value with a range", "Transaction#if with a range", "a comparison of value",
        "Compare::value with a range"],
    ["etcd_kv_txn_get", "txn::get", "OpGet", "Txn.get", "Transaction#get", "get", "Txn::get"],
    ["etcd_kv_txn_put", "txn::put", "OpPut", "Txn.put", "Transaction#put", "put", "Txn::put"],
    ["etcd_kv_txn_delete", "txn::remove", "OpDelete", "Txn.delete", "Transaction#delete", "del", "Txn::delete"],
    ["etcd_kv_txn_txn", "txn::nested", "OpTxn", "Txn.txn", "Transaction#transaction", "txn", "Txn::nested"],
    ["etcd_kv_txn_else", "txn::otherwise", "Txn.Else", "Txn.else_", "Transaction#else", "the failure requests",
        "Txn::otherwise"],
    ["etcd_kv_txn_set_lock", "txn::lock", "Txn.Fence", "kv.commit(lock=)", "kv.transaction(lock:)", "a lock",
        "Txn::lock"],
    ["ETCD_KV_MOD_REVISION", "the mod revision", "ModRevision", "\"mod_revision\"", ":mod_revision", "mod",
        "the mod revision"],
    // Recipes.
    ["etcd_lock_acquire", "lock()", "Lock", "client.lock", "client.lock", "etcdc ctl lock", "Client::lock"],
    ["etcd_lock_holder", "lock_holder()", "Client.Holder",
        "client.lock_holder", "client.lock_holder", "etcdc ctl get --prefix", "Client::lock_holder"],
    ["etcd_mirror_wait", "wait()", "Mirror.Sync", "wait()", "wait", "a wait", "Mirror::wait_for"],
    ["etcd_session_resume", "session_resume()", "Client.ResumeSession",
        "client.resume_session", "client.resume_session", "etcdc ctl lease keep-alive", "Client::resume_session"],
    // Members, users and roles.
    ["etcd_members_list", "members_list()", "Client.Members",
        "client.members()", "client.members", "etcdc ctl member list", "Members::list"],
    ["etcd_members_leader", "members_leader()", "Client.Leader",
        "client.leader()", "client.leader", "etcdc ctl endpoint status", "Members::leader"],
    ["etcd_member_id", "member::id()", "Member.ID", "Member.id", "Member#id", "etcdc ctl member list", "Member::id"],
    ["etcd_auth_enable", "auth_enable()", "Client.AuthEnable", "auth.enable()", "auth.enable", "etcdc ctl auth enable",
        "Auth::enable"],
    ["etcd_auth_user_add", "auth_user_add()", "Client.UserAdd", "auth.add_user", "auth.add_user", "etcdc ctl user add",
        "Users::add"],
    ["etcd_auth_user_change_password", "auth_user_change_password()", "Client.UserChangePassword",
        "auth.change_password", "auth.change_password", "etcdc ctl user passwd", "Users::change_password"],
    ["etcd_auth_user_get", "auth_user_get()", "Client.UserRoles",
        "auth.user_roles", "auth.roles_of", "etcdc ctl user get", "Users::roles"],
    ["etcd_auth_user_grant", "auth_user_grant()", "Client.UserGrantRole",
        "auth.grant_roles", "auth.grant_roles", "etcdc ctl user grant-role", "Users::grant"],
    ["etcd_auth_user_list", "auth_user_list()", "Client.UserList", "auth.users()", "auth.users", "etcdc ctl user list",
        "Users::list"],
    ["etcd_auth_role_add", "auth_role_add()", "Client.RoleAdd", "auth.add_role", "auth.add_role", "etcdc ctl role add",
        "Roles::add"],
    ["etcd_auth_role_get", "auth_role_ranges()", "Client.RolePermissions",
        "auth.role_ranges", "auth.ranges_of", "etcdc ctl role get", "Roles::ranges"],
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_marked_name_becomes_the_word_of_each_language() {
        let words = Language::ALL.map(|language| language.translate("«etcd_config_add_ca_file»").into_owned());
        let c = "etcd_config_add_ca_file";
        assert_eq!(
            words,
            [c, "config::add_ca_file", "Config.CAFile", "ca_file=", "ca_file:", "--cacert", "Config::ca_file"]
        );
    }

    #[test]
    fn two_settings_with_one_flag_name_it_once() {
        let message = "given with «etcd_config_add_ca_file» or «etcd_config_add_ca_pem» is";
        assert_eq!(Language::Etcdc.translate(message), "given with --cacert is");
        assert_eq!(Language::Ruby.translate(message), "given with ca_file: or ca_pem: is");
    }

    #[test]
    fn a_setter_has_the_word_of_its_option() {
        let message = "«etcd_kv_get_options_set_limit» failed; use «_set_limit»";
        assert_eq!(Language::Go.translate(message), "WithLimit failed; use WithLimit");
        assert_eq!(Language::C.translate(message), "etcd_kv_get_options_set_limit failed; use _set_limit");
    }

    #[test]
    fn only_an_argument_with_other_names_is_marked() {
        assert_eq!([marked("ttl_ms"), marked("key")], ["«ttl_ms»", "key"]);
        assert_eq!(Language::Ruby.translate("«ttl_ms»: is 0"), "ttl in ms: is 0");
    }

    #[test]
    fn the_text_of_users_stays() {
        for text in ["etcd_error_kv", "«clé»", "»«", "««", "«etcd_error_kv", ""] {
            assert_eq!(Language::Python.translate(&format!("{text} «etcd_kv_get»")), format!("{text} kv.get"));
        }
    }

    #[test]
    fn a_tail_has_no_half_of_a_name() {
        assert_eq!(tail("a «_set_limit» b «_set_sort»", 20), " b «_set_sort»");
        assert_eq!(tail("«_set_sort»", 20), "«_set_sort»");
    }
}
