//! Records: what operations give. They are structs of the core, which the description names by `pub use ponos::…`; their fields
//! and documentation are read there.

use std::collections::BTreeMap;
use std::path::Path;

use quote::ToTokens;
use syn::{Fields, Item, UseTree, Visibility};

use crate::read::{docs, is_hidden};
use crate::surface::{Choice, Member, Members, Record, Surface, Union, snake};

/// A record that the description names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Named {
    /// Its whole path.
    pub(crate) path: String,
    pub(crate) name: String,
    /// Where it is named.
    pub(crate) place: String,
}

impl Named {
    /// Its name where it is made.
    fn ident(&self) -> &str {
        self.path.rsplit("::").next().unwrap_or(&self.name)
    }
}

/// The names of a `use`, each behind its path.
pub(crate) fn names(tree: &UseTree, path: &str) -> Vec<(String, String)> {
    match tree {
        UseTree::Path(of) => names(&of.tree, &format!("{path}{}::", of.ident)),
        UseTree::Name(name) => vec![(format!("{path}{}", name.ident), name.ident.to_string())],
        UseTree::Group(group) => group.items.iter().flat_map(|item| names(item, path)).collect(),
        UseTree::Rename(to) => vec![(format!("{path}{}", to.ident), to.rename.to_string())],
        UseTree::Glob(_) => Vec::new(),
    }
}

/// Finds them in the core.
pub(crate) fn read(root: &Path, named: &[Named], surface: &mut Surface) -> Result<(), Vec<String>> {
    let mut found = Found::new();
    if !named.is_empty() {
        // Of two that are equally near, the first one counts.
        for sources in [
            "crates/model",
            "crates/pool-model",
            "crates/ring-model",
            "crates/engine",
            "src",
            "crates/base",
            "crates/handler",
            "crates/ring",
        ] {
            folder(&root.join("core").join(sources), named, surface, &mut found)
                .map_err(|error| vec![error])?;
        }
    }
    surface.merged = surface.records.remove("Merged").unwrap_or_default();
    let lacking: Vec<String> = named
        .iter()
        .filter(|each| !found.contains_key(&each.name))
        .map(|each| {
            format!(
                "{}: the core has no struct {} with public fields, and no such words",
                each.place, each.name
            )
        })
        .collect();
    if lacking.is_empty() { Ok(()) } else { Err(lacking) }
}

/// What is found so far, and how near it is to the module that its name says.
type Found = BTreeMap<String, u8>;

/// Whether this is the one that is meant. Others may have its name elsewhere: the module itself comes first, then its model.
fn is_meant(path: &Path, of: &Named, found: &mut Found) -> bool {
    let module = of.path.split("::").nth(1).unwrap_or_default();
    let is_in =
        |parent: &str| path.ancestors().any(|folder| folder.ends_with(Path::new(parent).join(module)));
    let is_in_model = is_in("core/crates/model/src")
        || path.ancestors().any(|folder| folder.ends_with(format!("core/crates/{module}-model")));
    let nearness = 2 * u8::from(is_in("core/src") || is_in("core/crates/ring/src")) + u8::from(is_in_model);
    let is_meant = found.get(&of.name).is_none_or(|known| nearness > *known);
    if is_meant {
        found.insert(of.name.clone(), nearness);
    }
    is_meant
}

fn folder(path: &Path, named: &[Named], surface: &mut Surface, found: &mut Found) -> Result<(), String> {
    let broken = |error: &dyn std::fmt::Display| format!("{}: {error}", path.display());
    let entries = std::fs::read_dir(path).map_err(|error| broken(&error))?;
    let mut paths: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    for path in paths {
        if path.is_dir() {
            folder(&path, named, surface, found)?;
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let text = std::fs::read_to_string(&path).map_err(|error| broken(&error))?;
            // Most files have none, and need not be understood.
            let has = |each: &Named| {
                ["struct", "enum"].iter().any(|kind| text.contains(&format!("pub {kind} {}", each.ident())))
            };
            if named.iter().any(has) {
                file(&path, &text, named, surface, found).map_err(|error| broken(&error))?;
            }
        }
    }
    Ok(())
}

