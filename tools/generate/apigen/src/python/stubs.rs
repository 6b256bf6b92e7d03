//! What type checkers see of the native half. What is not described is read from its source: the types of Rust say most, and a signature
//! may say more.

use std::fmt::Write as _;
use std::path::Path;

use quote::ToTokens;
use syn::parse::{Parse, ParseStream};
use syn::{FnArg, Ident, ImplItem, Item, LitStr, Token};

use super::native::{events, native};
use super::{docstring, field_of, inside};
use crate::read::docs;
use crate::surface::{Member, Object, Surface, Union};
use crate::template::render;

const SOURCE: &str = "bindings-python/src";

/// What else a class has, which is written in Python.
const ALSO: &[(&str, &str)] =
    &[("Event", "Data"), ("StreamEvent", "Data"), ("Delivery", "DeliveryCalls"), ("Merged", "Data")];

/// Methods that only the interpreter calls, or every class has.
const UNSEEN: &[&str] = &["__getnewargs__", "__reduce__", "__traverse__"];

/// The classes that programs use. Their stub is a public module, because type checkers show the path of a definition.
const PUBLIC: [&str; 4] = ["Delivery", "Event", "Merged", "StreamEvent"];

/// The stubs by the names of their modules.
pub(super) fn stubs(surface: &Surface, root: &Path) -> Result<[(&'static str, String); 2], String> {
    let (mut public, mut internal) =
        (render!("python/stubs.pyi#public"), render!("python/stubs.pyi#internal"));
    let mut names = Vec::new();
    for object in events(surface) {
        described(&mut public, surface, object)?;
        names.push(object.name.clone());
    }
    let items = source(surface, root)?;
    for item in &items {
        names.extend(match item {
            Item::Struct(item) if events(surface).any(|event| item.ident == event.name) => None,
            Item::Struct(item) if PUBLIC.iter().any(|name| item.ident == name) => {
                class(&mut public, item, &items)
            }
            Item::Struct(item) => class(&mut internal, item, &items),
            Item::Fn(item) if has(&item.attrs, "pyfunction") => {
                function(&mut internal, &item.attrs, &item.sig, "");
                Some(item.sig.ident.to_string())
            }
            _ => None,
        });
    }
    names.sort();
    let _ = writeln!(public, "\n__all__ = {PUBLIC:?}");
    let _ = writeln!(internal, "\n__all__ = {names:?}");
    Ok([("events", public), ("_ponos", internal)])
}

/// The stub of one class, for a module in which its base is generic already.
pub(super) fn one(surface: &Surface, root: &Path, name: &str) -> Result<String, String> {
    let (mut out, items) = (String::new(), source(surface, root)?);
    let found = items.iter().find_map(|item| match item {
        Item::Struct(item) if item.ident == name => class(&mut out, item, &items),
        _ => None,
    });
    found.map(|_| out.replace(GENERIC, "")).ok_or_else(|| format!("{SOURCE} has no class {name}"))
}

/// The items of the native half.
fn source(surface: &Surface, root: &Path) -> Result<Vec<Item>, String> {
    let read =
        |path: &Path| std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()));
    let folder = std::fs::read_dir(root.join(SOURCE)).map_err(|error| format!("{SOURCE}: {error}"))?;
    let mut paths: Vec<_> = folder.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    // Together: the methods of a class can be in another file than the class.
    let mut items = Vec::new();
    for path in paths {
        let mut text = read(&path)?;
        if text.starts_with("//! @generated") {
            text = native(surface, root)?;
        }
        items.extend(syn::parse_file(&text).map_err(|error| format!("{}: {error}", path.display()))?.items);
    }
    Ok(items)
}

/// The head of a class: what it is made of, and whether it may be inherited from.
fn head(out: &mut String, name: &str, base: Option<&str>, is_base: bool, is_generic: bool) {
    let also = ALSO.iter().find(|(known, _)| *known == name).map(|(_, also)| (*also).to_owned());
    let own = match base {
        Some(base) => Some(format!("{base}[_V]")),
        None => is_generic.then(|| "Generic[_V]".to_owned()),
    };
    let bases: Vec<String> = also.into_iter().chain(own).collect();
    let bases = if bases.is_empty() { String::new() } else { format!("({})", bases.join(", ")) };
    let mark = if is_base { "disjoint_base" } else { "final" };
    let _ = writeln!(out, "\n@{mark}\nclass {name}{bases}:");
}

