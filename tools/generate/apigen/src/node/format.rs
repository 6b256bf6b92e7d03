//! The numbers of `bindings-core/src/layout.rs`: what stands in front of values, and the heads of events and items.

use std::fmt::Write as _;

use crate::docs::camel;
use crate::layout::{Layout, size};
use crate::surface::{Member, Members, Surface};
use crate::template::render;

/// The file of the numbers.
pub(super) fn format(surface: &Surface) -> String {
    let Layout { numbers, sizes, .. } = &surface.layout;
    let mut out = render!("node/file.ts#format", schema = surface.schema());
    for (name, number) in numbers {
        let _ = writeln!(out, "export const {name} = {number};");
    }
    out.push('\n');
    for (name, (size, docs)) in sizes {
        let _ = writeln!(out, "/** {docs} */\nexport const {name} = {size};\n");
    }
    out += "/** The operations that give a pool work. */\n";
    let adding_work = surface.names_with("adds_work");
    let _ = writeln!(out, "export const OPERATIONS_ADDING_WORK = new Set([{adding_work}]);");
    out
}

/// The file of the heads.
pub(super) fn heads(surface: &Surface) -> Result<String, String> {
    let mut out = render!("node/file.ts#heads");
    surface.layout.heads.iter().try_for_each(|(name, fields)| head(&mut out, name, fields))?;
    Ok(out)
}

/// A class that reads the numbers before the bytes of events and items. Those that are lengths are of the parts behind the head:
/// it says where these begin, and where the last one ends.
fn head(out: &mut String, name: &str, fields: &Members) -> Result<(), String> {
    let (mut getters, mut parts, mut at) = (String::new(), Vec::new(), 0);
    for Member { name: field, kind, docs } in &fields.0 {
        let (given, read) = match kind.as_str() {
            "u8" => ("number", format!("bytes[this.from + {at}] as number")),
            "u16" => ("number", format!("view.getUint16(this.from + {at}, true)")),
            "u32" => ("number", format!("view.getUint32(this.from + {at}, true)")),
            // A number that goes on for ever.
            "u64" if field == "revision" => ("bigint", format!("view.getBigUint64(this.from + {at}, true)")),
            "u64" => ("number", format!("exact(this.from + {at})")),
            other => return Err(format!("Node has no form for {other} of {name}")),
        };
        if docs.starts_with("The length of") {
            parts.push((camel(field), at));
        } else if field != "free" {
            getters += &render!("node/format.ts#getter", field = camel(field), given, read);
        }
        at += size(kind);
    }
    let ticket = if name == "ItemHead" { " + TICKET" } else { "" };
    let (mut has, mut places, mut place) = (String::new(), String::new(), format!("from + {at}{ticket}"));
    for (part, length) in &parts {
        let _ = writeln!(has, "declare readonly {part}: number;");
        let _ = writeln!(places, "this.{part} = {place};");
        place = format!("this.{part} + of.view.getUint32(from + {length}, true)");
    }
    *out += &render!("node/format.ts#head", name, has, places, place, getters);
    Ok(())
}
