//! The files of the Python and Node packages import each other in one direction. Imports of types and imports within functions count.

use std::collections::BTreeSet;

use crate::cycles::{Uses, circle};
use crate::expect_none;
use crate::tree::{self, Source};

const PYTHON: &str = "bindings-python/python/";
const NODE: &str = "bindings-node/ts/";

#[test]
fn no_files_of_a_package_import_each_other_in_a_cycle() {
    for folder in [PYTHON, NODE] {
        let files: Vec<&Source> = tree::files().iter().filter(|it| it.path.starts_with(folder)).collect();
        let uses = imports(&files);
        assert!(uses.len() > 20, "the imports of {folder} are not found");
        expect_none(
            "files import each other in one direction; what two need is a file of its own:",
            &cycles(&uses),
        );
    }
}

fn cycles(uses: &Uses) -> Vec<String> {
    uses.keys().filter_map(|start| circle(uses, start)).collect()
}

/// The imports among these files. Stubs are left out: a native class gets methods from modules that import it.
fn imports(files: &[&Source]) -> Uses {
    let known: BTreeSet<&str> = files.iter().map(|source| module(&source.path)).collect();
    let mut uses = Uses::new();
    for source in files {
        let imported = match source.extension() {
            "py" => of_python(source, &known),
            "ts" => of_node(source),
            _ => continue,
        };
        for other in imported.into_iter().filter(|other| known.contains(other.as_str())) {
            uses.entry(module(&source.path).to_owned()).or_default().insert(other, source.path.clone());
        }
    }
    uses
}

/// A path as imports name it.
fn module(path: &str) -> &str {
    path.rsplit_once('.').map_or(path, |(stem, _)| stem).trim_end_matches("/__init__")
}

/// The folder that is `levels` above a file.
fn above(path: &str, levels: usize) -> &str {
    path.rsplitn(levels + 1, '/').last().unwrap_or_default()
}

fn of_node(source: &Source) -> Vec<String> {
    let relative = source.text.split('"').filter(|text| text.starts_with('.') && text.ends_with(".js"));
    let resolved = |path: &str| {
        let folder = above(&source.path, 1 + path.matches("../").count());
        format!("{folder}/{}", module(path).trim_start_matches(['.', '/']))
    };
    relative.map(resolved).collect()
}

fn of_python(source: &Source, known: &BTreeSet<&str>) -> Vec<String> {
    let mut found = Vec::new();
    // Docstrings have examples, which import the package.
    for line in source.text.split("\"\"\"").step_by(2).flat_map(str::lines) {
        let line = line.trim_start();
        let from = line.strip_prefix("from ").and_then(|rest| rest.split_once(" import "));
        let Some((path, names)) =
            from.or_else(|| Some((line.strip_prefix("import ")?.split(' ').next()?, "")))
        else {
            continue;
        };
        let rest = path.trim_start_matches('.');
        let folder =
            if rest == path { above(PYTHON, 1) } else { above(&source.path, path.len() - rest.len()) };
        let path = format!("{folder}/{}", rest.replace('.', "/")).trim_end_matches('/').to_owned();
        for name in names.split('#').next().unwrap_or_default().split(',') {
            let inner = format!("{path}/{}", name.split_whitespace().next().unwrap_or_default());
            found.push(if known.contains(inner.as_str()) { inner } else { path.clone() });
        }
    }
    found
}

#[test]
fn a_cycle_of_imports_is_found() {
    let count = |files: [(&str, &str); 2]| {
        let files = files.map(|(path, text)| Source { path: format!("{PYTHON}{path}"), text: text.into() });
        cycles(&imports(&files.each_ref())).len()
    };
    let node = ("a.ts", "import {\n  b,\n} from \"./inner/b.js\";");
    assert_eq!(count([node, ("inner/b.ts", "import type { A } from \"../a.js\";")]), 2);
    assert_eq!(count([node, ("inner/b.ts", "import type { A } from \"./a.js\";")]), 0);
    let package = ("p/__init__.py", "from .inner.b import B");
    assert_eq!(count([package, ("p/inner/b.py", "def f():\n    from .. import A")]), 2);
    assert_eq!(count([package, ("p/inner/b.py", "import p as q")]), 2);
    assert_eq!(count([package, ("p/inner/b.py", "\"\"\"\nimport p\n\"\"\"")]), 0);
    assert_eq!(count([("p/a.py", "from . import b"), ("p/b.py", "from .a import A")]), 2);
}
