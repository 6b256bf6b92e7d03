//! Reading the description: its form is told in `bindings-core/src/api/mod.rs`.

use std::collections::BTreeMap;
use std::path::Path;

use quote::ToTokens;
use syn::spanned::Spanned;
use syn::{Attribute, Expr, Fields, FnArg, ImplItem, Item, Lit, Meta, Pat, Visibility};

use crate::layout::Layout;
use crate::marks::{self, Marks};
use crate::records::{self, Named, choice};
use crate::surface::{Field, Member, Members, Object, Operation, Options, Surface};
use crate::types::Type;

/// Reads all files of the folder; or says all that is wrong with them.
pub(crate) fn folder(root: &Path, folder: &str) -> Result<Surface, Vec<String>> {
    let broken = |error: std::io::Error| vec![format!("{folder}: {error}")];
    let entries = std::fs::read_dir(root.join(folder)).map_err(broken)?;
    let mut names: Vec<_> = entries.flatten().map(|entry| entry.file_name()).collect();
    names.sort();
    let mut reader = Reader::default();
    for name in names {
        let file = format!("{folder}/{}", name.to_string_lossy());
        let text = std::fs::read_to_string(root.join(&file)).map_err(broken)?;
        reader.file(&file, &text);
    }
    let named = std::mem::take(&mut reader.records);
    let mut surface = reader.end()?;
    records::read(root, &named, &mut surface)?;
    surface.layout = Layout::read(root).map_err(|error| vec![error])?;
    let wrong = crate::check::attributes(&surface);
    if wrong.is_empty() { Ok(surface) } else { Err(wrong) }
}

#[derive(Default)]
struct Reader {
    surface: Surface,
    wrong: Vec<String>,
    file: String,
    /// Where each name of an operation is described.
    taken: BTreeMap<String, String>,
    records: Vec<Named>,
    /// The attributes of the file that no item has taken yet.
    unread: Vec<proc_macro2::Span>,
}

impl Reader {
    fn file(&mut self, file: &str, text: &str) {
        file.clone_into(&mut self.file);
        let items = match syn::parse_file(text) {
            Ok(parsed) => parsed.items,
            Err(error) => return self.refuse(error.span(), error),
        };
        self.unread = items.iter().flat_map(|item| marks::spans(item.to_token_stream())).collect();
        for item in &items {
            match item {
                Item::Struct(item) => self.structure(item),
                Item::Enum(item) => {
                    self.documented(&item.attrs, item.ident.span(), &item.ident.to_string());
                    let name = item.ident.to_string();
                    self.mark(&name, &item.attrs);
                    match choice(item, &format!("api::{name}")) {
                        Some(choice) => drop(self.surface.choices.insert(name, choice)),
                        None => drop(self.surface.tagged.insert(name, records::variants(item))),
                    }
                }
                _ => {}
            }
        }
        for item in &items {
            match item {
                Item::Impl(item) => self.operations(item),
                Item::Use(item) if matches!(item.vis, Visibility::Public(_)) => self.record(item),
                Item::Fn(function) if matches!(function.vis, Visibility::Public(_)) => {
                    let name = function.sig.ident.to_string();
                    if let Some(operation) =
                        self.operation(&function.attrs, (&function.sig, &function.block), &name, "")
                    {
                        self.surface.functions.push(operation);
                    }
                }
                _ => {}
            }
        }
        for span in std::mem::take(&mut self.unread) {
            self.refuse(span, "this item takes no attributes of apigen");
        }
    }

    /// Reads the attributes for the generator.
    fn marks(&mut self, attributes: &[Attribute]) -> Marks {
        let mut found = Marks::default();
        for attribute in attributes {
            let Some(span) = marks::spans(attribute.to_token_stream()).pop() else { continue };
            self.unread.retain(|other| other.start() != span.start());
            found.place = self.place(span);
            if let Err(error) = found.read(attribute) {
                self.refuse(span, error);
            }
        }
        found
    }

