//! The public surface, as the languages are made from it.

use std::collections::BTreeMap;

use crate::docs::ACK;
use crate::layout::Layout;
use crate::marks::Marks;
use crate::types::{Type, inside};

/// All of it.
#[derive(Debug, Default)]
pub(crate) struct Surface {
    /// The operations that need no object.
    pub(crate) functions: Vec<Operation>,
    pub(crate) objects: Vec<Object>,
    pub(crate) options: BTreeMap<String, Options>,
    pub(crate) records: BTreeMap<String, Record>,
    pub(crate) choices: BTreeMap<String, Choice>,
    pub(crate) unions: BTreeMap<String, Union>,
    /// The records with several forms that cross as a list: the word of the form, and then its fields.
    pub(crate) tagged: BTreeMap<String, Union>,
    /// What readers and sinks give in turn: the words that say which it is, in the order of their numbers.
    pub(crate) items: Choice,
    /// An item of several streams: it has one of those among its fields, so languages make it as they make them.
    pub(crate) merged: Record,
    /// Where readers and groups can start: each place has at most one field.
    pub(crate) starts: Union,
    /// How values are packed.
    pub(crate) layout: Layout,
    /// The attributes of types by their names, and of options as `Set.option`.
    pub(crate) marked: BTreeMap<String, Marks>,
}

/// One of several things, each with fields of its own.
#[derive(Debug, Default)]
pub(crate) struct Union {
    pub(crate) docs: String,
    pub(crate) variants: Vec<(String, Record)>,
}

impl Union {
    /// Its forms, each with the name of its type in a language that has one for each: `TopicEvent::Gap` is `TopicGap`.
    pub(crate) fn forms(&self, name: &str) -> Vec<(String, &Record)> {
        let prefix = name.trim_end_matches("Event");
        self.variants.iter().map(|(variant, form)| (format!("{prefix}{variant}"), form)).collect()
    }

    /// The fields that any of them has, each once.
    pub(crate) fn fields(&self) -> Members {
        let mut all: Vec<Member> = Vec::new();
        for field in self.variants.iter().flat_map(|(_, variant)| &variant.fields.0) {
            if !all.iter().any(|known| known.name == field.name) {
                all.push(field.clone());
            }
        }
        Members(all)
    }
}

/// What an operation gives, with its fields by name.
#[derive(Debug, Default)]
pub(crate) struct Record {
    /// Its type in the core; nothing for one that has no type of its own there.
    pub(crate) path: String,
    /// The type that its fields may have, if it is any.
    pub(crate) any: Option<String>,
    pub(crate) docs: String,
    pub(crate) fields: Members,
    /// Of one of several things that are given in turn: the word that says which it is.
    pub(crate) kind: Option<String>,
}

/// A field of what is given.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Member {
    pub(crate) name: String,
    /// Its type, as the core or the description writes it.
    pub(crate) kind: String,
    pub(crate) docs: String,
}

/// The fields of what is given, in their order.
#[derive(Debug, Default)]
pub(crate) struct Members(pub(crate) Vec<Member>);

impl Members {
    /// Those that languages have: what only says how to read another is none by itself.
    pub(crate) fn shown(&self) -> impl Iterator<Item = &Member> {
        self.0.iter().filter(|member| !member.name.ends_with("_shape"))
    }

    /// Whether a codec reads this field.
    pub(crate) fn is_value(&self, member: &Member) -> bool {
        member.kind == "Value" || self.shape_of(member).is_some()
    }

    /// Whether a codec reads one of them.
    pub(crate) fn has_value(&self) -> bool {
        self.0.iter().any(|member| self.is_value(member))
    }

    /// The field that says how the bytes of this one are read: it is a value of the program then.
    pub(crate) fn shape_of(&self, member: &Member) -> Option<&Member> {
        let name = if member.name == "value" { "shape".to_owned() } else { format!("{}_shape", member.name) };
        self.0.iter().find(|other| other.name == name)
    }
}

