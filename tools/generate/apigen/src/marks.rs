//! The attributes `#[cfg_attr(apigen, …)]` of the description. `bindings-core/src/api/mod.rs` explains each.

use std::collections::BTreeMap;

use proc_macro2::{Span, TokenStream, TokenTree};
use syn::{Attribute, LitStr, Token};

/// The attributes of one item. A flag has an empty value.
#[derive(Clone, Debug, Default)]
pub(crate) struct Marks {
    pub(crate) values: BTreeMap<String, String>,
    /// Their file and line.
    pub(crate) place: String,
}

impl Marks {
    /// The attributes of an item that has none.
    pub(crate) const NONE: &'static Self = &Self { values: BTreeMap::new(), place: String::new() };

    /// Adds the content of an attribute.
    pub(crate) fn read(&mut self, attribute: &Attribute) -> syn::Result<()> {
        attribute.parse_nested_meta(|meta| {
            let name = meta.path.require_ident()?.to_string();
            let value = match meta.input.peek(Token![=]) {
                true => meta.value()?.parse::<LitStr>()?.value(),
                false => String::new(),
            };
            if name != CONDITION && self.values.insert(name.clone(), value).is_some() {
                return Err(meta.error(format!("{name} is given twice")));
            }
            Ok(())
        })
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.values.contains_key(name)
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str)
    }

    /// The words of a value; none if the attribute is absent.
    pub(crate) fn list(&self, name: &str) -> Vec<&str> {
        self.get(name).unwrap_or_default().split_whitespace().collect()
    }

    /// Whether the binding of this language has a form of its own for the item.
    pub(crate) fn is_by_hand(&self, language: &str) -> bool {
        self.list("by_hand").contains(&language)
    }
}

/// The condition of `cfg_attr`, which no build sets.
const CONDITION: &str = "apigen";

/// The places of all attributes for the generator in a piece of source.
pub(crate) fn spans(source: TokenStream) -> Vec<Span> {
    let within = |token| match token {
        TokenTree::Group(group) => spans(group.stream()),
        TokenTree::Ident(word) if word == CONDITION => vec![word.span()],
        _ => Vec::new(),
    };
    source.into_iter().flat_map(within).collect()
}
