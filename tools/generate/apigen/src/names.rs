//! What each operation is called in the languages, and the page that lists them all.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use crate::docs::camel;
use crate::surface::{Object, Operation, Surface};

/// Names that do not follow from the description.
pub(crate) const OTHERS: &str = "docs/names.toml";

/// The languages, as the page has them.
const LANGUAGES: [(&str, &str); 5] =
    [("rust", "Rust"), ("python", "Python"), ("node", "Node"), ("go", "Go"), ("kotlin", "Kotlin")];

const HEAD: &str = "# Operations\n\n<!-- Generated from bindings-core/src/api by make generate; do not edit. -->\n\n\
    Every operation, and its name in each language. Its errors, consistency and cost are in the documentation of each method.\n";

/// The names of all operations.
pub(crate) struct Names<'a> {
    surface: &'a Surface,
    /// By language and operation.
    others: BTreeMap<String, BTreeMap<String, String>>,
}

impl<'a> Names<'a> {
    /// Reads those that do not follow from the description.
    pub(crate) fn read(surface: &'a Surface, root: &Path) -> Result<Self, String> {
        let wrong = |error: &dyn std::fmt::Display| format!("{OTHERS}: {error}");
        let text = std::fs::read_to_string(root.join(OTHERS)).map_err(|error| wrong(&error))?;
        let tables: toml::Table = text.parse().map_err(|error: toml::de::Error| wrong(&error))?;
        let mut others = BTreeMap::new();
        for (language, _) in LANGUAGES {
            let names: BTreeMap<String, String> = match tables.get(language) {
                Some(names) => names.clone().try_into().map_err(|error| wrong(&error))?,
                None => BTreeMap::new(),
            };
            let known = |id: &String| surface.operations().any(|(_, operation)| operation.id == *id);
            if let Some(unknown) = names.keys().find(|id| !known(id)) {
                return Err(wrong(&format!(
                    "[{language}] has a name for {unknown}, and there is no such operation"
                )));
            }
            others.insert(language.to_owned(), names);
        }
        Ok(Self { surface, others })
    }

    /// All public operations, each with its object and its names in the order of the languages.
    fn all(&self) -> impl Iterator<Item = (Option<&Object>, &Operation, [String; 5])> {
        let public = self.surface.operations().filter(|(_, operation)| operation.public);
        public
            .map(|(object, it)| (object, it, LANGUAGES.map(|(language, _)| self.name(language, object, it))))
    }

    fn name(&self, language: &str, object: Option<&Object>, operation: &Operation) -> String {
        if let Some(name) = self.others.get(language).and_then(|names| names.get(&operation.id)) {
            return name.clone();
        }
        let function = operation.id.rsplit('.').next().unwrap_or_default();
        let renamed = |class| self.surface.marks(class).get(&format!("{language}_name")).unwrap_or(class);
        let (class, dot, method) = match (language, object.map(|object| renamed(self.class(object)))) {
            ("rust", class) => {
                let options = if operation.calls_with { "_with" } else { "" };
                (class, "::", format!("{function}{options}"))
            }
            ("kotlin", class) => {
                let class = class
                    .map_or_else(|| "Ponos".to_owned(), |class| crate::kotlin::class(self.surface, class));
                return format!("{class}.{}", camel(&operation.function));
            }
            ("node", class) => (class, ".", camel(function)),
            ("go", class) => (class, ".", camel(&format!("_{function}"))),
            (_, class) => (class, ".", function.to_owned()),
        };
        class.map_or_else(|| method.clone(), |class| format!("{class}{dot}{method}"))
    }

    /// The class of an object. What maps and snapshots both have is called after maps.
    fn class<'b>(&'b self, object: &'b Object) -> &'b str {
        let first = self.surface.objects.iter().find(|other| other.word == object.word);
        &first.unwrap_or(object).name
    }

    /// The page of all operations.
    pub(crate) fn page(&self) -> String {
        let (mut out, mut of) = (HEAD.to_owned(), None);
        for (object, operation, names) in self.all() {
            let title = object.map_or("Functions", |object| self.class(object));
            if of != Some(title) {
                of = Some(title);
                let _ = writeln!(
                    out,
                    "\n## {title}\n\n| what it does | Rust | Python | Node | Go | Kotlin |\n|---|---|---|---|---|---|"
                );
            }
            // The page names the method of one event.
            let docs = operation.docs_for_one();
            let about = docs.split("\n\n").next().unwrap_or_default();
            let does = about.split_once(". ").map_or(about, |(first, _)| first);
            let does = does.lines().collect::<Vec<_>>().join(" ").trim_end_matches('.').replace('|', "\\|");
            let _ = writeln!(out, "| {does} | `{}` |", names.join("` | `"));
        }
        out
    }

    /// The names as lines of JSON, by operation.
    pub(crate) fn json(&self) -> String {
        let lines = self.all().map(|(_, operation, names)| {
            let names = LANGUAGES
                .iter()
                .zip(names)
                .map(|((language, _), name)| format!("\"{language}\": \"{name}\""));
            format!("    \"{}\": {{{}}}", operation.id, names.collect::<Vec<_>>().join(", "))
        });
        lines.collect::<Vec<_>>().join(",\n")
    }
}