    /// Keeps the attributes of a type or an option under its name.
    fn mark(&mut self, name: &str, attributes: &[Attribute]) {
        let found = self.marks(attributes);
        if !found.values.is_empty() {
            self.surface.marked.insert(name.to_owned(), found);
        }
    }

    /// The records that a `pub use ponos::…` names.
    fn record(&mut self, item: &syn::ItemUse) {
        let place = self.place(item.span());
        let names =
            records::names(&item.tree, "").into_iter().filter(|(path, _)| path.starts_with("ponos::"));
        for (path, name) in names {
            self.mark(&name, &item.attrs);
            self.records.push(Named { path, name, place: place.clone() });
        }
    }

    fn end(self) -> Result<Surface, Vec<String>> {
        if self.wrong.is_empty() { Ok(self.surface) } else { Err(self.wrong) }
    }

    fn refuse(&mut self, span: proc_macro2::Span, what: impl std::fmt::Display) {
        self.wrong.push(format!("{}: {what}", self.place(span)));
    }

    fn place(&self, span: proc_macro2::Span) -> String {
        format!("{}:{}", self.file, span.start().line)
    }

    /// An object, or a set of options.
    fn structure(&mut self, item: &syn::ItemStruct) {
        let name = item.ident.to_string();
        self.documented(&item.attrs, item.ident.span(), &name);
        self.mark(&name, &item.attrs);
        let Fields::Named(fields) = &item.fields else {
            match alias(&item.attrs) {
                Some(word) => self.surface.objects.push(Object {
                    marks: self.surface.marks(&name).clone(),
                    name,
                    word,
                    docs: docs(&item.attrs),
                    blocks: Vec::new(),
                    operations: Vec::new(),
                    parts: Vec::new(),
                    conditions: Vec::new(),
                    fields: Members::default(),
                    more: Vec::new(),
                }),
                None => {
                    self.refuse(item.ident.span(), format!("{name} has no alias: its word in operations"));
                }
            }
            return;
        };
        if !name.ends_with("Options") {
            let of = Named { path: format!("api::{name}"), name: name.clone(), place: String::new() };
            self.surface.records.insert(name, records::record(item, &of));
            return;
        }
        let mut options = Options { docs: docs(&item.attrs), fields: Vec::new(), hidden: Vec::new() };
        for field in &fields.named {
            let Some(ident) = &field.ident else { continue };
            self.documented(&field.attrs, ident.span(), &format!("{name}.{ident}"));
            self.mark(&format!("{name}.{ident}"), &field.attrs);
            match Type::read(&field.ty) {
                // A plain one has no default, so programs that do not know it could not call the operation.
                Ok(kind) if !kind.may_be_absent() && !docs(&field.attrs).contains("Has to be given") => {
                    let wrong = "has no default in the core: make it an Option, or say \"Has to be given.\"";
                    self.refuse(ident.span(), format!("{name}.{ident} {wrong}"));
                }
                Ok(kind) => {
                    let list =
                        if is_hidden(&field.attrs) { &mut options.hidden } else { &mut options.fields };
                    list.push(Field { name: ident.to_string(), kind, docs: docs(&field.attrs) });
                }
                Err(unknown) => self.refuse(field.ty.span(), unknown),
            }
        }
        self.surface.options.insert(name, options);
    }