/// An enum of which only the names matter.
#[derive(Debug, Default)]
pub(crate) struct Choice {
    pub(crate) path: String,
    pub(crate) docs: String,
    /// Each as Rust has it, and its documentation.
    pub(crate) words: Vec<(String, String)>,
}

impl Choice {
    /// The words, as all languages have them.
    pub(crate) fn names(&self) -> Vec<String> {
        self.words.iter().map(|(word, _)| snake(word)).collect()
    }
}

/// A name in Rust as a word: `NotFound` is `not_found`.
pub(crate) fn snake(name: &str) -> String {
    let mut out = String::new();
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !out.is_empty() {
            out.push('_');
        }
        out.push(letter.to_ascii_lowercase());
    }
    out
}

/// What a program holds, with what can be asked of it.
#[derive(Debug)]
pub(crate) struct Object {
    /// Its type in the description.
    pub(crate) name: String,
    /// Its word in the names of operations.
    pub(crate) word: String,
    pub(crate) docs: String,
    /// What holds for several operations: the documentation of their blocks.
    pub(crate) blocks: Vec<String>,
    pub(crate) operations: Vec<Operation>,
    /// What is put together before it is done, and what has to hold for it.
    pub(crate) parts: Vec<Operation>,
    pub(crate) conditions: Vec<Operation>,
    /// What it says, if it is given many at once.
    pub(crate) fields: Members,
    /// What follows from that.
    pub(crate) more: Vec<Member>,
    pub(crate) marks: Marks,
}

impl Object {
    /// Its operations that add one task of a kind: a typed kind of task has each of them, too.
    pub(crate) fn adding_tasks(&self) -> impl Iterator<Item = &Operation> {
        let has_kind =
            |operation: &Operation| operation.arguments.first().is_some_and(|(name, _)| name == "kind");
        self.operations.iter().filter(move |operation| operation.result == "Task" && has_kind(operation))
    }

    /// The type of its items as the description writes it, if it is a feed.
    pub(crate) fn item(&self) -> Option<&str> {
        let next = self.operations.iter().find(|it| it.public && it.function == "next")?;
        inside(&next.result, "Vec")?.rsplit("::").next()
    }

    /// The operations that programs call on it.
    pub(crate) fn methods(&self) -> impl Iterator<Item = &Operation> {
        self.operations.iter().filter(|operation| operation.public && operation.on_object)
    }

    /// Whether it has an operation of this name.
    pub(crate) fn has(&self, function: &str) -> bool {
        self.operations.iter().any(|operation| operation.function == function)
    }

    /// Whether this operation removes what it has waited for. An event loop does that in two calls, `wait` and `take`, because it drops
    /// the answer of a cancelled call.
    pub(crate) fn waits_then_takes(&self, operation: &Operation) -> bool {
        let is_its_take =
            |take: &Operation| take.function == "take" && !take.public && take.result == operation.result;
        operation.waits && self.operations.iter().any(is_its_take)
    }

    /// The operation that ends it at the end of a block: the gentler one, if it has two.
    pub(crate) fn ending(&self) -> &'static str {
        ["quit", "release"].into_iter().find(|name| self.has(name)).unwrap_or("close")
    }
}

/// What can be asked.
#[derive(Clone, Debug)]
pub(crate) struct Operation {
    /// Its whole name: `map.set`.
    pub(crate) id: String,
    /// Its function in the description.
    pub(crate) function: String,
    /// Where it is described.
    pub(crate) place: String,
    /// Whether languages have it under this name; else it is a part of what they have.
    pub(crate) public: bool,
    /// What to use instead, if it is deprecated.
    pub(crate) deprecated: Option<String>,
    /// Whether it may have to wait.
    pub(crate) waits: bool,
    /// Whether it is done on an object.
    pub(crate) on_object: bool,
    /// Whether it changes something: an error has to say whether that may have happened.
    pub(crate) writes: bool,
    /// Whether any thread may do it, also in a forked child.
    pub(crate) local: bool,
    pub(crate) arguments: Vec<(String, Type)>,
    /// The set of its options.
    pub(crate) options: Option<String>,
    /// Whether the function of the core that takes the options has a name of its own: `set_with`.
    pub(crate) calls_with: bool,
    /// What it gives, as the description writes it.
    pub(crate) result: String,
    pub(crate) docs: String,
    pub(crate) marks: Marks,
}