/// `Event[int]` is a class, too.
const GENERIC: &str = "    def __class_getitem__(cls, key: Any) -> GenericAlias: ...\n";

/// What is given many at once.
fn described(out: &mut String, surface: &Surface, object: &Object) -> Result<(), String> {
    let (name, matched) = (&object.name, object.marks.list("matched_by"));
    let kinds = surface.unions.get(&format!("Map{name}"));
    head(out, name, None, true, true);
    let docs = docstring(&object.docs, &[], None, "    ");
    let matched: Vec<String> = matched.iter().map(|name| format!("{name:?}")).collect();
    let _ = writeln!(out, "    {docs}\n\n{GENERIC}    __match_args__ = ({})", matched.join(", "));
    if !object.fields.0.iter().any(|field| field.name == "kind") {
        let docs = "The word that tells it from the other items of a loop.";
        attribute(out, "kind", &format!("Literal[{:?}]", object.word), docs);
    }
    for field in object.fields.shown().chain(&object.more) {
        let kind = field_of(surface, &object.fields, field)?;
        let kind = if kind.starts_with('V') { format!("_{kind}") } else { kind };
        attribute(out, &field.name, &kind, &field.docs);
    }
    *out += &render!("python/stubs.pyi#copies");
    kinds.map_or(Ok(()), |kinds| narrowed(out, surface, object, kinds))
}

/// A class for each kind of event, which has the fields that this kind has. Only type checkers see them: a program that has looked at
/// `kind` knows then what else there is.
fn narrowed(out: &mut String, surface: &Surface, object: &Object, kinds: &Union) -> Result<(), String> {
    let Object { name, .. } = object;
    let mut all = Vec::new();
    for (variant, of) in &kinds.variants {
        let docs = docstring(&of.docs, &[], None, "    ");
        let kind = of.kind.as_deref().unwrap_or_default();
        *out += &render!("python/stubs.pyi#narrowed", variant, name, docs, kind);
        // What may be absent is there, or is not, for the whole kind.
        for field in object.fields.shown().filter(|field| field.kind.starts_with("Option<")) {
            let sure = inside(&field.kind, "Option").unwrap_or_default().to_owned();
            let kind = match of.fields.0.iter().find(|own| own.name == field.name) {
                None => "None".to_owned(),
                Some(own) if own.kind.starts_with("Option<") => field_of(surface, &object.fields, field)?,
                Some(_) => field_of(surface, &object.fields, &Member { kind: sure, ..field.clone() })?,
            };
            let kind = if kind.starts_with('V') { format!("_{kind}") } else { kind };
            attribute(out, &field.name, &kind, &field.docs);
        }
        all.push(format!("_{variant}{name}[_V]"));
    }
    *out += &render!("python/stubs.pyi#union", name, all = all.join(" | "));
    Ok(())
}

/// An attribute of a class.
fn attribute(out: &mut String, name: &str, kind: &str, docs: &str) {
    let _ = writeln!(out, "    {name}: {kind}");
    if !docs.is_empty() {
        let _ = writeln!(out, "    {}", docstring(docs, &[], None, "    "));
    }
}

/// The first paragraph of the documentation.
fn summary(attributes: &[syn::Attribute]) -> String {
    docs(attributes).split("\n\n").next().unwrap_or_default().to_owned()
}

fn has(attributes: &[syn::Attribute], name: &str) -> bool {
    attributes.iter().any(|attribute| attribute.path().is_ident(name))
}

