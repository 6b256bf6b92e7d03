//! Go's options: functions whose types say which calls take them, so that a wrong one does not compile.
//!
//! A field that several calls have is one function, whose result is an option of each of them. Types embed each other: what one
//! call takes, another with the same fields and more takes as well.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use std::process::Command;

use super::{about, pascal};
use crate::format::through;
use crate::surface::{Field, Surface, snake};
use crate::types::Type;

const HEAD: &str = r#"// Code generated from bindings-core/src/api by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import "time"

// anyOption is what may be given to a call: its name in the core, and nil or its value.
type anyOption interface {
	given() (name string, value any)
}

// option is one, for the calls that its types are for.
type option struct {
	name  string
	value any
}

func (o option) given() (string, any) { return o.name, o.value }

// chosen is the value of an option that is given as an argument.
func chosen(o anyOption) (value any) {
	if o != nil {
		_, value = o.given()
	}
	return value
}

// pointee is the value of an option for which zero and absent differ.
func pointee[T any](pointer *T) any {
	if pointer == nil {
		return nil
	}
	return *pointer
}
"#;

/// The options that are the fields of a struct. New operations take one: each option function is a name in the whole package.
pub(crate) const STRUCTS: &[&str] = &[
    "OpenOptions",
    "JoinOptions",
    "BulkOptions",
    "DashboardOptions",
    "FeedOptions",
    "FindOptions",
    "PauseOptions",
    "GroupOptions",
    "ImportOptions",
    "MapSetOptions",
    "MetricsOptions",
    "RedriveOptions",
    "ScanOptions",
    "WhyOptions",
    "DefineOptions",
    "ApplyOptions",
    "KeepOptions",
    "LimiterOptions",
    "AlsoOptions",
    "TakeOptions",
    "WaitOptions",
    "SubscribeOptions",
];

/// Types whose name is another than that of their set.
const NAMES: &[(&str, &str)] = &[
    ("BatchOptions", "PublishCondition"),
    ("CounterOptions", "Bound"),
    ("DeleteOptions", "Condition"),
    ("IncrOptions", "Bound"),
    ("IncrFloatOptions", "Bound"),
];

/// What several sets have in common, where none has only that: the first and the last of them, the types that an option of
/// both is of, and its documentation.
const SHARED: &[(&str, &str, &[&str], &str)] = &[
    (
        "MergeOptions",
        "SinkOptions",
        &["ReaderOption", "SinkOption"],
        "Choice says which events are wanted, of readers and sinks alike.",
    ),
    (
        "PublishOptions",
        "TaskOptions",
        &["PublishOption", "TaskOption"],
        "Place says where an event or a task belongs, and when.",
    ),
    (
        "DispatchOptions",
        "TaskOptions",
        &["DispatchOption", "TaskOption"],
        "JobOption is an option of tasks and residents alike.",
    ),
    (
        "LimitOptions",
        "ScheduleOptions",
        &["LimitOption", "ScheduleOption"],
        "Pause says that nothing starts for now.",
    ),
    (
        "DeleteOptions",
        "WriteOptions",
        &["Condition", "WriteOption"],
        "Match says what a key has to be like, of maps and stores alike.",
    ),
    (
        "SetOptions",
        "PutOptions",
        &["SetOption", "PutOption", "ValueOption", "Bound"],
        "Life says how long a key lives, of maps and stores alike.",
    ),
    (
        "PoolOptions",
        "StreamOptions",
        &["PoolOption", "StreamOption"],
        "Access says how a pool or a stream is opened.",
    ),
    (
        "ServeOptions",
        "WorkOptions",
        &["ServeOption", "WorkOption"],
        "Pace says how much handlers have to do at once, and for how long when they are to end.",
    ),
];

/// Functions whose name is another than that of their field, because it is a type's.
const FUNCTIONS: &[(&str, &str)] = &[
    ("order", "InOrder"),
    ("catch_up", "CatchingUp"),
    ("overlap", "Overlapping"),
    ("moves", "Moving"),
    ("version", "AtVersion"),
    ("min", "AtLeast"),
    ("max", "AtMost"),
];