/// What may be given by name.
#[derive(Debug)]
pub(crate) struct Options {
    pub(crate) docs: String,
    pub(crate) fields: Vec<Field>,
    /// Those that the core reads, and that no language shows.
    pub(crate) hidden: Vec<Field>,
}

/// One of them.
#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) docs: String,
    pub(crate) name: String,
    pub(crate) kind: Type,
}

impl Field {
    /// Whether the scope that a call is made on fills it in.
    pub(crate) fn is_scope(&self) -> bool {
        self.name == "scope"
    }
}

impl Operation {
    /// Whether one of its arguments has this type, or is a list of it.
    pub(crate) fn takes(&self, kind: &str) -> bool {
        self.arguments.iter().any(|(_, given)| given.name() == kind)
    }

    /// Whether it answers delivered events.
    pub(crate) fn answers(&self) -> bool {
        self.takes("Ticket") || self.takes("Tickets")
    }

    /// Its documentation as a method of one event, if it takes several.
    pub(crate) fn docs_for_one(&self) -> &str {
        if self.takes("Tickets") { ACK } else { &self.docs }
    }

    /// Whether it adds tasks with the options of a task: middleware runs around it.
    pub(crate) fn adds_tasks(&self) -> bool {
        matches!(self.options.as_deref(), Some("TaskOptions" | "ThenOptions"))
    }

    /// Whether it takes the payloads of several tasks.
    pub(crate) fn adds_many(&self) -> bool {
        self.arguments.iter().any(|(name, _)| name == "payloads")
    }

    /// Whether it starts handlers that get a `Command` in place of a `Job`.
    pub(crate) fn defines_commands(&self) -> bool {
        self.arguments.iter().any(|(name, _)| name == "commands")
    }

    /// The class that its handlers get, if it starts any. Those of tasks and commands are given by kind; events have one.
    pub(crate) fn handler_argument(&self) -> &'static str {
        match self.arguments.first() {
            _ if self.defines_commands() => "Command",
            Some((_, Type::Many(_))) => "Job",
            _ => "Delivery",
        }
    }

    /// Whether it opens something by name, whose values a codec makes.
    pub(crate) fn opens(&self) -> bool {
        self.arguments.iter().any(|(name, _)| name == "codec")
    }
}

impl Surface {
    /// A number for all that crosses: names, arguments and options in their order, fields of records.
    pub(crate) fn schema(&self) -> String {
        let operations = self
            .operations()
            .map(|(_, it)| format!("{} {:?} {:?} {}", it.id, it.arguments, it.options, it.result));
        let options = self.options.iter().map(|(name, options)| {
            let fields = options.fields.iter().map(|field| format!("{} {:?}", field.name, field.kind));
            format!("{name} {:?}", fields.collect::<Vec<_>>())
        });
        let records = self.records.iter().map(|(name, record)| (name.clone(), record)).chain(self.forms());
        let records = records.map(|(name, record)| {
            let fields = record.fields.0.iter().map(|field| format!("{} {}", field.name, field.kind));
            format!("{name} {:?}", fields.collect::<Vec<_>>())
        });
        let choices = self.choices.iter().map(|(name, choice)| format!("{name} {:?}", choice.names()));
        let layout = std::iter::once(format!("{:?}", self.layout));
        let text: Vec<String> =
            operations.chain(options).chain(records).chain(choices).chain(layout).collect();
        // FNV-1a: the same everywhere and for ever.
        let add = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
        format!("{:016x}", text.join("\n").bytes().fold(0xcbf2_9ce4_8422_2325, add))
    }