    /// The operations of a block.
    fn operations(&mut self, item: &syn::ItemImpl) {
        let syn::Type::Path(path) = &*item.self_ty else { return };
        let Some(of) = path.path.segments.last().map(|last| last.ident.to_string()) else { return };
        let text = docs(&item.attrs);
        let (heading, common) = text.split_once('\n').unwrap_or((&text, ""));
        for item in &item.items {
            let ImplItem::Fn(function) = item else { continue };
            if !matches!(function.vis, Visibility::Public(_)) {
                continue;
            }
            let Some(at) = self.surface.objects.iter().position(|object| object.name == of) else {
                self.refuse(function.sig.ident.span(), format!("{of} is no object of this file"));
                continue;
            };
            if ["# Fields", "# What follows from them"].contains(&heading) {
                self.member(function, at, heading);
                continue;
            }
            if !common.trim().is_empty()
                && !self.surface.objects[at].blocks.iter().any(|block| block == common)
            {
                self.surface.objects[at].blocks.push(common.to_owned());
            }
            let (name, word) = (&function.sig.ident, &self.surface.objects[at].word);
            let id = alias(&function.attrs).unwrap_or_else(|| format!("{word}.{name}"));
            if let Some(mut operation) =
                self.operation(&function.attrs, (&function.sig, &function.block), &id, heading)
            {
                operation.result = operation.result.replace("Self", &of);
                let object = &mut self.surface.objects[at];
                match heading {
                    "# Parts" => object.parts.push(operation),
                    "# Conditions" => object.conditions.push(operation),
                    _ => object.operations.push(operation),
                }
            }
        }
    }

    /// What is said by something that is given many at once.
    fn member(&mut self, function: &syn::ImplItemFn, object: usize, heading: &str) {
        let name = function.sig.ident.to_string();
        self.documented(&function.attrs, function.sig.ident.span(), &name);
        let member = Member { name, kind: result(&function.sig.output), docs: docs(&function.attrs) };
        let object = &mut self.surface.objects[object];
        if heading == "# Fields" { object.fields.0.push(member) } else { object.more.push(member) }
    }

    fn operation(
        &mut self,
        attributes: &[Attribute],
        (signature, body): (&syn::Signature, &syn::Block),
        id: &str,
        heading: &str,
    ) -> Option<Operation> {
        let (id, function, span) = (id.to_owned(), signature.ident.to_string(), signature.ident.span());
        self.documented(attributes, span, &id);
        let place = self.place(span);
        if let Some(other) = self.taken.insert(id.clone(), place.clone()) {
            self.refuse(span, format!("{id} is taken: {other}"));
        }
        let (mut arguments, mut options, mut on_object) = (Vec::new(), None, false);
        for input in &signature.inputs {
            let FnArg::Typed(input) = input else {
                on_object = true;
                continue;
            };
            let given = syn_name(&input.ty);
            if given.ends_with("Options") {
                options = Some(given);
                continue;
            }
            match (Type::read(&input.ty), &*input.pat) {
                (Ok(kind), Pat::Ident(name)) => {
                    arguments.push((name.ident.to_string().trim_start_matches('_').to_owned(), kind));
                }
                (Ok(_), other) => self.refuse(other.span(), "an argument has to have a name"),
                (Err(unknown), _) => self.refuse(input.ty.span(), unknown),
            }
        }
        let (waits, writes, local) =
            (signature.asyncness.is_some(), heading == "# Writes", heading == "# Local");
        if waits && local {
            self.refuse(span, format!("{id} is local and may wait"));
        }
        let public = !is_hidden(attributes);
        let body = body.to_token_stream().to_string().replace(' ', "");
        let calls_with = body.contains(&format!(".{function}_with("));
        let (result, deprecated) = (result(&signature.output), texts(attributes, "deprecated").next());
        let docs = docs(attributes)
            + &deprecated.as_ref().map(|note| format!("\n\n*Deprecated*: {note}.")).unwrap_or_default();
        Some(Operation {
            marks: self.marks(attributes),
            id,
            function,
            place,
            public,
            deprecated,
            waits,
            on_object,
            writes,
            local,
            arguments,
            options,
            calls_with,
            result,
            docs,
        })
    }

    fn documented(&mut self, attributes: &[Attribute], span: proc_macro2::Span, name: &str) {
        if docs(attributes).trim().is_empty() {
            self.refuse(span, format!("{name} has no documentation"));
        }
    }
}

