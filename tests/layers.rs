//! Checks the structure of `src/`: which folder imports which, what is public, and how each folder introduces itself.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use syn::visit::{self, Visit};

/// Each folder imports only the folders before it.
const FOLDERS: [&str; 11] = ["common", "ffi", "rt", "types", "net", "cluster", "v2", "v3", "compat", "client", "capi"];

/// Imports that are forbidden although the order allows them.
const FORBIDDEN: [(&str, &str); 7] = [
    ("types", "ffi"),
    ("types", "rt"),
    ("v3", "v2"),
    ("compat", "v2"),
    ("capi", "v2"),
    ("capi", "v3"),
    ("capi", "compat"),
];

const PUBLIC_MODULES: [&str; 2] = ["capi", "testing"];

const FOLDERS_WITH_UNSAFE: [&str; 2] = ["ffi", "capi"];

fn may_import(from: &str, to: &str) -> bool {
    let rank = |name| FOLDERS.iter().position(|folder| *folder == name);
    rank(to).is_some() && rank(to) <= rank(from) && !FORBIDDEN.contains(&(from, to))
}

fn src() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry").path())
}

fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let files = entries(folder).flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] });
    files.filter(|path| path.extension().is_some_and(|extension| extension == "rs")).collect()
}

/// What one file imports, defines and extends, its unit tests included.
#[derive(Default)]
struct Source {
    /// How many `super`s lead from the current module to the crate's root.
    depth: usize,
    imported_folders: BTreeSet<String>,
    defined_types: BTreeSet<String>,
    extended_types: BTreeSet<String>,
}

impl Source {
    fn of_file(path: &Path) -> Source {
        let depth = path.strip_prefix(src()).expect("a file of src").iter().count();
        // `x_tests.rs` is the module `x::tests`.
        let is_tests = path.to_string_lossy().ends_with("_tests.rs");
        Source::parse(&read(path), depth + usize::from(is_tests) - usize::from(path.ends_with("mod.rs")))
    }

    fn parse(text: &str, depth: usize) -> Source {
        let mut source = Source { depth, ..Source::default() };
        source.visit_file(&syn::parse_file(text).expect("valid Rust"));
        source
    }

    fn add_path(&mut self, path: &str) {
        let from_root = path.strip_prefix("crate::").or(path.strip_prefix(&"super::".repeat(self.depth)));
        self.imported_folders.extend(from_root.and_then(|path| path.split("::").next()).map(str::to_owned));
    }

    fn add_use(&mut self, prefix: &str, tree: &syn::UseTree) {
        match tree {
            syn::UseTree::Path(path) => self.add_use(&format!("{prefix}{}::", path.ident), &path.tree),
            syn::UseTree::Group(group) => group.items.iter().for_each(|tree| self.add_use(prefix, tree)),
            syn::UseTree::Name(name) => self.add_path(&format!("{prefix}{}", name.ident)),
            syn::UseTree::Rename(rename) => self.add_path(&format!("{prefix}{}", rename.ident)),
            syn::UseTree::Glob(_) => self.add_path(&format!("{prefix}*")),
        }
    }
}

impl Visit<'_> for Source {
    fn visit_item(&mut self, item: &syn::Item) {
        let outer_depth = self.depth;
        match item {
            syn::Item::Mod(_) => self.depth += 1,
            syn::Item::Use(item) => self.add_use("", &item.tree),
            syn::Item::Struct(syn::ItemStruct { ident, .. }) | syn::Item::Enum(syn::ItemEnum { ident, .. }) => {
                self.defined_types.insert(ident.to_string());
            }
            syn::Item::Impl(syn::ItemImpl { trait_: None, self_ty, .. }) => {
                if let syn::Type::Path(extended) = &**self_ty {
                    self.extended_types.extend(extended.path.segments.last().map(|last| last.ident.to_string()));
                }
            }
            _ => {}
        }
        visit::visit_item(self, item);
        self.depth = outer_depth;
    }

    fn visit_path(&mut self, path: &syn::Path) {
        self.add_path(&path.segments.iter().map(|segment| segment.ident.to_string()).collect::<Vec<_>>().join("::"));
        visit::visit_path(self, path);
    }

    /// The arguments of a macro are not parsed, so they are searched as text.
    fn visit_macro(&mut self, call: &syn::Macro) {
        let text = call.tokens.to_string().replace(" :: ", "::");
        text.split(|c: char| !c.is_alphanumeric() && !"_:".contains(c)).for_each(|word| self.add_path(word));
        visit::visit_macro(self, call);
    }
}

