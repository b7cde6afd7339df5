//! Ties the result of a call to the inner form in which it travels, and which `capi` converts.

use super::client::Client;
use crate::common::error::Result;
use crate::types::maintenance::{KvHash, MemberStatus, ServerVersion};
use crate::types::role::RolePrefixes;
use crate::types::value::{self, Value};

/// A type that a [`Call`](super::Call) can give. Only this crate implements it.
pub trait Output: FromValue {}

impl<T: FromValue> Output for T {}

/// No other crate can name this trait.
pub trait FromValue: Sized + Send + 'static {
    /// What the call's task gives.
    type Raw: value::Output + Send + 'static;

    /// `value` was made from a `Raw`. This runs on the thread that takes the result.
    fn from_value(value: Value, client: &Client) -> Result<Self>;
}

impl FromValue for () {
    type Raw = ();

    fn from_value(_: Value, _: &Client) -> Result<()> {
        Ok(())
    }
}

/// Implements `FromValue` for types that are their own inner form.
macro_rules! unchanged {
    ($($type:ty => $convert:expr;)*) => {$(
        impl FromValue for $type {
            type Raw = $type;

            fn from_value(value: Value, _: &Client) -> Result<$type> {
                $convert(value)
            }
        }
    )*};
}

unchanged! {
    bool => Value::try_into;
    String => Value::try_into;
    Vec<String> => Value::try_into;
    ServerVersion => Value::try_into;
    RolePrefixes => Value::try_into;
    u64 => Value::into_object;
    Vec<i64> => Value::into_object;
    KvHash => Value::into_object;
    MemberStatus => Value::into_object;
}
