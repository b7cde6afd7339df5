//! Checks the structure of `src/`: which folder imports which, what is public, and how each folder introduces itself.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use syn::visit::{self, Visit};

/// Each folder imports only the folders before it.
const FOLDERS: [&str; 14] = [
    "common", "ffi", "rt", "types", "net", "cluster", "v2", "v3", "compat", "client", "recipes", "api", "migrate",
    "capi",
];

/// Imports that are forbidden although the order allows them.
const FORBIDDEN: [(&str, &str); 5] =
    [("types", "ffi"), ("types", "rt"), ("v3", "v2"), ("compat", "v2"), ("recipes", "v2")];

/// All that `capi` may import, because it only converts.
const FOR_CAPI: [&str; 3] = ["ffi", "api", "capi"];

const PUBLIC_MODULES: [&str; 3] = ["capi", "migrate", "testing"];

const FOLDERS_WITH_UNSAFE: [&str; 2] = ["ffi", "capi"];

fn may_import(from: &str, to: &str) -> bool {
    if from == "capi" {
        return FOR_CAPI.contains(&to);
    }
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
    /// The path of the current module, without `crate`.
    module: Vec<String>,
    /// Paths within the crate, without `crate`.
    imports: BTreeSet<Vec<String>>,
    /// The modules that the file declares. A path may begin with one of them.
    children: BTreeSet<String>,
    defined_types: BTreeSet<String>,
    extended_types: BTreeSet<String>,
}

impl Source {
    fn of_file(path: &Path) -> Source {
        let name = path.strip_prefix(src()).expect("a file of src").to_string_lossy();
        // `x_tests.rs` is the module `x::tests`.
        let name = name.replace("_tests.rs", "/tests.rs");
        Source::parse(&read(path), name.trim_end_matches(".rs").trim_end_matches("/mod"))
    }

    fn parse(text: &str, module: &str) -> Source {
        let mut source = Source { module: module.split('/').map(str::to_owned).collect(), ..Source::default() };
        source.visit_file(&syn::parse_file(text).expect("valid Rust"));
        source
    }

    fn imported_folders(&self) -> BTreeSet<&str> {
        self.imports.iter().filter_map(|path| Some(path.first()?.as_str())).collect()
    }

    /// For each import, the file of its longest prefix that is a module.
    fn imported_files(&self) -> BTreeSet<PathBuf> {
        let file_of = |path: &Vec<String>| {
            let modules = (1..=path.len()).rev().map(|len| src().join(path[..len].join("/")));
            modules.flat_map(|module| [module.with_extension("rs"), module.join("mod.rs")]).find(|file| file.exists())
        };
        self.imports.iter().filter_map(file_of).collect()
    }

    fn add_path(&mut self, path: &str) {
        let mut absolute = self.module.clone();
        match path.split_once("::") {
            Some(("crate", _)) => absolute.clear(),
            Some((first, _)) if ["self", "super"].contains(&first) || self.children.contains(first) => {}
            _ => return,
        }
        for segment in path.split("::") {
            match segment {
                "crate" | "self" => {}
                "super" => drop(absolute.pop()),
                name => absolute.push(name.to_owned()),
            }
        }
        self.imports.insert(absolute);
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
        let outer_depth = self.module.len();
        match item {
            syn::Item::Mod(item) => {
                self.children.insert(item.ident.to_string());
                self.module.push(item.ident.to_string());
            }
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
        self.module.truncate(outer_depth);
    }

    fn visit_path(&mut self, path: &syn::Path) {
        self.add_path(&path.segments.iter().map(|segment| segment.ident.to_string()).collect::<Vec<_>>().join("::"));
        visit::visit_path(self, path);
    }

    /// The arguments of a macro are not parsed, so they are searched as text.
    fn visit_macro(&mut self, call: &syn::Macro) {
        let text = call.tokens.to_string().replace(" :: ", "::");
        text.split(|c: char| !c.is_alphanumeric() && !"_:".contains(c)).for_each(|word| self.add_path(word));
        self.defined_types
            .extend(text.split(" enum ").skip(1).filter_map(|rest| rest.split(' ').next()).map(str::to_owned));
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
            let source = Source::of_file(&file);
            let forbidden = source.imported_folders().into_iter().filter(|imported| !may_import(folder, imported));
            violations.extend(forbidden.map(|imported| format!("{} must not import {imported}", file.display())));
        }
    }
    assert_none(&violations);
}