/// A condition that only some writes have. Transactions take all, and so does every write here.
const CONDITION: &str = "if_absent";

/// An option that only opening a store has. Released programs give a `StoreOption` to calls too, so it does not change that type.
const OF_STORE: &str = "copies";

/// Types that have functions of their own: one for each place to start, and those written by hand.
const BY_HAND: &[&str] = &["Start", "Headers", "Defaults"];

/// What a place to start needs: what the function takes, and what crosses.
const PLACES: &[(&str, &str, &str)] = &[
    ("Behind", "id EventID", "string(id)"),
    ("Time", "at time.Time", "at.UnixMilli()"),
    ("Last", "events int", "events"),
];

/// Sets whose calls have another form: a filter's, and methods that take a time.
const OTHERS: &[&str] = &["WatchOptions", "NackOptions", "ResultOptions"];

/// A set of options that one or more calls take.
struct Set<'a> {
    name: &'a str,
    docs: &'a str,
    fields: Vec<&'a Field>,
}

impl Set<'_> {
    /// The type of its options.
    fn option(&self) -> String {
        let named = NAMES.iter().find(|(set, _)| *set == self.name);
        named.map_or_else(|| self.name.trim_end_matches('s').to_owned(), |(_, name)| (*name).to_owned())
    }

    fn has(&self, field: &str) -> bool {
        self.fields.iter().any(|own| own.name == field)
    }

    /// Whether another set has all of its fields, and more; of two with the same, that of a store has more.
    fn is_within(&self, other: &Self) -> bool {
        let shared = |field: &&&Field| field.name != OF_STORE;
        let size = |set: &Self| (set.fields.iter().filter(shared).count(), set.name);
        size(self) < size(other) && self.fields.iter().filter(shared).all(|field| other.has(&field.name))
    }
}

/// The type of the options that a call takes one by one.
pub(super) fn taken_by(surface: &Surface, name: &str) -> Option<String> {
    let of = Set { name, docs: "", fields: Vec::new() }.option();
    sets(surface).iter().any(|set| set.option() == of).then_some(of)
}

/// The whole file.
pub(crate) fn options(surface: &Surface) -> Result<String, String> {
    let sets = sets(surface);
    let mut out = HEAD.to_owned();
    structures(&mut out, surface)?;
    sets.iter().for_each(|set| kind(&mut out, set, &sets));
    for (.., kinds, docs) in SHARED {
        let (name, kinds) = (docs.split(' ').next().unwrap_or_default(), kinds.join("\n"));
        let _ = writeln!(out, "\n// {docs}\ntype {name} interface {{\n{kinds}\n}}");
    }
    let mut made = BTreeSet::new();
    for field in sets.iter().flat_map(|set| &set.fields) {
        if made.insert(&field.name) && !BY_HAND.iter().any(|by_hand| field.kind.is_one(by_hand)) {
            function(&mut out, field, &sets)?;
        }
    }
    starts(&mut out, surface);
    through(Command::new("gofmt"), &out)
}

/// The functions that say where to start.
fn starts(out: &mut String, surface: &Surface) {
    for (name, place) in &surface.starts.variants {
        let word = snake(name);
        let (takes, given) = PLACES.iter().find(|(known, ..)| known == name).map_or_else(
            || ("", format!("{word:?}")),
            |(_, takes, given)| (*takes, format!("[]any{{{word:?}, {given}}}")),
        );
        let docs =
            about(&format!("From{name} starts"), &place.docs.replace(" (milliseconds since 1970)", ""));
        let _ =
            writeln!(out, "\n{docs}func From{name}({takes}) Choice {{ return option{{\"from\", {given}}} }}");
    }
}

