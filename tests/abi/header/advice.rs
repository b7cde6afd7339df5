//! Each C name in a message exists, and has a word in every language.

use std::fs;
use std::path::{Path, PathBuf};

use etcd_client::testing::Language;
use etcd_test_support::stage::include_dir;

/// Texts that are no advice, and advice for mistakes that only a C program can make.
const UNTRANSLATED: [(&str, &str); 15] = [
    ("api/version.rs", "ETCD_BUILD_"),
    ("capi/border/future.rs", "etcd_future_take"),
    ("capi/client/monitoring.rs", "etcd_client"),
    ("capi/kv/arguments.rs", "ETCD_"),
    ("capi/status.rs", "ETCD_ERR_UNKNOWN"),
    ("client/environment.rs", "ETCD_ENDPOINTS"),
    ("client/settings/overrides.rs", "ETCD_CLIENT_SETTINGS"),
    ("client/settings/table.rs", "ETCD_ENDPOINTS"),
    ("common/language.rs", ""),
    ("common/status.rs", "ETCD_"),
    ("ffi/strings.rs", "ETCD_PREFIX"),
    ("lib.rs", "ETCD_GENERATED_HEADER"),
    ("lib.rs", "ETCD_TEST_EXAMPLE_ENDPOINTS"),
    ("tests.rs", ""),
    ("fuzz.rs", ""),
];

const SETTINGS_WITH_FLAGS: [&str; 6] = ["ca_file", "ca_pem", "cert_file", "cert_pem", "key_file", "key_password"];

fn sources(path: PathBuf) -> Vec<PathBuf> {
    match fs::read_dir(&path) {
        Ok(entries) => entries.flat_map(|entry| sources(entry.unwrap().path())).collect(),
        Err(_) => path.extension().filter(|extension| *extension == "rs").map(|_| path.clone()).into_iter().collect(),
    }
}

/// The words of all string literals, with their marks. Comments and unit tests are left out.
fn words_in_literals(source: &str) -> Vec<String> {
    let product = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let code: Vec<_> = product.lines().filter(|line| !line.trim_start().starts_with("//")).collect();
    let code = code.join("\n").replace("\\\\", "").replace("\\\"", "").replace("'\"'", "");
    let is_separator = |letter: char| !letter.is_alphanumeric() && !"_«»".contains(letter);
    code.split('"').skip(1).step_by(2).flat_map(|literal| literal.split(is_separator)).map(str::to_owned).collect()
}

fn all_words() -> Vec<(PathBuf, String)> {
    let files = sources(Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
    let words_of = |file: PathBuf| {
        words_in_literals(&fs::read_to_string(&file).unwrap()).into_iter().map(move |word| (file.clone(), word))
    };
    files.into_iter().flat_map(words_of).collect()
}

fn is_c_name(word: &str) -> bool {
    ["etcd_", "ETCD_", "_set_"].iter().any(|start| word.starts_with(start))
}

#[test]
fn every_c_name_in_a_message_is_marked() {
    let is_excused = |file: &Path, word: &str| {
        UNTRANSLATED.iter().any(|(end, start)| file.to_string_lossy().ends_with(end) && word.starts_with(start))
    };
    let mut words = all_words();
    words.retain(|(file, word)| is_c_name(word) && !is_excused(file, word));
    assert_eq!(words, [], "write them as «name», with a row in src/common/language.rs");
}

#[test]
fn every_marked_name_is_in_the_header_and_has_a_word_in_each_language() {
    let header = fs::read_to_string(include_dir().join("etcd_client.h")).unwrap();
    let mut words = all_words();
    words.retain(|(_, word)| word.starts_with('«') && word.len() > '«'.len_utf8());
    // The phrases for settings, such as «the setting ca_file», are no C names.
    words.retain(|(file, word)| !(file.ends_with("language.rs") && word == "«the"));
    assert!(words.len() > 100, "only {} marked names were found", words.len());
    for (file, word) in words {
        let name = Language::C.translate(&word);
        if SETTINGS_WITH_FLAGS.contains(&&*name) {
            assert!(Language::Etcdc.translate(&word).contains("--"), "{word}");
            continue;
        }
        assert!(is_c_name(&name), "{word} in {} has no row in src/common/language.rs", file.display());
        assert!([format!("{name}("), format!("#define {name} ")].iter().any(|text| header.contains(text)), "{name}");
        for language in &Language::ALL[1..] {
            let native = language.translate(&word);
            assert!(!native.split([' ', ':', '.']).any(is_c_name), "{language:?} says {native}");
        }
    }
}