fn assert_none(violations: &[String]) {
    assert!(violations.is_empty(), "\n{}\nCONTRIBUTING.md explains the folders.", violations.join("\n"));
}

#[test]
fn every_folder_is_listed() {
    let found: BTreeSet<_> = entries(&src()).collect();
    assert_eq!(found, FOLDERS.iter().chain(&["lib.rs"]).map(|name| src().join(name)).collect());
}

#[test]
fn a_folder_imports_only_the_folders_before_it() {
    let mut violations = Vec::new();
    for folder in FOLDERS {
        for file in rust_files(&src().join(folder)) {
            let imports = Source::of_file(&file).imported_folders;
            let forbidden = imports.iter().filter(|imported| !may_import(folder, imported));
            violations.extend(forbidden.map(|imported| format!("{} must not import {imported}", file.display())));
        }
    }
    assert_none(&violations);
}

/// A method that another folder adds can be called without importing that folder.
#[test]
fn a_type_has_its_methods_in_its_own_folder() {
    let mut violations = Vec::new();
    for folder in FOLDERS {
        let sources: Vec<_> = rust_files(&src().join(folder)).iter().map(|file| Source::of_file(file)).collect();
        let defined: BTreeSet<_> = sources.iter().flat_map(|source| &source.defined_types).collect();
        let foreign = sources.iter().flat_map(|source| &source.extended_types).filter(|name| !defined.contains(name));
        violations.extend(foreign.map(|name| format!("{folder} has `impl {name}` but does not define that type")));
    }
    assert_none(&violations);
}

#[test]
fn only_the_listed_modules_are_public() {
    let root = read(&src().join("lib.rs"));
    let public =
        root.lines().filter(|line| line.starts_with("pub ")).map(|line| line.trim_end_matches([';', ' ', '{']));
    assert_eq!(public.collect::<Vec<_>>(), PUBLIC_MODULES.map(|name| format!("pub mod {name}")));
}

#[test]
fn only_the_listed_folders_allow_unsafe() {
    let allows_unsafe = |folder: &&str| !read(&src().join(folder).join("mod.rs")).contains("#![forbid(unsafe_code)]");
    assert_eq!(FOLDERS.into_iter().filter(allows_unsafe).collect::<Vec<_>>(), FOLDERS_WITH_UNSAFE);
}

#[test]
fn every_folder_names_its_main_types_and_where_to_start() {
    let mut violations = Vec::new();
    for file in rust_files(&src()).iter().filter(|file| file.ends_with("mod.rs")) {
        let opening: String = read(file).lines().map_while(|line| line.strip_prefix("//!")).collect();
        let missing = ["Main types:", "Start reading at"].into_iter().filter(|words| !opening.contains(words));
        violations.extend(missing.map(|words| format!("the opening of {} lacks \"{words}\"", file.display())));
        let named_files = opening.split('`').filter(|quoted| quoted.ends_with(".rs"));
        let stale = named_files.filter(|name| !file.ancestors().any(|folder| folder.join(name).exists()));
        violations.extend(stale.map(|name| format!("{} names {name}, which does not exist", file.display())));
    }
    assert_none(&violations);
}

#[test]
fn an_import_is_found_however_it_is_written() {
    for text in [
        "use crate::v2::call;",
        "use crate::{v2::{self, call}};",
        "use crate::v2 as old;",
        "use super::super::v2::*;",
        "mod tests { use super::super::super::v2; use super::super::login; }",
        "fn f(_: Vec<crate::v2::Type>) {}",
        "fn f() { pin!(crate::v2::call::run()); }",
    ] {
        assert_eq!(Source::parse(text, 2).imported_folders, ["v2".to_owned()].into(), "{text}");
    }
    assert!(may_import("v3", "net") && !may_import("net", "v3") && !may_import("v3", "v2"));
    assert!(!may_import("net", "testing"));
}
