//! The types of what a program holds, and what opens them.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::calls::documentation;
use super::options::listed;
use crate::surface::{Object, Operation, Surface};
use crate::template::render;
use crate::types::inside;

/// How a program ranges over items.
const LOOPS: &str = "yields what comes next, as it comes: events, and gaps and deletions as news. It waits while there is nothing, or \
while the engine is out of reach. It ends when this or what it reads is closed; or, with an error that [errors.Is] the context's, when ctx is done.

An item is taken when the loop gets it, not before. So leaving the loop, by break, by a panic or because ctx is done, loses \
nothing: the next loop goes on behind the last item that was yielded.

Errors: [ErrInvalid] with an event whose payload the codec cannot read: the loop goes on if it is not left; [ErrInternal], [ErrInvalid] \
without an event if the engine holds what is not ours: the loop ends. Cost: no round trip for new events.";

/// The same for items that are not of a stream.
const RECORD_LOOPS: &str = "yields each event as it comes. It ends when this is closed or its peer has ended; or, with an error that \
[errors.Is] the context's, when ctx is done. Leaving the loop loses nothing: the next loop goes on behind the last event that was yielded.

Errors: [ErrInvalid] with an event whose payload the codec cannot read: the loop goes on if it is not left.";

/// How it takes many at once.
const BATCHES: &str = "is as Events, and yields all that is at hand at once, at most max: the fast way for many. A batch is never empty, \
and the caller's: all of it counts as given. What the codec says is in the items' Err.

Errors: also [ErrInvalid] if max is below 1.";

/// All types, and the functions that open some of them by name.
pub(super) fn objects(out: &mut String, surface: &Surface) -> Result<(), String> {
    let opens = |object: &Object| surface.operations().find(|(_, it)| it.opens() && it.result == object.name);
    let (mut openers, mut options) = (String::new(), BTreeSet::new());
    for object in &surface.objects {
        let opening = opens(object);
        let is_generated = object.methods().next().is_some()
            && !object.marks.has("extended")
            && !object.marks.is_by_hand("go");
        // A feed of several streams has a codec for each: see `merge`.
        if is_generated && object.item() != Some("Merged") {
            structure(out, object, opening);
        }
        if let Some((Some(by), opening)) = opening {
            opener(out, &mut openers, surface, object, (by, opening));
            options.extend(opening.options.is_some().then(|| option(opening)));
        }
    }
    let options = options.into_iter().collect::<Vec<_>>().join("\n");
    *out += &render!("go/objects.go#interfaces", openers, options);
    surface.functions.iter().filter(|it| it.public).for_each(|operation| begin(out, surface, operation));
    merge(out, surface)?;
    for object in surface.objects.iter().filter(|object| !object.marks.is_by_hand("go")) {
        if let Some(item) = object.item() {
            feed(out, surface, object, item);
        }
    }
    Ok(())
}

fn structure(out: &mut String, object: &Object, opening: Option<(Option<&Object>, &Operation)>) {
    let Object { name, blocks, word, .. } = object;
    let mut docs = object.docs.clone();
    // Where several blocks say something else, it holds for some of the methods alone.
    if let [block] = &blocks[..] {
        docs += &format!("\n\n{}", block.trim());
    }
    if let Some((Some(by), Operation { function, .. })) = opening {
        docs += &format!(
            "\n\nT is what a codec makes of the payloads: [{name}Of] opens a {word} with one, [{}.{}] one of bytes.",
            by.name,
            super::pascal(function)
        );
    }
    let docs = documentation(&format!("{name} is"), &docs);
    let uncoded = object.marks.has("uncoded");
    *out += &render!(
        "go/objects.go#object",
        docs,
        name,
        uncoded,
        calls_handlers = object.marks.has("calls_handlers")
    );
}

/// The type of the options of an operation.
fn option(operation: &Operation) -> String {
    operation.options.as_deref().unwrap_or("CodecOptions").trim_end_matches('s').to_owned()
}