fn file(
    path: &Path,
    text: &str,
    named: &[Named],
    surface: &mut Surface,
    found: &mut Found,
) -> syn::Result<()> {
    let find = |name: &syn::Ident| named.iter().find(|each| *name == each.ident());
    for item in syn::parse_file(text)?.items {
        match item {
            Item::Struct(item) => {
                let Some(of) = find(&item.ident) else { continue };
                let Fields::Named(fields) = &item.fields else { continue };
                if fields.named.iter().all(|field| matches!(field.vis, Visibility::Public(_)))
                    && is_meant(path, of, found)
                {
                    let kind = surface.records.remove(&of.name).and_then(|record| record.kind);
                    surface.records.insert(of.name.clone(), Record { kind, ..record(&item, of) });
                }
            }
            Item::Enum(item) => {
                let Some(of) = find(&item.ident) else { continue };
                if !is_meant(path, of, found) {
                    continue;
                }
                surface.records.remove(&of.name);
                match choice(&item, &of.path) {
                    Some(choice) => drop(surface.choices.insert(of.name.clone(), choice)),
                    None if item
                        .variants
                        .iter()
                        .any(|variant| matches!(variant.fields, Fields::Named(_))) =>
                    {
                        drop(surface.unions.insert(of.name.clone(), variants(&item)));
                    }
                    None if item.generics.params.is_empty() => surface.starts = variants(&item),
                    None => union(&item, surface),
                }
            }
            _ => {}
        }
    }
    Ok(())
}

pub(crate) fn members(fields: &Fields) -> Members {
    let member = |field: &syn::Field| Member {
        name: field.ident.as_ref().map(ToString::to_string).unwrap_or_default(),
        kind: field.ty.to_token_stream().to_string().replace(' ', ""),
        docs: docs(&field.attrs),
    };
    Members(fields.iter().filter(|field| !is_hidden(&field.attrs)).map(member).collect())
}

/// One of several: each with the word that says which it is.
pub(crate) fn variants(item: &syn::ItemEnum) -> Union {
    let variant = |variant: &syn::Variant| {
        let (name, fields) = (variant.ident.to_string(), members(&variant.fields));
        let kind = Some(snake(&name));
        (name, Record { docs: docs(&variant.attrs), fields, kind, ..Record::default() })
    };
    Union { docs: docs(&item.attrs), variants: item.variants.iter().map(variant).collect() }
}

pub(crate) fn record(item: &syn::ItemStruct, of: &Named) -> Record {
    Record {
        path: of.path.clone(),
        any: item.generics.type_params().next().map(|any| any.ident.to_string()),
        docs: docs(&item.attrs),
        fields: members(&item.fields),
        kind: None,
    }
}

/// The words of an enum, if they are all that it has.
pub(crate) fn choice(item: &syn::ItemEnum, path: &str) -> Option<Choice> {
    let word = |variant: &syn::Variant| {
        matches!(variant.fields, Fields::Unit).then(|| (variant.ident.to_string(), docs(&variant.attrs)))
    };
    let words = item.variants.iter().map(word).collect::<Option<Vec<_>>>()?;
    Some(Choice { path: path.to_owned(), docs: docs(&item.attrs), words })
}

/// What is given in turn, beside events: each is a record that says by a word which of them it is.
fn union(item: &syn::ItemEnum, surface: &mut Surface) {
    surface.items.docs = docs(&item.attrs);
    let event = item.generics.type_params().next().map(|event| event.ident.to_string());
    for variant in &item.variants {
        let name = variant.ident.to_string();
        let (kind, docs) = (Some(snake(&name)), docs(&variant.attrs));
        surface.items.words.push((name.clone(), docs.clone()));
        let of = variant.fields.iter().next().map(|field| field.ty.to_token_stream().to_string());
        if of.is_none() {
            surface.records.insert(name, Record { docs, kind, ..Record::default() });
        } else if of != event {
            // It may be found later, and keeps its kind then.
            surface.records.entry(name).or_default().kind = kind;
        }
    }
}