/// A class that is written by hand; its name.
fn class(out: &mut String, item: &syn::ItemStruct, items: &[Item]) -> Option<String> {
    let mark = item.attrs.iter().find(|attribute| attribute.path().is_ident("pyclass"))?;
    let (mark, name) = (mark.to_token_stream().to_string(), item.ident.to_string());
    let base =
        mark.split_once("extends = ").map(|(_, rest)| rest.split([',', ')']).next().unwrap_or_default());
    let says = |word: &str| mark.split([' ', ',', '(', ')']).any(|each| each == word);
    head(out, &name, base.map(str::trim), says("subclass"), says("generic"));
    let _ = writeln!(out, "    {}", docstring(&summary(&item.attrs), &[], None, "    "));
    if says("generic") {
        out.push_str(GENERIC);
    }
    for field in &item.fields {
        let shown =
            field.attrs.iter().any(|attribute| attribute.to_token_stream().to_string().contains("(get)"));
        if shown || says("get_all") {
            let name = field.ident.as_ref().map(ToString::to_string).unwrap_or_default();
            attribute(out, &name, &python(&field.ty, "Any"), &summary(&field.attrs));
        }
    }
    for item in items {
        let Item::Impl(item) = item else { continue };
        if !has(&item.attrs, "pymethods") || item.self_ty.to_token_stream().to_string() != name {
            continue;
        }
        for item in &item.items {
            match item {
                ImplItem::Fn(method) => function(out, &method.attrs, &method.sig, "    "),
                ImplItem::Const(constant) => {
                    let of = named(&constant.attrs).unwrap_or_else(|| constant.ident.to_string());
                    let _ = match python(&constant.ty, "") == "str" {
                        true => writeln!(out, "    {of}: ClassVar[str]"),
                        false => writeln!(out, "    {of} = {}", constant.expr.to_token_stream()),
                    };
                }
                _ => {}
            }
        }
    }
    Some(name)
}

/// The name that something has in Python, where it is another one.
fn named(attributes: &[syn::Attribute]) -> Option<String> {
    let mut found = None;
    for attribute in attributes.iter().filter(|attribute| attribute.path().is_ident("pyo3")) {
        let _ = attribute.parse_nested_meta(|meta| {
            if meta.path.is_ident("name") {
                found = Some(meta.value()?.parse::<LitStr>()?.value());
            }
            Ok(())
        });
    }
    found
}

fn function(out: &mut String, attributes: &[syn::Attribute], signature: &syn::Signature, indentation: &str) {
    let name = named(attributes).unwrap_or_else(|| signature.ident.to_string());
    if UNSEEN.contains(&&*name) {
        return;
    }
    let declared = attributes.iter().find_map(|attribute| {
        let list = attribute.meta.require_list().ok().filter(|list| list.path.is_ident("pyo3"))?;
        syn::parse2::<Said>(list.tokens.clone()).ok()
    });
    let returned = match &signature.output {
        syn::ReturnType::Default => "None".to_owned(),
        syn::ReturnType::Type(_, of) => python(of, "Any"),
    };
    let returned = declared.as_ref().and_then(|said| said.returned.clone()).unwrap_or(returned);
    if has(attributes, "getter") {
        attribute(out, &name, &returned, &summary(attributes));
        return;
    }
    let of = |name: &str| {
        signature.inputs.iter().find_map(|input| match input {
            FnArg::Typed(input) if input.pat.to_token_stream().to_string() == name => {
                Some(python(&input.ty, "object"))
            }
            _ => None,
        })
    };
    let mut takes: Vec<String> = match &declared {
        Some(said) => said.takes.iter().map(|each| each.written(&of)).collect(),
        None => signature
            .inputs
            .iter()
            .filter_map(|input| match input {
                FnArg::Typed(input) => {
                    let (name, kind) = (input.pat.to_token_stream().to_string(), python(&input.ty, "object"));
                    (!["py", "slf"].contains(&&*name)).then(|| format!("{name}: {kind}"))
                }
                FnArg::Receiver(_) => None,
            })
            .collect(),
    };
    if name.starts_with("__") && !takes.is_empty() {
        takes.push("/".to_owned());
    }
    let (name, first) = if has(attributes, "new") { ("__new__".to_owned(), "cls") } else { (name, "self") };
    if name == "__new__" {
        takes.retain(|each| each != "/");
    }
    if !indentation.is_empty() {
        takes.insert(0, first.to_owned());
    }
    let inner = format!("{indentation}    ");
    let docs = docstring(&summary(attributes), &[], None, &inner);
    let docs = if docs == "\"\"\"\"\"\"" { "...".to_owned() } else { docs };
    let mut write = |mark: &str, takes: &[String], returned: &str, docs: &str| {
        let takes = takes.join(", ");
        let _ = writeln!(out, "{mark}{indentation}def {name}({takes}) -> {returned}:\n{inner}{docs}");
    };
    // What is given for nothing decides what comes of it.
    if let Some(at) = takes.iter().position(|each| each.contains("_T") && each.ends_with("= None")) {
        let (mut without, mut with) = (takes.clone(), takes);
        let name = without[at].split(':').next().unwrap_or_default().to_owned();
        without[at] = format!("{name}: None = None");
        with[at] = with[at].trim_end_matches(" = None").to_owned();
        let mark = format!("{indentation}@overload\n");
        write(&mark, &without, &returned.replace("_T", "None"), &docs);
        write(&mark, &with, &returned, &docs);
        return;
    }
    write("", &takes, &returned, &docs);
}

