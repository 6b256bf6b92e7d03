//! Joins the files of one script, as their directives say.
//!
//! Lua allows 200 local names in a scope, and each call of a script pays for every function that it defines. So a
//! module has a scope of its own, and a lazy module runs only in calls that use one of its functions.
//!
//! A module takes the exports of others from a list. To capture them would be slower: Lua searches all open upvalues
//! for each name that a function captures.

use std::collections::{BTreeMap, BTreeSet};

use crate::names::Names;
use crate::source::{self, Files, Line, TOKEN, pattern};
use crate::state::CallState;

/// The beginning of every script.
pub(crate) const PRELUDE: &str = "prelude.lua";

/// No script is nested so deeply, unless its files include each other.
const MAX_INCLUDE_DEPTH: usize = 32;

/// The definition of a function that other files may call: its name, or the tag of its command.
const DEFINITION: &str = r"function machine\.(\w+)|machine\.(\w+) = |commands\[(\d+)\] = ";

struct Linker<'a> {
    sources: &'a Files,
    names: &'a Names,
    /// In the order of the list `exports`.
    exports: Vec<String>,
    /// For each function of the lazy modules, the position of its module.
    lazy_functions: BTreeMap<String, usize>,
    lazy_modules: usize,
    state: CallState,
}

/// All lines of a script.
pub(crate) fn script<'a>(
    path: &'a str,
    sources: &'a Files,
    names: &'a Names,
) -> Result<Vec<Line<'a>>, String> {
    let (exports, lazy_functions, state) = Default::default();
    let mut linker = Linker { sources, names, exports, lazy_functions, lazy_modules: 0, state };
    let start = Line { path, number: 1, code: String::new() };
    let body = linker.include(path, &start, 0)?;
    // A library includes the prelude where its calls begin.
    let mut lines = if linker.state.is_library { Vec::new() } else { linker.include(PRELUDE, &start, 0)? };
    lines.extend(body);
    for line in &mut lines {
        linker.finish(line)?;
    }
    check_functions(&lines, names)?;
    Ok(lines)
}

impl<'a> Linker<'a> {
    fn include(&mut self, path: &str, from: &Line<'a>, depth: usize) -> Result<Vec<Line<'a>>, String> {
        let Some((path, text)) = self.sources.get_key_value(path) else {
            return Err(from.error(&format!("there is no file {path}: a path begins in the folder lua")));
        };
        if depth > MAX_INCLUDE_DEPTH {
            return Err(from.error(&format!("{path} includes itself")));
        }
        let mut lines = Vec::new();
        for line in source::lines(path, text) {
            match line.directive() {
                Some(("include", file)) => lines.extend(self.include(file, &line, depth + 1)?),
                Some(("module", file)) => lines.extend(self.module(file, &line, depth, ("do", "end"))?),
                Some(("lazy", file)) => lines.extend(self.lazy_module(file, &line, depth)?),
                Some(("export", names)) => lines.push(line.with_code(self.export(names, &line)?)),
                Some(("library", "")) => {
                    self.state.is_library = true;
                    lines.push(line);
                }
                Some(("state", declaration)) => {
                    let declaration = self.names.substitute(&line.with_code(declaration.to_owned()))?;
                    lines.push(line.with_code(self.state.declare(&declaration)?));
                }
                Some(("reset", "")) => lines.push(line.with_code(self.state.reset())),
                Some(_) => lines.push(line),
                None => {
                    self.state.check(&line)?;
                    lines.push(self.names.substitute(&line)?);
                }
            }
        }
        Ok(lines)
    }

    /// A file in a scope of its own, with the earlier exports that it names.
    fn module(
        &mut self,
        path: &str,
        from: &Line<'a>,
        depth: usize,
        (opening, closing): (&str, &str),
    ) -> Result<Vec<Line<'a>>, String> {
        let earlier_exports = self.exports.clone();
        let body = self.include(path, from, depth + 1)?;
        let tokens = body.iter().flat_map(|line| TOKEN.find_iter(&line.code));
        let words: BTreeSet<_> = tokens.map(|token| token.as_str()).collect();
        let mut head = opening.to_owned();
        for (name, position) in earlier_exports.iter().zip(1..) {
            if words.contains(name.as_str()) {
                head += &format!(" local {name} = exports[{position}]");
            }
        }
        // An import is unused if the module has a local of the same name.
        head += " -- luacheck: ignore 211";
        Ok([vec![from.with_code(head)], body, vec![from.with_code(closing.to_owned())]].concat())
    }

