//! Templates: the code of other languages is in `templates/<language>/<file>.jinja`, in Jinja's syntax.
//!
//! A line with only a `{% tag %}` leaves nothing behind. Templates are read at run time, so a change needs no build.

use std::sync::LazyLock;

use minijinja::syntax::SyntaxConfig;
use minijinja::value::Kwargs;
use minijinja::{AutoEscape, Environment, Error, UndefinedBehavior, Value, path_loader};

/// Renders a template (`"python/feed.py"`) or one of its macros (`"go/calls.go#feed"`), with values given as `name` or `name = value`.
macro_rules! render {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($template:expr $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::template::rendered(
            $template,
            vec![$((stringify!($name), minijinja::Value::from(render!(@value $name $($value)?).to_owned()))),*],
        )
    };
}
pub(crate) use render;

static TEMPLATES: LazyLock<Environment<'static>> = LazyLock::new(|| {
    let mut syntax = SyntaxConfig::builder();
    syntax.trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true);
    let mut templates = Environment::new();
    templates.set_syntax(syntax.build().expect("the delimiters are the default ones"));
    templates.set_undefined_behavior(UndefinedBehavior::Strict);
    templates.set_auto_escape_callback(|_| AutoEscape::None);
    templates.set_loader(path_loader(concat!(env!("CARGO_MANIFEST_DIR"), "/templates")));
    templates
});

/// The function behind [`render!`]. A mistake in a template is a bug of the generator, so it panics, with the file and the line.
pub(crate) fn rendered(name: &str, values: Vec<(&'static str, Value)>) -> String {
    attempt(name, values).unwrap_or_else(|error| panic!("template {name}: {error:#}"))
}

fn attempt(name: &str, values: Vec<(&'static str, Value)>) -> Result<String, Error> {
    let (file, called) = name.split_once('#').unwrap_or((name, ""));
    let template = TEMPLATES.get_template(&format!("{file}.jinja"))?;
    let values = Value::from(Kwargs::from_iter(values));
    if called.is_empty() {
        return template.render(values);
    }
    template.render_captured(())?.with_state_mut(|state| state.call_macro(called, &[values]))
}
