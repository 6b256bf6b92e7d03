//! The numbers of `bindings-core/src/layout.rs`.

use std::fmt::Write as _;
use std::process::Command;

use super::pascal;
use crate::docs::camel;
use crate::format::through;
use crate::layout::{Layout, size};
use crate::surface::{Members, Surface};
use crate::template::render;

/// The whole file.
pub(crate) fn format(surface: &Surface) -> Result<String, String> {
    let Layout { numbers, sizes, heads } = &surface.layout;
    let (most, docs) = sizes.get("MOST_DECODED").ok_or("layout.rs has no MOST_DECODED")?;
    let mut out = render!("go/file.go#head", source = "layout.rs", imports = "encoding/binary");
    let numbers: Vec<String> =
        numbers.iter().map(|(name, number)| format!("{} = {number}", is(name))).collect();
    out += &render!("go/format.go#numbers", numbers, docs, most);
    let operations = surface.names_with("names_checkpoint");
    out += &render!("go/format.go#naming_checkpoints", operations);

    heads.iter().try_for_each(|(name, fields)| head(&mut out, name, fields))?;
    through(Command::new("gofmt"), &out)
}

/// What Go calls a number.
fn is(number: &str) -> String {
    pascal(&format!("is_{}", number.to_lowercase())).replacen('I', "i", 1)
}

/// What reads the numbers that stand before the bytes of events and items.
fn head(out: &mut String, name: &str, fields: &Members) -> Result<(), String> {
    let name = name[..1].to_lowercase() + &name[1..];
    let (mut has, mut reads, mut at) = (String::new(), String::new(), 0);
    for field in &fields.0 {
        let called = camel(&field.name);
        let (kind, read) = match field.kind.as_str() {
            "u8" => ("byte", format!("b[{at}]")),
            "u16" => ("int", format!("int(binary.LittleEndian.Uint16(b[{at}:]))")),
            "u32" => ("int", format!("int(binary.LittleEndian.Uint32(b[{at}:]))")),
            "u64" => ("uint64", format!("binary.LittleEndian.Uint64(b[{at}:])")),
            other => return Err(format!("Go has no form for {other} of {name}")),
        };
        let _ = writeln!(has, "{called} {kind}");
        let _ = writeln!(reads, "h.{called} = {read}");
        at += size(&field.kind);
    }
    *out += &render!("go/format.go#head", name, has, at, reads);
    Ok(())
}