    /// An item of a list: the function that runs a module.
    fn lazy_module(&mut self, path: &str, from: &Line<'a>, depth: usize) -> Result<Vec<Line<'a>>, String> {
        let earlier_exports = self.exports.len();
        let lines = self.module(path, from, depth, ("function()", "end,"))?;
        if self.exports.len() > earlier_exports {
            return Err(from.error("a lazy module cannot export names: define them in `machine`"));
        }
        self.lazy_modules += 1;
        self.lazy_functions.extend(definitions(&lines)?.into_iter().map(|name| (name, self.lazy_modules)));
        Ok(lines)
    }

    fn export(&mut self, names: &str, line: &Line<'_>) -> Result<String, String> {
        let mut statements = Vec::new();
        // A copy of a library's state would be that of its first call.
        for name in names.split_whitespace().filter(|name| !self.state.is_shared(name)) {
            if self.exports.iter().any(|known| known == name) {
                return Err(line.error(&format!("{name} is exported twice")));
            }
            self.exports.push(name.to_owned());
            statements.push(format!("exports[{}] = {name}", self.exports.len()));
        }
        Ok(statements.join(" "))
    }

    /// Replaces the directives that depend on all modules.
    fn finish(&self, line: &mut Line<'_>) -> Result<(), String> {
        match line.directive() {
            None => Ok(()),
            Some(("tables", "")) => {
                // With its whole length from the start, the list never has to grow.
                let slots = vec!["nil"; self.exports.len()].join(",");
                let index = self.lazy_functions.iter().map(|(name, module)| format!(" {name}=\\{module}"));
                line.code =
                    format!("local exports, LAZY_INDEX = {{{slots}}}, '{}'", index.collect::<String>());
                Ok(())
            }
            Some(("library", "")) => {
                line.code = format!("local {}", self.state.names());
                Ok(())
            }
            Some(("clear", "")) => {
                line.code = format!("{} = nil -- luacheck: ignore 532", self.state.names());
                Ok(())
            }
            Some(_) => Err(line.error(
                "the directives are include, module, lazy, export, tables, state, library, reset and clear",
            )),
        }
    }
}

fn definitions(lines: &[Line<'_>]) -> Result<BTreeSet<String>, String> {
    let definition = pattern(DEFINITION);
    let mut defined = BTreeSet::new();
    for line in lines.iter().filter(|line| line.code.contains("machine.") || line.code.contains("commands["))
    {
        for (_, [name]) in definition.captures_iter(&line.code).map(|found| found.extract()) {
            if !defined.insert(name.to_owned()) {
                return Err(line.error("this function is defined twice"));
            }
        }
    }
    Ok(defined)
}

/// A linter cannot see that a function is missing from a table.
fn check_functions(lines: &[Line<'_>], names: &Names) -> Result<(), String> {
    let defined = definitions(lines)?;
    let call = pattern(r"machine\.(\w+)");
    for line in lines.iter().filter(|line| line.code.contains("machine.")) {
        if let Some(missing) = call.captures_iter(&line.code).find(|found| !defined.contains(&found[1])) {
            return Err(line.error(&format!("{} is not defined in a module of this script", &missing[0])));
        }
    }
    // Only the scripts of pools have commands.
    let Some(line) = lines.iter().rfind(|line| line.code.contains("commands[")) else { return Ok(()) };
    match names.commands().find(|(_, tag)| !defined.contains(&tag.to_string())) {
        Some((name, _)) => {
            Err(line.error(&format!("commands[<{name}>] is not defined in a module of this script")))
        }
        None => Ok(()),
    }
}
