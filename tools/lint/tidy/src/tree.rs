//! The text files of the tree, read once.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// Folders that are built or installed, at whatever depth.
const SKIPPED_FOLDERS: &[&str] = &["target", "node_modules", "__pycache__", "dist"];
/// Dot folders are for tools, except these.
const DOT_FOLDERS: &[&str] = &[".ci", ".github"];

/// One file: its path from the root of the tree, with `/`, and its text.
pub(crate) struct Source {
    pub(crate) path: String,
    pub(crate) text: String,
}

impl Source {
    /// The file's name without folders.
    pub(crate) fn name(&self) -> &str {
        self.path.rsplit('/').next().unwrap_or(&self.path)
    }

    /// What follows the last dot of the name.
    pub(crate) fn extension(&self) -> &str {
        self.name().rsplit_once('.').map_or("", |(_, extension)| extension)
    }

    /// Whether the whole file is test code, by where it is and what it is called.
    pub(crate) fn is_test(&self) -> bool {
        let stem = self.name().split('.').next().unwrap_or_default();
        self.path.split('/').any(|folder| folder == "tests" || folder == "tidy")
            || stem == "tests"
            || stem == "conftest"
            || stem.ends_with("_test")
            || stem.ends_with("_tests")
            || stem.starts_with("test_")
            || self.name().contains(".test.")
    }

    /// Whether it keeps names of earlier releases. Those may lead anywhere, and their number cannot shrink.
    pub(crate) fn is_deprecated(&self) -> bool {
        self.name().starts_with("deprecated.")
    }

    /// `path:line`, which terminals and editors make a link of.
    pub(crate) fn at(&self, line: usize) -> String {
        format!("{}:{line}", self.path)
    }
}

/// The root of the workspace.
pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .ancestors()
        .nth(3)
        .expect("this crate is tools/lint/tidy")
        .to_owned()
}

/// Every text file of the tree, sorted by path.
pub(crate) fn files() -> &'static [Source] {
    static FILES: LazyLock<Vec<Source>> = LazyLock::new(|| {
        let mut found = Vec::new();
        walk(&root(), "", &mut found);
        found.sort_by(|a, b| a.path.cmp(&b.path));
        found
    });
    &FILES
}

/// The Rust files of the tree.
pub(crate) fn rust() -> impl Iterator<Item = &'static Source> {
    files().iter().filter(|source| source.extension() == "rs")
}

fn walk(folder: &Path, prefix: &str, found: &mut Vec<Source>) {
    for entry in fs::read_dir(folder).expect("a folder of the tree can be listed") {
        let entry = entry.expect("an entry of the tree can be read");
        let name = entry.file_name().to_string_lossy().into_owned();
        let path = format!("{prefix}{name}");
        let kind = entry.file_type().expect("an entry of the tree has a type");
        if kind.is_dir() {
            if is_ours(&name) {
                walk(&entry.path(), &format!("{path}/"), found);
            }
        } else if kind.is_file() && name != ".git" {
            // What is not UTF-8 is not text: a library, a picture. What is gone was an editor's.
            if let Ok(text) = fs::read_to_string(entry.path()) {
                found.push(Source { path, text });
            }
        }
    }
}

fn is_ours(folder: &str) -> bool {
    !SKIPPED_FOLDERS.contains(&folder) && (!folder.starts_with('.') || DOT_FOLDERS.contains(&folder))
}
