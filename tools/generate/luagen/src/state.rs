//! The variables that belong to one call.
//!
//! A script runs from its first line in each call, so they are plain locals there. A library of Redis Functions defines its functions
//! once. It declares all such variables at its top, and assigns them again in each call.

use std::sync::LazyLock;

use regex_lite::Regex;

use crate::source::{Line, pattern};

/// The prelude is inside of a function in a library, and the table of lazy modules belongs to no call.
const FILES_WITHOUT_CHECK: [&str; 3] = [crate::link::PRELUDE, "pool/forms/library.lua", "pool/modules.lua"];

/// A variable at the top level of a file that is no function and no constant.
static VARIABLE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"^local [a-z][\w, ]*(?:$|= (?:\{|\d|nil|true|false|'))"));

#[derive(Default)]
pub(crate) struct CallState {
    pub(crate) is_library: bool,
    names: Vec<String>,
    /// The assignments since the last reset.
    assignments: Vec<String>,
}

impl CallState {
    /// The code in the place of a declaration such as `a, b = {}, 0`.
    pub(crate) fn declare(&mut self, declaration: &Line<'_>) -> Result<String, String> {
        if !self.is_library {
            return Ok(format!("local {}", declaration.code));
        }
        let (names, values) = declaration.code.split_once(" = ").unzip();
        let names = names.unwrap_or(&declaration.code);
        for name in names.split(", ") {
            if self.is_shared(name) {
                return Err(declaration.error(&format!("the state {name} is declared twice")));
            }
            self.names.push(name.to_owned());
        }
        let nils = vec!["nil"; names.split(", ").count()].join(", ");
        self.assignments.push(format!("{names} = {}", values.unwrap_or(&nils)));
        Ok(String::new())
    }

    /// Refuses a variable that would keep its value from one call of a library to the next.
    pub(crate) fn check(&self, line: &Line<'_>) -> Result<(), String> {
        if self.is_library && !FILES_WITHOUT_CHECK.contains(&line.path) && VARIABLE.is_match(&line.code) {
            return Err(
                line.error("declare this variable with --#state, or name it in capitals if it is constant")
            );
        }
        Ok(())
    }

    /// Whether all modules share this variable.
    pub(crate) fn is_shared(&self, name: &str) -> bool {
        self.names.iter().any(|known| known == name)
    }

    /// The code that assigns the variables that were declared since the last reset.
    pub(crate) fn reset(&mut self) -> String {
        std::mem::take(&mut self.assignments).join(" ")
    }

    pub(crate) fn names(&self) -> String {
        self.names.join(", ")
    }
}
