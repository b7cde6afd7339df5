//! The user commands.

use std::io::Write;

use etcd_client::ApiCode;

use super::{ROLES, USERS, role, unless_done, write_names};
use crate::ctl::Ctl;
use crate::ctl::client::read_password;
use crate::ctl::failure::{Code, Failure, Result};
use crate::ctl::line::commands::{Prompting, User};
use crate::ctl::output::Format;
use crate::input;
use crate::output::{Out, tell};

pub fn run(ctl: &Ctl, command: User, out: &mut Out) -> Result {
    // The client is made only when it is needed, because that may ask for the password of the login.
    let users = || ctl.client().map(|client| client.users());
    match &command {
        User::Add { no_password: true, new_user_password: Some(_), .. } => {
            Err(Failure::arguments("--no-password and --new-user-password exclude each other"))
        }
        User::Add { name, no_password: true, .. } => {
            users()?.add_without_password(filled(name)?).wait()?;
            ctl.write_done(out, format_args!("User {name} created"))
        }
        User::Add { name, prompting, new_user_password, .. } => {
            add(ctl, name, new_user_password.as_deref(), prompting, out)
        }
        User::Delete { name } => {
            users()?.remove(filled(name)?).wait()?;
            ctl.write_done(out, format_args!("User {name} deleted"))
        }
        User::Get { name, detail } => get(ctl, filled(name)?, *detail, out),
        User::List => write_names(ctl, out, USERS, users()?.list().wait()?),
        User::Passwd { name, prompting } => {
            let password = read_new_password(filled(name)?, prompting)?;
            // An unset variable in a script must not lock a user out.
            if password.is_empty() {
                return Err(Failure::arguments("empty password; the old one stays"));
            }
            users()?.change_password(name, &password).wait()?;
            ctl.write_done(out, "Password updated")
        }
        User::GrantRole { name, role } => {
            let users = users()?;
            unless_done(users.grant(filled(name)?, [role]).wait(), || Ok(users.roles(name).wait()?.contains(role)))?;
            ctl.write_done(out, format_args!("Role {role} is granted to user {name}"))
        }
        User::RevokeRole { name, role } => {
            users()?.revoke(filled(name)?, [role]).wait()?;
            ctl.write_done(out, format_args!("Role {role} is revoked from user {name}"))
        }
    }
}

fn filled(name: &str) -> Result<&str> {
    if name.is_empty() { Err(Failure::as_from_etcd(ApiCode::USER_EMPTY)) } else { Ok(name) }
}

fn add(ctl: &Ctl, argument: &str, given: Option<&str>, prompting: &Prompting, out: &mut Out) -> Result {
    let joined = argument.split_once(':').filter(|_| given.is_none_or(str::is_empty));
    let name = filled(joined.map_or(argument, |(name, _)| name))?;
    let password = match joined.map(|(_, password)| password).or(given) {
        Some(password) => password.to_owned(),
        None => read_new_password(name, prompting)?,
    };
    let is_empty = password.is_empty();
    ctl.client()?.users().add(name, &if is_empty { unknown_password()? } else { password }).wait()?;
    if is_empty {
        tell!("Warning: the password is empty, so this user needs a certificate, or a password from 'user passwd'.");
    }
    ctl.write_done(out, format_args!("User {name} created"))
}

fn read_new_password(name: &str, prompting: &Prompting) -> Result<String> {
    if !prompting.interactive {
        let missing =
            || Failure::arguments("stdin has no password; give it a line, or use --no-password with 'user add'");
        return input::password_from_stdin().map_err(Failure::arguments)?.ok_or_else(missing);
    }
    let missing = || {
        Failure::arguments("the password is needed twice, from a terminal or stdin; --interactive=false reads it once")
    };
    let password = read_password(name)?.ok_or_else(missing)?;
    if password.is_empty() {
        return Err(Failure::arguments("empty password"));
    }
    if read_password(&format!("{name}, again"))?.ok_or_else(missing)? != password {
        return Err(Failure::arguments("given passwords are different"));
    }
    Ok(password)
}

/// Scripts give an empty password to a user who has a certificate, but etcd would let anybody log in with it. Unlike
/// `--no-password`, a random one can be changed later.
fn unknown_password() -> Result<String> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|error| {
        Failure::new(Code::IO, format_args!("cannot make a random password: {error}; use --no-password"))
    })?;
    Ok(hex::encode(bytes))
}

fn get(ctl: &Ctl, name: &str, has_detail: bool, out: &mut Out) -> Result {
    let roles = ctl.client()?.users().roles(name).wait()?;
    if ctl.style.format != Format::Simple && !has_detail {
        return write_names(ctl, out, ROLES, roles);
    }
    writeln!(out, "User: {name}")?;
    if !has_detail {
        write!(out, "Roles:")?;
        roles.iter().try_for_each(|role| write!(out, " {role}"))?;
        return Ok(writeln!(out)?);
    }
    for role in &roles {
        writeln!(out)?;
        role::write(ctl, out, role)?;
    }
    Ok(())
}
