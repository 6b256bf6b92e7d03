//! The types of what a program holds, and what opens them.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use super::calls::documentation;
use crate::surface::{Object, Operation, Surface, UNCODED};

/// What gives items one after the other: what it gives, and how the end of its loops is told.
struct Feed {
    object: &'static str,
    item: &'static str,
    close: &'static str,
    /// What reads one.
    read: &'static str,
}

const FEEDS: &[Feed] = &[
    Feed {
        object: "Reader",
        item: "Item[T]",
        close: "The error is always nil.",
        read: "return readDelivery(a, r.of(\"reader.next\")).Item",
    },
    Feed {
        object: "MergedReader",
        item: "Merged[T]",
        close: "The streams stay open. The error is always nil.",
        read: "late := a.rest[1]&4 != 0\nof := readDelivery(a, m.codecs...)\nreturn Merged[T]{of.Item, of.Count, late}",
    },
    Feed {
        object: "Sink",
        item: "Delivery[T]",
        close: "",
        read: "delivery := readDelivery(a, s.of(\"sink.next\"))\ndelivery.from = s.handle\nreturn delivery",
    },
    Feed {
        object: "Subscription",
        item: "TopicEvent[T]",
        close: "The error is always nil.",
        read: "return s.of(\"subscription.next\").readTopicEvent(a)",
    },
];

/// Objects whose type has more than a handle and a codec, and is written by hand.
const BY_HAND: &[&str] = &["Client", "Log", "Map", "MergedReader", "Reads", "Step", "Txn", "Watcher"];

/// Objects that call handlers of the program.
const HANDLED: &[&str] = &["Serving", "Worker"];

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
        if !BY_HAND.contains(&&*object.name) && object.fields.0.is_empty() {
            structure(out, object, opening);
        }
        if let Some((Some(by), opening)) = opening {
            opener(out, &mut openers, object, (by, opening));
            options.extend(opening.options.is_some().then(|| option(opening)));
        }
    }
    let options = options.into_iter().collect::<Vec<_>>().join("\n");
    let _ = writeln!(
        out,
        "\n// Opener opens objects by name: a [Client], or a [Scope] of one.\ntype Opener interface {{\n{openers}}}\n\n\
         // CodecOption is an option of all that is opened by name.\ntype CodecOption interface {{\n{options}\n}}"
    );
    surface.functions.iter().filter(|it| it.public).for_each(|operation| begin(out, operation));
    merge(out, surface)?;
    FEEDS.iter().try_for_each(|feed| {
        self::feed(out, surface, surface.object(feed.object)?, feed);
        Ok(())
    })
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
    let _ = match name.as_str() {
        name if UNCODED.contains(&name) => writeln!(out, "\n{docs}type {name} struct{{ *handle }}"),
        name if HANDLED.contains(&name) => writeln!(out, "\n{docs}type {name} struct{{ *handling }}"),
        _ => writeln!(out, "\n{docs}type {name}[T any] struct{{ coded[T] }}"),
    };
    if name == "Task" {
        out.push_str(
            "\nfunc (p *Pool[T]) readTask(a *answer) *Task[T] {\n\
             return &Task[T]{coded[T]{newHandle(a.handle(), p.named), p.codec}}\n}\n",
        );
    }
}

/// The type of the options of an operation.
fn option(operation: &Operation) -> String {
    operation.options.as_deref().unwrap_or("CodecOptions").trim_end_matches('s').to_owned()
}

/// What opens an object by name, and what the object says of that.
fn opener(out: &mut String, openers: &mut String, object: &Object, (by, opening): (&Object, &Operation)) {
    let (Object { name, word, .. }, Operation { function, id, docs, .. }) = (object, opening);
    let (method, on) = (super::pascal(function), &word[..1]);
    let opened = "coded[[]byte]{newHandle(a.handle(), name), codec}";
    // A map of bytes has methods that one with a codec has not, and is inside of it.
    let (own, made, typed, coded) = match name.as_str() {
        "Map" => (
            "Map".to_owned(),
            format!("newMap({opened})"),
            "TypedMap".to_owned(),
            "Map: m, writes: writes[T]{coded[T]{m.reads.handle, codec}}".to_owned(),
        ),
        _ => (
            format!("{name}[[]byte]"),
            format!("&{name}[[]byte]{{{opened}}}"),
            name.clone(),
            format!("coded[T]{{{on}.handle, codec}}"),
        ),
    };
    let option = option(opening);
    let takes = format!("name string, options ...{option}");
    let (receiver, client, opener, places) = match by.name.as_str() {
        "Client" => ("o opener", "o", "Opener", ", in a client or a scope"),
        _ => ("r *Ring", "opener{r.handle, nil}", "*Ring", ""),
    };
    if opener == "Opener" {
        let _ = writeln!(openers, "{method}(ctx context.Context, {takes}) (*{own}, error)");
    }
    let _ = writeln!(
        out,
        "\n{}func ({receiver}) {method}(ctx context.Context, {takes}) (*{own}, error) {{\n\
         codec, given := {client}.opening(named(options))\n\
         read := func(a *answer) *{own} {{ return {made} }}\n\
         return do(ctx, {client}.client, {id:?}, read, name, codec.Name(), given)\n}}\n\n\
         // {name}Of opens a {word} with a codec, as [{}.{method}]{places}; the codec's name is the {word}'s.\n\
         func {name}Of[T any](ctx context.Context, in {opener}, name string, codec Codec[T], options ...{option}) (*{typed}[T], error) {{\n\
         {on}, err := in.{method}(ctx, name, append(slices.Clone(options), CodecNamed(codec.Name()))...)\n\
         if err != nil {{\nreturn nil, err\n}}\nreturn &{typed}[T]{{{coded}}}, nil\n}}",
        documentation(&method, docs),
        by.name
    );
    let receiver = format!("{on} *{}", own.replace("[]byte", "T"));
    let _ = writeln!(
        out,
        "\n// Name is the {word}'s name.\nfunc ({receiver}) Name() string {{ return {on}.name() }}\n\n\
         // Codec is the name of the {word}'s codec.\nfunc ({receiver}) Codec() string {{ return {on}.codec.Name() }}"
    );
    if name != "Map" {
        let _ = writeln!(
            out,
            "\n// String tells the {word}'s name and codec.\n\
             func ({receiver}) String() string {{ return fmt.Sprintf(\"ponos.{name}(%q, %s)\", {on}.Name(), {on}.Codec()) }}"
        );
    }
}