/// Those that are given one by one.
fn sets(surface: &Surface) -> Vec<Set<'_>> {
    let mut sets: Vec<Set<'_>> = Vec::new();
    for (_, operation) in surface.operations().filter(|(_, operation)| operation.public) {
        let Some((name, options)) =
            operation.options.as_ref().and_then(|name| surface.options.get_key_value(name))
        else {
            continue;
        };
        let fields: Vec<&Field> =
            surface.each(&options.fields).into_iter().filter(|field| field.name != "scope").collect();
        let is_other = |name: &str| STRUCTS.contains(&name) || OTHERS.contains(&name);
        // What has to be given is an argument.
        let needed = fields.iter().any(|field| !field.kind.may_be_absent());
        let set = Set { name, docs: &options.docs, fields };
        if !is_other(name) && !needed && !sets.iter().any(|other| other.option() == set.option()) {
            sets.push(set);
        }
    }
    sets
}

/// The type of the options of a set.
fn kind(out: &mut String, set: &Set<'_>, sets: &[Set<'_>]) {
    let name = set.option();
    let docs = about(&format!("{name} says"), set.docs);
    let _ = writeln!(out, "\n{docs}type {name} interface {{");
    let around: Vec<String> = sets
        .iter()
        .filter(|other| set.is_within(other))
        .map(|other| format!("{}\n", other.option()))
        .collect();
    out.push_str(if around.is_empty() { "anyOption\n" } else { "" });
    around.iter().for_each(|other| out.push_str(other));
    let _ = writeln!(out, "is{name}()\n}}\n\nfunc (option) is{name}() {{}}");
}

pub(super) fn function_name(option: &str) -> String {
    let known = FUNCTIONS.iter().find(|(known, _)| *known == option);
    known.map_or_else(|| pascal(option), |(_, name)| (*name).to_owned())
}

