//! What the client promises, it promises for both protocols: such a test is written once.

use proc_macro::TokenStream;

/// Makes the tests `NAME::v2` and `NAME::v3` of `fn NAME(protocol: Protocol)`, for the `Protocol` of `crate::member`.
#[proc_macro_attribute]
pub fn on_both_protocols(_: TokenStream, function: TokenStream) -> TokenStream {
    let mut words = function.clone().into_iter().map(|token| token.to_string()).skip_while(|word| word != "fn");
    let name = words.nth(1).expect("a function has a name");
    let test = |protocol: &str| {
        let (test, variant) = (protocol.to_lowercase(), format!("crate::member::Protocol::{protocol}"));
        format!("#[test] fn {test}() {{ super::{name}({variant}) }}")
    };
    let tests: TokenStream = format!("mod {name} {{ {} {} }}", test("V2"), test("V3")).parse().expect("a module");
    [function, tests].into_iter().collect()
}