/// What gives a program its first object.
fn begin(out: &mut String, Operation { function, id, options, result, docs, .. }: &Operation) {
    let (name, options) = (super::pascal(function), options.as_deref().unwrap_or_default());
    let handle = "newHandle(a.handle(), \"\")";
    let made = match result.as_str() {
        "Client" => format!("opener{{{handle}, nil}}, strings.SplitN(url, \":\", 2)[0]"),
        _ => handle.to_owned(),
    };
    let _ = writeln!(
        out,
        "\n{}func {name}(ctx context.Context, url string) (*{result}, error) {{ return {name}With(ctx, url, {options}{{}}) }}\n\n\
         // {name}With is as [{name}], with options.\n\
         func {name}With(ctx context.Context, url string, o {options}) (*{result}, error) {{\n\
         start()\nread := func(a *answer) *{result} {{ return &{result}{{{made}}} }}\n\
         return do(ctx, &nothing, {id:?}, read, url, o.record())\n}}",
        documentation(&name, docs)
    );
}

/// What reads several streams as one, each with its own codec.
fn merge(out: &mut String, surface: &Surface) -> Result<(), String> {
    let object = surface.object("MergedReader")?;
    let stream = &surface.object("Stream")?.operations;
    let merge = stream.iter().find(|it| it.result == object.name).ok_or("nothing merges streams")?;
    let _ = writeln!(
        out,
        "\n{}type MergedReader[T any] struct {{\n*handle\ncodecs []coder[T]\n}}\n\n{}\
         func Merge[T any](ctx context.Context, streams []*Stream[T], options ...MergeOption) (*MergedReader[T], error) {{\n\
         var on list\nvar codecs []coder[T]\n\
         for _, stream := range streams {{\n\
         on.add(stream.handle)\ncodecs = append(codecs, stream.of(\"merged.next\"))\n}}\n\
         defer runtime.KeepAlive(streams) // the core knows them by number only\n\
         read := func(a *answer) *MergedReader[T] {{ return &MergedReader[T]{{newHandle(a.handle(), \"\"), codecs}} }}\n\
         return do(ctx, &nothing, {:?}, read, on, named(options))\n}}",
        documentation("MergedReader is", &object.docs),
        documentation("Merge", &merge.docs),
        merge.id
    );
    Ok(())
}

fn feed(out: &mut String, surface: &Surface, object: &Object, Feed { item, close, read, .. }: &Feed) {
    let (name, word) = (&object.name, &object.word);
    let on = &word[..1];
    let receiver = format!("{on} *{name}[T]");
    let (loops, batches, items) = match surface.tagged.contains_key(item.trim_end_matches("[T]")) {
        true => (RECORD_LOOPS, "batches", format!("all({on}.item)")),
        false => (LOOPS, "feed", format!("{on}.item")),
    };
    let _ = writeln!(
        out,
        "\n{}func ({receiver}) Events(ctx context.Context) iter.Seq2[{item}, error] {{\nreturn each({on}.Batches(ctx, 1))\n}}\n\n\
         func ({receiver}) item(a *answer) {item} {{\n{read}\n}}",
        documentation("Events", loops)
    );
    for Operation { function, id, arguments, docs, public, .. } in &object.operations {
        let untold = arguments.iter().any(|(name, _)| name == "untold");
        if function == "next" {
            let _ = writeln!(
                out,
                "\n{}func ({receiver}) Batches(ctx context.Context, max int) iter.Seq2[[]{item}, error] {{\n\
                 return {batches}(ctx, {on}.handle, {id:?}, max, {items})\n}}",
                documentation("Batches", BATCHES)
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