    /// The attributes of a type, or of an option as `Set.option`.
    pub(crate) fn marks(&self, name: &str) -> &Marks {
        self.marked.get(name).unwrap_or(Marks::NONE)
    }

    /// Whether this is an object without a codec.
    pub(crate) fn is_uncoded(&self, name: &str) -> bool {
        self.marks(name).has("uncoded")
    }

    /// Whether this is an object that calls handlers of the program.
    pub(crate) fn calls_handlers(&self, name: &str) -> bool {
        self.marks(name).has("calls_handlers")
    }

    /// The type of the items, if this is a feed.
    pub(crate) fn item_of(&self, name: &str) -> Option<&str> {
        self.object(name).ok()?.item()
    }

    /// The object that extends this one.
    pub(crate) fn heir(&self, object: &Object) -> Option<&Object> {
        self.objects.iter().find(|other| other.marks.get("extends") == Some(&object.name))
    }

    /// Whether an operation opens this object by name.
    pub(crate) fn is_named(&self, object: &Object) -> bool {
        self.operations().any(|(_, operation)| operation.opens() && operation.result == object.name)
    }

    /// The public operations that need no object and open one: the functions of a package.
    pub(crate) fn entry_points(&self) -> impl Iterator<Item = &Operation> {
        self.operations()
            .map(|(_, it)| it)
            .filter(|it| it.public && !it.on_object && self.object(&it.result).is_ok())
    }

    /// The object that collects the parts of a transaction.
    pub(crate) fn builder(&self) -> Result<&Object, &'static str> {
        self.objects.iter().find(|object| !object.parts.is_empty()).ok_or("no object has parts")
    }

    /// The operation that commits the parts of a transaction.
    pub(crate) fn commit(&self) -> Result<&Operation, &'static str> {
        self.operations().map(|(_, it)| it).find(|it| it.takes("Part")).ok_or("no operation takes parts")
    }

    /// The operations that take this set of options.
    pub(crate) fn taking(&self, set: &str) -> impl Iterator<Item = &Operation> {
        self.operations().map(|(_, it)| it).filter(move |it| it.options.as_deref() == Some(set))
    }

    /// The forms of all tagged records.
    pub(crate) fn forms(&self) -> impl Iterator<Item = (String, &Record)> {
        self.tagged.iter().flat_map(|(name, union)| union.forms(name))
    }

    /// An object of the description.
    pub(crate) fn object(&self, name: &str) -> Result<&Object, String> {
        self.objects.iter().find(|object| object.name == name).ok_or_else(|| format!("there is no {name}"))
    }

    /// The options of an operation.
    pub(crate) fn options(&self, operation: &Operation) -> &[Field] {
        let named = operation.options.as_ref().and_then(|name| self.options.get(name));
        named.map_or(&[], |options| &options.fields)
    }

    /// Options one by one, also where they have all those of another set.
    pub(crate) fn each<'a>(&'a self, fields: &'a [Field]) -> Vec<&'a Field> {
        let of = |field: &'a Field| match &field.kind {
            Type::All(name) => {
                self.options.get(name).map(|options| self.each(&options.fields)).unwrap_or_default()
            }
            _ => vec![field],
        };
        fields.iter().flat_map(of).collect()
    }

    /// All operations, each with the type that it belongs to, if there is one.
    pub(crate) fn operations(&self) -> impl Iterator<Item = (Option<&Object>, &Operation)> {
        let on_objects =
            self.objects.iter().flat_map(|object| object.operations.iter().map(move |it| (Some(object), it)));
        self.functions.iter().map(|operation| (None, operation)).chain(on_objects)
    }

    /// The names of the operations with this attribute, as the items of a list in any of the languages.
    pub(crate) fn names_with(&self, attribute: &str) -> String {
        let marked = self.operations().filter(|(_, operation)| operation.marks.has(attribute));
        marked.map(|(_, operation)| format!("    {:?},\n", operation.id)).collect()
    }
}
