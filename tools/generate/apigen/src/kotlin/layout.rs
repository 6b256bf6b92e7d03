//! The numbers of `bindings-core/src/layout.rs`.

use minijinja::context;

use super::each;
use crate::docs::camel;
use crate::surface::{Member, Surface};
use crate::template::render;

pub(super) fn layout(surface: &Surface) -> Result<String, String> {
    let layout = &surface.layout;
    let (ticket, _) = layout.sizes.get("TICKET").ok_or("layout.rs has no TICKET")?;
    let (read_ahead, _) = layout.sizes.get("READ_AHEAD").ok_or("layout.rs has no READ_AHEAD")?;
    let tags = each(&layout.numbers, |(name, number)| context! { name => name.clone(), number => *number });
    let field = |field: &Member| context! { name => camel(&field.name), kind => field.kind.clone() };
    let heads = each(&layout.heads, |(name, fields)| {
        context! { name => name.clone(), fields => each(&fields.0, field) }
    });
    let adding_work = surface.names_with("adds_work");
    let naming_checkpoints = surface.names_with("names_checkpoint");
    Ok(render!("kotlin/Layout.kt", tags, ticket, read_ahead, heads, adding_work, naming_checkpoints))
}
