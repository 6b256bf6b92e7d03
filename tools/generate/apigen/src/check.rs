//! The check of attributes: each is known, stands on the right kind of item, and names what exists.

use crate::composites;
use crate::marks::Marks;
use crate::surface::{Members, Surface};

/// The value that an attribute takes.
enum Takes<'a> {
    Nothing,
    /// One name of the author's choice.
    Name,
    OneOf(Vec<&'a str>),
    SomeOf(Vec<&'a str>),
}

/// The attributes that one item may have.
type Allowed<'a> = Vec<(&'static str, Takes<'a>)>;

/// All mistakes, each with its file and line.
pub(crate) fn attributes(surface: &Surface) -> Vec<String> {
    let parts = surface.objects.iter().flat_map(|object| object.parts.iter().chain(&object.conditions));
    let mut wrong: Vec<String> = parts.flat_map(|part| mistakes(&part.marks, &Vec::new())).collect();
    let mut allowed = simple(
        "mapping direct iterates snapshot lookup accepts_encoded from_handler reports_closed middleware adds_work suspends \
         names_checkpoint",
        "",
    );
    allowed.extend([by_hand(), ("basis_of", Takes::OneOf(composites::names()))]);
    let options = surface.options.values().flat_map(|set| &set.fields).map(|field| &*field.name);
    allowed.push(("kotlin_last", Takes::SomeOf(options.collect())));
    wrong.extend(surface.operations().flat_map(|(_, operation)| mistakes(&operation.marks, &allowed)));
    for (name, marks) in &surface.marked {
        wrong.extend(mistakes(marks, &of_type(surface, name)));
        if marks.has("renamed") != marks.has("formerly") {
            wrong.push(format!("{}: renamed and formerly are given together", marks.place));
        }
    }
    wrong
}

/// The attributes that a type or an option may have.
fn of_type<'a>(surface: &'a Surface, name: &str) -> Allowed<'a> {
    let names = |fields: &'a Members| fields.0.iter().map(|field| &*field.name).collect();
    let mut allowed = Vec::new();
    if let Ok(object) = surface.object(name) {
        allowed = simple("uncoded calls_handlers scoped extended", "delivers node_name rust_name");
        allowed.extend([
            by_hand(),
            ("extends", Takes::OneOf(surface.objects.iter().map(|other| &*other.name).collect())),
            ("shown_by", Takes::SomeOf(object.operations.iter().map(|it| &*it.function).collect())),
            ("matched_by", Takes::SomeOf(names(&object.fields))),
        ]);
    } else if let Some(record) = surface.records.get(name) {
        allowed = simple("text was_tuple", "formerly");
        allowed.push(by_hand());
        allowed
            .extend(["truth", "added_from", "renamed"].map(|it| (it, Takes::OneOf(names(&record.fields)))));
    } else if let Some(options) = surface.options.get(name) {
        allowed = simple("verbatim reusable", "go_option");
        let fields = surface.each(&options.fields).into_iter().map(|field| field.name.as_str());
        allowed.push(("conditions", Takes::SomeOf(fields.collect())));
        allowed.push(by_hand());
    } else if surface.choices.contains_key(name) {
        allowed = simple("numbered", "go_name go_prefix");
    } else if name.contains('.') {
        allowed = simple("zero_matters bound lifetime opening_only", "items go_name go_option go_own_name");
    }
    allowed
}

fn simple(flags: &'static str, named: &'static str) -> Allowed<'static> {
    let flags = flags.split_whitespace().map(|name| (name, Takes::Nothing));
    flags.chain(named.split_whitespace().map(|name| (name, Takes::Name))).collect()
}

fn by_hand() -> (&'static str, Takes<'static>) {
    ("by_hand", Takes::SomeOf(vec!["python", "node", "go"]))
}

fn mistakes(marks: &Marks, allowed: &Allowed<'_>) -> Vec<String> {
    let mistake = |name: &String| {
        let Some((_, takes)) = allowed.iter().find(|(known, _)| known == name) else {
            let known: Vec<&str> = allowed.iter().map(|(known, _)| *known).collect();
            return Some(format!("{name} is no attribute of this item, which takes [{}]", known.join(", ")));
        };
        match (takes, &marks.list(name)[..]) {
            (Takes::Nothing, []) | (Takes::Name, [_]) => None,
            (Takes::Nothing, _) => Some(format!("{name} takes no value")),
            (_, []) => Some(format!("{name} needs a value")),
            (Takes::Name | Takes::OneOf(_), [_, _, ..]) => Some(format!("{name} takes one word")),
            (Takes::OneOf(known) | Takes::SomeOf(known), words) => {
                let unknown = words.iter().find(|word| !known.contains(word))?;
                Some(format!("{name} names {unknown}, which is none of [{}]", known.join(", ")))
            }
        }
    };
    marks.values.keys().filter_map(mistake).map(|wrong| format!("{}: {wrong}", marks.place)).collect()
}
