//! The packed form, as `bindings-core/src/layout.rs` has it.

use std::collections::BTreeMap;
use std::path::Path;

use syn::{Expr, Item, ItemStruct, Lit, Type};

use crate::read::docs;
use crate::records::members;
use crate::surface::Members;

const FILE: &str = "bindings-core/src/layout.rs";

/// What it has, by name.
#[derive(Debug, Default)]
pub(crate) struct Layout {
    /// What stands in front of each value.
    pub(crate) numbers: BTreeMap<String, u8>,
    /// How many there are of something, and its documentation.
    pub(crate) sizes: BTreeMap<String, (usize, String)>,
    pub(crate) heads: BTreeMap<String, Members>,
}

impl Layout {
    /// Reads the file.
    pub(crate) fn read(root: &Path) -> Result<Self, String> {
        let text = std::fs::read_to_string(root.join(FILE)).map_err(|error| format!("{FILE}: {error}"))?;
        Self::of(&text).map_err(|error| format!("{FILE}:{}: {error}", error.span().start().line))
    }

    fn of(text: &str) -> syn::Result<Self> {
        let mut layout = Self::default();
        for item in syn::parse_file(text)?.items {
            match item {
                Item::Const(item) => {
                    if let Expr::Lit(literal) = &*item.expr
                        && let Lit::Int(number) = &literal.lit
                    {
                        let name = item.ident.to_string();
                        match &*item.ty {
                            Type::Path(path) if path.path.is_ident("usize") => {
                                layout.sizes.insert(name, (number.base10_parse()?, docs(&item.attrs)));
                            }
                            _ => drop(layout.numbers.insert(name, number.base10_parse()?)),
                        }
                    }
                }
                Item::Macro(item) if item.mac.path.is_ident("head") => {
                    let head: ItemStruct = item.mac.parse_body()?;
                    layout.heads.insert(head.ident.to_string(), members(&head.fields));
                }
                _ => {}
            }
        }
        Ok(layout)
    }
}

/// How many bytes a number of this type has.
pub(crate) fn size(kind: &str) -> usize {
    kind.trim_start_matches('u').parse().map_or(0, |bits: usize| bits / 8)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_and_heads_are_read_in_their_order() {
        let text = "/// Nil.\npub const NIL: u8 = 7;\nhead! {\n/// A head.\npub struct Head { pub kind: u8, pub at: u64, }\n}";
        let layout = Layout::of(text).expect("right");
        assert_eq!(layout.numbers.get("NIL"), Some(&7));
        let sizes: Vec<_> =
            layout.heads["Head"].0.iter().map(|field| (field.name.as_str(), size(&field.kind))).collect();
        assert_eq!(sizes, [("kind", 1), ("at", 8)]);
    }
}
