//! What the package sees of its native half, read from its source.

use std::fmt::Write as _;
use std::path::Path;

use quote::ToTokens;
use syn::{Attribute, FnArg, ImplItem, Item, ReturnType, Type};

use super::{Node, comment, formatted};
use crate::docs::camel;
use crate::read::docs;
use crate::types::inside;

const SOURCE: &str = "bindings-node/src";

const HEAD: &str = "// @generated from the source of the native half by `make generate`: its classes, as this package sees them.\n";

/// The whole file.
pub(crate) fn library(root: &Path) -> Result<String, String> {
    let folder = std::fs::read_dir(root.join(SOURCE)).map_err(|error| format!("{SOURCE}: {error}"))?;
    let mut paths: Vec<_> = folder.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    let mut items = Vec::new();
    for path in paths {
        let wrong = |error: &dyn std::fmt::Display| format!("{}: {error}", path.display());
        let text = std::fs::read_to_string(&path).map_err(|error| wrong(&error))?;
        items.extend(syn::parse_file(&text).map_err(|error| wrong(&error))?.items);
    }
    let mut out = HEAD.to_owned();
    for item in &items {
        if let Item::Struct(item) = item
            && is_exported(&item.attrs)
        {
            class(&mut out, item, &items)?;
        }
    }
    formatted(&out, "library", root)
}

fn is_exported(attributes: &[Attribute]) -> bool {
    attributes.iter().any(|attribute| attribute.path().is_ident("napi"))
}

fn class(out: &mut String, class: &syn::ItemStruct, items: &[Item]) -> Result<(), String> {
    let _ = writeln!(
        out,
        "\n{}export declare class {} {{",
        comment(&Node::default(), "", &docs(&class.attrs), None),
        class.ident
    );
    for field in class.fields.iter().filter(|field| matches!(field.vis, syn::Visibility::Public(_))) {
        let name = field.ident.as_ref().map(ToString::to_string).unwrap_or_default();
        let _ = writeln!(
            out,
            "{}{}: {};",
            comment(&Node::default(), "  ", &docs(&field.attrs), None),
            camel(&name),
            written(&field.ty, items)?
        );
    }
    for item in items {
        let Item::Impl(item) = item else { continue };
        if !is_exported(&item.attrs) || class.ident != item.self_ty.to_token_stream().to_string() {
            continue;
        }
        for item in &item.items {
            if let ImplItem::Fn(method) = item
                && is_exported(&method.attrs)
            {
                function(out, &method.attrs, &method.sig, items)?;
            }
        }
    }
    out.push_str("}\n");
    Ok(())
}

fn function(
    out: &mut String,
    attributes: &[Attribute],
    signature: &syn::Signature,
    items: &[Item],
) -> Result<(), String> {
    let mut takes = Vec::new();
    for input in &signature.inputs {
        let FnArg::Typed(input) = input else { continue };
        let kind = written(&input.ty, items)?;
        // Node gives it by itself.
        if kind != "Env" {
            let name = camel(&input.pat.to_token_stream().to_string());
            takes.push(format!("{name}: {}", kind.replace("null", "undefined")));
        }
    }
    let mark = attributes.iter().map(|each| each.to_token_stream().to_string()).collect::<String>();
    let (name, takes) = (camel(&signature.ident.to_string()), takes.join(", "));
    let head = match &signature.output {
        _ if mark.contains("constructor") => format!("constructor({takes})"),
        ReturnType::Default => format!("{name}({takes}): void"),
        ReturnType::Type(_, kind) => format!("{name}({takes}): {}", written(kind, items)?),
    };
    let _ = writeln!(out, "\n{}{head};", comment(&Node::default(), "  ", &docs(attributes), None));
    Ok(())
}

/// A type of Rust as TypeScript has it.
fn written(kind: &Type, items: &[Item]) -> Result<String, String> {
    let text = kind.to_token_stream().to_string().replace(' ', "");
    let text = ["'env,", "'_,", "<'env>", "<'_>", "&'env", "&"]
        .iter()
        .fold(text, |text, lifetime| text.replace(lifetime, ""));
    known(&text, items)
}

fn known(kind: &str, items: &[Item]) -> Result<String, String> {
    if let Some(of) = inside(kind, "Result") {
        return known(of, items);
    }
    if let Some(of) = inside(kind, "Option") {
        return Ok(format!("{} | null", known(of, items)?));
    }
    if let Some((one, other)) = inside(kind, "Either").and_then(|both| both.split_once(',')) {
        return Ok(format!("{} | {}", known(one, items)?, known(other, items)?));
    }
    let named = |item: &Item| matches!(item, Item::Type(item) if item.ident == kind);
    if let Some(Item::Type(item)) = items.iter().find(|item| named(item)) {
        return written(&item.ty, items);
    }
    Ok(match kind {
        "u32" | "f64" => "number",
        "bool" => "boolean",
        "String" | "JsString" => "string",
        "Uint8Array" | "Uint8ArraySlice" => "Uint8Array",
        "Function<(),()>" => "() => void",
        "Env" | "ArrayBuffer" => kind,
        _ => return Err(format!("Node has no type for {kind}: teach node/library.rs")),
    }
    .to_owned())
}