fn syn_name(given: &syn::Type) -> String {
    match given {
        syn::Type::Path(path) => {
            path.path.segments.last().map(|last| last.ident.to_string()).unwrap_or_default()
        }
        _ => String::new(),
    }
}

/// What an operation gives when it succeeds.
fn result(output: &syn::ReturnType) -> String {
    let syn::ReturnType::Type(_, given) = output else { return "()".to_owned() };
    let text = given.to_token_stream().to_string().replace(' ', "");
    text.strip_prefix("Result<").and_then(|text| text.strip_suffix('>')).unwrap_or(&text).to_owned()
}

/// The text of the documentation.
pub(crate) fn docs(attributes: &[Attribute]) -> String {
    texts(attributes, "doc").collect::<Vec<_>>().join("\n")
}

/// The texts of the attributes `#[name = "text"]`.
fn texts(attributes: &[Attribute], name: &str) -> impl Iterator<Item = String> {
    let line = move |attribute: &Attribute| match &attribute.meta {
        Meta::NameValue(named) if named.path.is_ident(name) => match &named.value {
            Expr::Lit(text) => match &text.lit {
                Lit::Str(text) => Some(text.value().trim().to_owned()),
                _ => None,
            },
            _ => None,
        },
        _ => None,
    };
    attributes.iter().filter_map(line)
}

/// What `#[doc(…)]` says besides text: names, each with its value if it has one.
fn doc_marks(attributes: &[Attribute]) -> Vec<(String, Option<String>)> {
    let mut marks = Vec::new();
    for attribute in attributes.iter().filter(|attribute| attribute.path().is_ident("doc")) {
        // Text is no list, and has no marks.
        let _ = attribute.parse_nested_meta(|meta| {
            let name = meta.path.require_ident()?.to_string();
            let value = meta.input.peek(syn::Token![=]).then(|| meta.value()?.parse::<syn::LitStr>());
            marks.push((name, value.transpose()?.map(|text| text.value())));
            Ok(())
        });
    }
    marks
}

pub(crate) fn is_hidden(attributes: &[Attribute]) -> bool {
    doc_marks(attributes).iter().any(|(name, _)| name == "hidden")
}