/// What opens an object by name, and what the object says of that.
fn opener(
    out: &mut String,
    openers: &mut String,
    surface: &Surface,
    object: &Object,
    (by, opening): (&Object, &Operation),
) {
    let (Object { name, word, .. }, Operation { function, id, docs, .. }) = (object, opening);
    let (method, on) = (super::pascal(function), &word[..1]);
    let opened = "coded[[]byte]{newHandle(a.handle(), name), codec}";
    // A map of bytes has methods that one with a codec has not, and is inside of it.
    let (own, made, typed, coded) = match object.marks.get("extends").map(str::to_lowercase) {
        Some(base) => (
            name.clone(),
            format!("new{name}({opened})"),
            format!("Typed{name}"),
            format!("{name}: {on}, writes: writes[T]{{coded[T]{{{on}.{base}.handle, codec}}}}"),
        ),
        None => (
            format!("{name}[[]byte]"),
            format!("&{name}[[]byte]{{{opened}}}"),
            name.clone(),
            format!("coded[T]{{{on}.handle, codec}}"),
        ),
    };
    let option = option(opening);
    let takes = format!("name string, options ...{option}");
    let (receiver, client, opener, places) = match by.marks.has("scoped") {
        true => ("o opener".to_owned(), "o", "Opener".to_owned(), ", in a client or a scope"),
        false => (format!("r *{}", by.name), "opener{r.handle, nil}", format!("*{}", by.name), ""),
    };
    if by.marks.has("scoped") {
        let _ = writeln!(openers, "// {method} opens a {word}: see [{}.{method}].", by.name);
        let _ = writeln!(openers, "{method}(ctx context.Context, {takes}) (*{own}, error)");
    }
    *out += &render!(
        "go/objects.go#opener",
        docs = documentation(&method, docs) + &listed(surface, opening),
        receiver,
        method,
        takes,
        own,
        client,
        made,
        id,
        name,
        word,
        owner = by.name,
        places,
        opener,
        option,
        typed,
        on,
        coded
    );
    let receiver = format!("{on} *{}", own.replace("[]byte", "T"));
    *out += &render!("go/objects.go#named", word, receiver, on);
    if !object.marks.has("extended") {
        *out += &render!("go/objects.go#string", word, receiver, name, on);
    }
}

/// What gives a program its first object.
fn begin(
    out: &mut String,
    surface: &Surface,
    Operation { function, id, options, result, docs, .. }: &Operation,
) {
    let (name, options) = (super::pascal(function), options.as_deref().unwrap_or_default());
    let handle = "newHandle(a.handle(), \"\")";
    let made = match surface.marks(result).has("scoped") {
        true => format!("opener{{{handle}, nil}}, strings.SplitN(url, \":\", 2)[0]"),
        false => handle.to_owned(),
    };
    *out += &render!(
        "go/objects.go#entry_point",
        docs = documentation(&name, docs),
        name,
        result,
        options,
        made,
        id
    );
}

/// What reads several streams as one, each with its own codec.
fn merge(out: &mut String, surface: &Surface) -> Result<(), String> {
    let (_, merge) = surface
        .operations()
        .find(|(_, it)| surface.item_of(&it.result) == Some("Merged"))
        .ok_or("nothing merges streams")?;
    let object = surface.object(&merge.result)?;
    *out += &render!(
        "go/objects.go#merge",
        type_docs = documentation("MergedReader is", &object.docs),
        docs = documentation("Merge", &merge.docs) + &listed(surface, merge),
        id = merge.id
    );
    Ok(())
}

fn feed(out: &mut String, surface: &Surface, object: &Object, of: &str) {
    let (name, word) = (&object.name, &object.word);
    let on = &word[..1];
    let receiver = format!("{on} *{name}[T]");
    let of = inside(of, "Item").unwrap_or(of);
    let (item, read) = (format!("{of}[T]"), render!("go/objects.go#read_item", of, on, word));
    let close = match of {
        "Delivery" => "",
        "Merged" => "The streams stay open. The error is always nil.",
        _ => "The error is always nil.",
    };
    let (loops, batches, items) = match surface.tagged.contains_key(of) {
        true => (RECORD_LOOPS, "batches", format!("all({on}.item)")),
        false => (LOOPS, "feed", format!("{on}.item")),
    };
    *out += &render!("go/objects.go#events", docs = documentation("Events", loops), receiver, item, on, read);
    for Operation { function, id, arguments, docs, public, .. } in &object.operations {
        let untold = arguments.iter().any(|(name, _)| name == "untold");
        if function == "next" {
            *out += &render!(
                "go/objects.go#batches",
                docs = documentation("Batches", BATCHES),
                receiver,
                item,
                batches,
                on,
                id,
                items
            );
        } else if untold {
            let _ = writeln!(
                out,
                "\n{}func ({receiver}) Position() EventID {{ return local({on}.handle, {id:?}, word[EventID]) }}",
                documentation("Position", docs)
            );
        } else if function == "close" && *public {
            let docs = format!("{docs} Loops that wait end. {close}");
            let _ = writeln!(
                out,
                "\n{}func ({receiver}) Close() error {{ return tell(context.Background(), {on}.handle, {id:?}) }}",
                documentation("Close", docs.trim())
            );
        }
    }
}