/// The function that makes an option.
fn function(out: &mut String, field: &Field, sets: &[Set<'_>]) -> Result<(), String> {
    let name = function_name(&field.name);
    let of: Vec<&Set<'_>> = sets.iter().filter(|set| set.has(&field.name)).collect();
    let others = sets.iter().filter(|set| ["DeleteOptions", "WriteOptions"].contains(&set.name));
    let of = if field.name == CONDITION { of.into_iter().chain(others).collect() } else { of };
    let result = common(&of).ok_or_else(|| {
        format!("Go has no type for {}, which several calls have: name it in go/options.rs", field.name)
    })?;
    let (takes, value) = taken(&field.name, &field.kind)
        .ok_or_else(|| format!("Go has no form for the option {}: teach go/options.rs", field.name))?;
    let docs = about(&format!("{name}:"), &field.docs);
    let _ = writeln!(
        out,
        "\n{docs}func {name}{}({takes}) {result} {{ return option{{{:?}, {value}}} }}",
        if takes == "sum N" { "[N int | int64 | float64]" } else { "" },
        field.name
    );
    Ok(())
}

/// The type whose values are options of exactly these sets.
fn common(of: &[&Set<'_>]) -> Option<String> {
    let narrow = of.iter().find(|set| of.iter().all(|other| set.name == other.name || set.is_within(other)));
    if let Some(set) = narrow {
        return Some(set.option());
    }
    let has = |name: &str| of.iter().any(|set| set.name == name);
    let shared = SHARED.iter().find(|(first, last, ..)| has(first) && has(last));
    shared.map(|(.., docs)| docs.split(' ').next().unwrap_or_default().to_owned())
}

/// What a function takes, and what crosses.
pub(super) fn taken(name: &str, kind: &Type) -> Option<(&'static str, &'static str)> {
    Some(match kind {
        Type::Many(inner) if inner.is_one("String") && name == "after" => ("ids ...string", "listed(ids)"),
        Type::Many(inner) if inner.is_time() => ("pauses ...time.Duration", "listed(pauses)"),
        Type::Many(inner) if inner.is_one("String") && ["seen", "versions"].contains(&name) => {
            ("versions ...string", "listed(versions)")
        }
        Type::Many(inner) if inner.is_one("String") => ("patterns ...string", "listed(patterns)"),
        Type::Needed(inner) if inner.is_one("u64") => ("number uint64", "number"),
        Type::Optional(_) if ["min", "max"].contains(&name) => ("sum N", "sum"),
        Type::Optional(_) if name == "keep_result" => ("keep bool", "keep"),
        Type::Optional(_) if name == "ttl" => ("d time.Duration", "unless(d, Forever)"),
        Type::Optional(inner) | Type::Needed(inner) => return taken(name, inner),
        Type::One(name) => match name.as_str() {
            "bool" => ("", "true"),
            "Duration" => ("d time.Duration", "d"),
            "Timestamp" => ("t time.Time", "t.UnixMilli()"),
            "String" => ("name string", "name"),
            "Value" => ("value []byte", "value"),
            "Ordering" => ("order Order", "string(order)"),
            "WhenBehind" => ("what Behind", "string(what)"),
            "CatchUp" => ("how CatchUp", "string(how)"),
            "Moves" => ("when Moves", "string(when)"),
            "Consistency" => ("level Consistency", "string(level)"),
            "Overlap" => ("how Overlap", "string(how)"),
            "f64" => ("factor float64", "factor"),
            "u64" | "usize" | "u32" | "u16" | "u8" => ("n int", "n"),
            _ => return None,
        },
        Type::Many(_) | Type::All(_) => return None,
    })
}

/// The options that are fields of one value: [`STRUCTS`], and those of an event among others.
fn structures(out: &mut String, surface: &Surface) -> Result<(), String> {
    let of = |name: &str| surface.options.get(name).ok_or_else(|| format!("there are no {name}"));
    let (publish, batch) = (of("PublishOptions")?, of("BatchOptions")?);
    for name in STRUCTS {
        let options = of(name)?;
        structure(out, name, &options.docs, "", &surface.each(&options.fields));
    }
    let own = |field: &&Field| !batch.fields.iter().any(|other| other.name == field.name);
    let docs = "An event of a batch or of a step, with options as [Stream.Publish] has them.";
    let own: Vec<_> = publish.fields.iter().filter(own).collect();
    structure(out, "Message[T any]", docs, "Topic string\nPayload T\n", &own);
    Ok(())
}

fn structure(out: &mut String, name: &str, docs: &str, has: &str, fields: &[&Field]) {
    let _ = writeln!(out, "\n{}type {name} struct {{\n{has}", about(&format!("{}:", called(name)), docs));
    let mut body = String::new();
    for Field { name, kind, docs } in fields {
        let field = pascal(name);
        let (kind, given) = match super::written(kind) {
            _ if kind.is_one("Headers") => ("[]HeaderField", format!("listed(o.{field})")),
            _ if kind.is_one("Timestamp") => {
                ("time.Time", format!("unless(o.{field}.UnixMilli(), time.Time{{}}.UnixMilli())"))
            }
            word @ ("EventID" | "Mode" | "TaskState" | "WhenDown") => {
                (word, format!("unless(string(o.{field}), \"\")"))
            }
            // Zero takes these from a group.
            "int" if name == "max_deliver" => ("*int", format!("pointee(o.{field})")),
            "string" if name == "dead_letter" => ("*string", format!("pointee(o.{field})")),
            "time.Duration" if matches!(kind, Type::Many(_)) => {
                ("[]time.Duration", format!("listed(o.{field})"))
            }
            "string" if matches!(kind, Type::Many(_)) => ("[]string", format!("listed(o.{field})")),
            "string" => ("string", format!("unless(o.{field}, \"\")")),
            "bool" => ("bool", format!("unless(o.{field}, false)")),
            kind => (kind, format!("unless(o.{field}, 0)")),
        };
        let _ = writeln!(out, "{}{field} {kind}", about(&format!("{field}:"), docs));
        let _ = writeln!(body, "given.add({name:?}, {given})");
    }
    let of = name.replace(" any", "");
    let _ = writeln!(
        out,
        "}}\n\nfunc (o {of}) record() *record {{\ngiven := new(record)\n{body}return given\n}}"
    );
}

/// The name of a type without its parameters.
fn called(name: &str) -> &str {
    name.split('[').next().unwrap_or(name)
}