/// The name that something has in operations, where it is not its own.
fn alias(attributes: &[Attribute]) -> Option<String> {
    doc_marks(attributes).into_iter().find(|(name, _)| name == "alias").and_then(|(_, alias)| alias)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAP: &str = "/// A map.\n#[doc(alias = \"map\")]\npub struct Map(Inner);\n";

    fn read(text: &str) -> Result<Surface, String> {
        let mut reader = Reader::default();
        reader.file("map.rs", &format!("{MAP}{text}"));
        let surface = reader.end().map_err(|wrong| wrong.join("\n"))?;
        let wrong = crate::check::attributes(&surface);
        if wrong.is_empty() { Ok(surface) } else { Err(wrong.join("\n")) }
    }

    fn marked(attribute: &str) -> Result<Surface, String> {
        read(&format!("impl Map {{\n/// Gets.\n#[cfg_attr(apigen, {attribute})]\npub fn get(&self) {{}}\n}}"))
    }

    #[test]
    fn an_operation_has_its_attributes() {
        let surface = marked("lookup, by_hand = \"node go\"").expect("right");
        let marks = &surface.objects[0].operations[0].marks;
        assert!(marks.has("lookup") && marks.is_by_hand("go") && !marks.is_by_hand("python"));
    }

    #[test]
    fn a_wrong_attribute_is_refused_with_its_file_and_line() {
        for (attribute, wanted) in [
            ("lokup", "lokup is no attribute of this item, which takes [mapping, "),
            ("uncoded", "uncoded is no attribute of this item"),
            ("lookup = \"yes\"", "lookup takes no value"),
            ("lookup, lookup", "lookup is given twice"),
            ("by_hand", "by_hand needs a value"),
            ("by_hand = 1", "expected string literal"),
            ("by_hand = \"go perl\"", "by_hand names perl, which is none of [python, "),
            ("basis_of = \"once pages\"", "basis_of takes one word"),
        ] {
            let wrong = marked(attribute).expect_err(attribute);
            assert!(wrong.starts_with(&format!("map.rs:6: {wanted}")), "{wrong}");
        }
        let block = read("#[cfg_attr(apigen, lookup)]\nimpl Map {}").expect_err("a block has none");
        assert_eq!(block, "map.rs:4: this item takes no attributes of apigen");
        let field = read("/// A.\n#[cfg_attr(apigen, truth = \"b\")]\npub struct A { pub a: bool }");
        assert_eq!(field.expect_err("no field"), "map.rs:5: truth names b, which is none of [a]");
    }

    #[test]
    fn an_operation_is_its_name_its_arguments_and_what_its_block_says() {
        let text = "/// # Writes\nimpl Map {\n/// Sets.\npub async fn set(&self, key: String, all: Vec<Bytes>) {}\nfn own(&self) {}\n}";
        let surface = read(text).expect("right");
        let (_, operation) = surface.operations().next().expect("one");
        assert_eq!((operation.id.as_str(), operation.place.as_str()), ("map.set", "map.rs:7"));
        assert!(
            operation.waits
                && operation.writes
                && operation.on_object
                && operation.public
                && !operation.local
        );
        assert_eq!(operation.arguments.len(), 2);
        assert_eq!(surface.operations().count(), 1);
    }

    #[test]
    fn a_deprecated_operation_says_what_to_use() {
        let surface = read("impl Map {\n/// Puts.\n#[deprecated = \"use `set`\"]\npub fn put(&self) {}\n}")
            .expect("right");
        let (_, operation) = surface.operations().next().expect("one");
        assert_eq!(operation.deprecated.as_deref(), Some("use `set`"));
        assert_eq!(operation.docs, "Puts.\n\n*Deprecated*: use `set`.");
    }

    #[test]
    fn an_operation_without_a_scenario_is_refused_with_its_file_and_line() {
        let surface = read("impl Map {\n/// A.\npub fn set(&self) {}\n/// B.\npub fn sing(&self) {}\n}")
            .expect("right");
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
        let wrong = crate::has_scenarios(&root, &surface).expect_err("no scenario sings");
        assert_eq!(wrong, ["map.rs:8: map.sing has no scenario: no step in tests/spec does it"]);
    }

    #[test]
    fn what_is_wrong_is_said_with_its_file_and_line() {
        let of = |text: &str| read(text).expect_err(text);
        let unknown = of("impl Map {\n/// Sets.\npub fn set(&self, key: Rope) {}\n}");
        assert!(unknown.starts_with("map.rs:6: no language knows the type Rope"), "{unknown}");
        assert_eq!(of("impl Map {\npub fn set(&self) {}\n}"), "map.rs:5: map.set has no documentation");
        let twice = "impl Map {\n/// A.\npub fn set(&self) {}\n/// B.\n#[doc(alias = \"map.set\")]\npub fn put(&self) {}\n}";
        assert_eq!(of(twice), "map.rs:9: map.set is taken: map.rs:6");
        let option =
            "/// How.\npub struct SetOptions {\n/// Since.\npub since: Instant,\npub until: Option<u64>,\n}";
        assert!(of(option).starts_with("map.rs:7: no language knows the type Instant"));
        assert!(of(option).ends_with("map.rs:8: SetOptions.until has no documentation"));
        let needed = of("/// How.\npub struct SetOptions {\n/// Until.\npub until: u64,\n}");
        assert!(needed.starts_with("map.rs:7: SetOptions.until has no default in the core"), "{needed}");
        assert_eq!(
            of("/// Of nothing.\npub struct Set(Inner);"),
            "map.rs:5: Set has no alias: its word in operations"
        );
        assert!(of("impl Map {").starts_with("map.rs:4: "), "no Rust");
    }
}