/// A type of Rust as Python has it; `other` for what can be anything.
fn python(kind: &syn::Type, other: &str) -> String {
    let text = kind.to_token_stream().to_string().replace(' ', "");
    let text = ["'py,", "'_,", "<'py>", "<'_>", "&'py", "&'static", "&"]
        .iter()
        .fold(text, |text, lifetime| text.replace(lifetime, ""));
    known(&text, other)
}

fn known(kind: &str, other: &str) -> String {
    if let Some(of) =
        inside(kind, "PyResult").or_else(|| inside(kind, "Py")).or_else(|| inside(kind, "Bound"))
    {
        return known(of, other);
    }
    if let Some(of) = inside(kind, "Option") {
        return format!("{} | None", known(of, other));
    }
    match kind {
        "str" | "String" | "Key" => "str",
        "bool" => "bool",
        "f64" => "float",
        "u8" | "u32" | "u64" | "usize" | "i32" => "int",
        "[u8]" | "Vec<u8>" | "PyBytes" => "bytes",
        "()" => "None",
        "PyTuple" => "object",
        "Future" => "Future[Any]",
        "Made" => "_V",
        "Item" => "StreamEvent[_V] | Gap | Deleted",
        "Self" => "Self",
        _ => other,
    }
    .to_owned()
}

/// What `#[pyo3(signature = …)]` says, with types as Python writes them.
struct Said {
    takes: Vec<Taken>,
    returned: Option<String>,
}

struct Taken {
    name: String,
    kind: Option<String>,
    default: Option<String>,
}

impl Taken {
    fn written(&self, of: &impl Fn(&str) -> Option<String>) -> String {
        if self.name == "*" || self.name == "/" {
            return self.name.clone();
        }
        let kind = self.kind.clone().or_else(|| of(self.name.trim_start_matches('*')));
        let default = self.default.as_ref().map(|default| format!(" = {default}")).unwrap_or_default();
        format!("{}: {}{default}", self.name, kind.unwrap_or_else(|| "object".to_owned()))
    }
}

impl Parse for Said {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        // Behind another name, perhaps: `name = "_ask", signature = (op, *args)`.
        while !input.peek(Ident) || input.fork().parse::<Ident>()? != "signature" {
            input.parse::<proc_macro2::TokenTree>()?;
        }
        input.parse::<Ident>()?;
        input.parse::<Token![=]>()?;
        let inner;
        syn::parenthesized!(inner in input);
        let mut takes = Vec::new();
        while !inner.is_empty() {
            takes.push(inner.parse()?);
            let _ = inner.parse::<Option<Token![,]>>()?;
        }
        let returned = match inner.is_empty() && input.peek(Token![->]) {
            true => {
                input.parse::<Token![->]>()?;
                Some(input.parse::<LitStr>()?.value())
            }
            false => None,
        };
        input.parse::<proc_macro2::TokenStream>()?;
        Ok(Self { takes, returned })
    }
}

impl Parse for Taken {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let mark = if input.parse::<Option<Token![*]>>()?.is_some() {
            "*"
        } else if input.parse::<Option<Token![/]>>()?.is_some() {
            "/"
        } else {
            ""
        };
        let name = input.parse::<Option<Ident>>()?.map(|name| name.to_string()).unwrap_or_default();
        let kind = match input.parse::<Option<Token![:]>>()? {
            Some(_) => Some(input.parse::<LitStr>()?.value()),
            None => None,
        };
        let default = match input.parse::<Option<Token![=]>>()? {
            Some(_) => Some(input.parse::<syn::Expr>()?.to_token_stream().to_string()),
            None => None,
        };
        Ok(Self { name: format!("{mark}{name}"), kind, default })
    }
}