type Imports = BTreeMap<PathBuf, BTreeSet<PathBuf>>;

fn reachable_from<'a>(imports: &'a Imports, start: &'a Path) -> BTreeSet<&'a Path> {
    let (mut reached, mut pending) = (BTreeSet::new(), vec![start]);
    while let Some(file) = pending.pop() {
        let imported = imports.get(file).into_iter().flatten().map(PathBuf::as_path);
        pending.extend(imported.filter(|next| reached.insert(*next)));
    }
    reached
}

/// The imports that leave a folder, and from which others lead back to the importing file.
fn circles_across_folders(imports: &Imports) -> Vec<String> {
    let all = imports.iter().flat_map(|(from, imported)| imported.iter().map(move |to| (from, to)));
    let mut reachable = BTreeMap::new();
    all.filter(|(from, to)| from.parent() != to.parent())
        .filter(|(from, to)| {
            reachable.entry(*to).or_insert_with(|| reachable_from(imports, to)).contains(from.as_path())
        })
        .map(|(from, to)| format!("{} imports {}, which leads back to it", from.display(), to.display()))
        .collect()
}

#[test]
fn no_import_circle_crosses_a_folder_or_sub_folder() {
    let files = FOLDERS.iter().flat_map(|folder| rust_files(&src().join(folder)));
    let imports = files.map(|file| (file.clone(), Source::of_file(&file).imported_files())).collect();
    assert_none(&circles_across_folders(&imports));
}

#[test]
fn a_circle_is_found_only_if_it_leaves_a_folder() {
    let circle = |files: [&str; 3]| -> Imports {
        (0..3).map(|at| (files[at].into(), [files[(at + 1) % 3].into()].into())).collect()
    };
    assert_eq!(circles_across_folders(&circle(["a/x.rs", "a/y.rs", "a/b/z.rs"])).len(), 2);
    assert_eq!(circles_across_folders(&circle(["a/x.rs", "a/y.rs", "a/z.rs"])).len(), 0);
    let source = Source::parse("mod keeper; use super::api::Api; fn f() { keeper::run() }", "v3/watch");
    assert_eq!(source.imported_files(), ["v3/api.rs", "v3/watch/keeper.rs"].map(|file| src().join(file)).into());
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
        root.lines().filter(|line| line.starts_with("pub mod ")).map(|line| line.trim_end_matches([';', ' ', '{']));
    assert_eq!(public.collect::<Vec<_>>(), PUBLIC_MODULES.map(|name| format!("pub mod {name}")));
}

#[test]
fn only_the_listed_folders_allow_unsafe() {
    let allows_unsafe = |folder: &&str| !read(&src().join(folder).join("mod.rs")).contains("#![forbid(unsafe_code)]");
    assert_eq!(FOLDERS.into_iter().filter(allows_unsafe).collect::<Vec<_>>(), FOLDERS_WITH_UNSAFE);
}

#[test]
fn the_opening_of_a_folder_names_only_files_that_exist() {
    let mut violations = Vec::new();
    for file in rust_files(&src()).iter().filter(|file| file.ends_with("mod.rs")) {
        let opening: String = read(file).lines().map_while(|line| line.strip_prefix("//!")).collect();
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
        assert!(Source::parse(text, "v3/api").imported_folders().contains("v2"), "{text}");
    }
    assert!(may_import("v3", "net") && !may_import("net", "v3") && !may_import("v3", "v2"));
    assert!(!may_import("net", "testing"));
    assert!(may_import("capi", "api") && !may_import("capi", "client"));
}
