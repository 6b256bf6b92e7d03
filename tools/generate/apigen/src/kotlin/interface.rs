//! The description as Kotlin has it: calls with flat parameters, and records whose fields have a [`Kind`].

use super::kind::{Kind, instance};
use crate::surface::{self, Members, Object, Operation, Surface};

/// The options that are an argument by themselves, inside `Defaults`.
const DEFAULTS: &str = "KindOptions";

/// A parameter of a call, or a field of a record.
#[derive(Clone)]
pub(crate) struct Field {
    pub(crate) name: String,
    pub(crate) kind: Kind,
    pub(crate) docs: String,
    pub(crate) is_option: bool,
    /// Whether a call may leave it out.
    pub(crate) has_default: bool,
}

/// An operation, or a part of a transaction.
pub(crate) struct Call<'a> {
    pub(crate) operation: &'a Operation,
    /// Its arguments, and then all of its options.
    pub(crate) parameters: Vec<Field>,
    pub(crate) result: Kind,
}

/// A record, or one form of a record with several.
pub(crate) struct Record {
    pub(crate) name: String,
    pub(crate) docs: String,
    pub(crate) fields: Vec<Field>,
}

/// All calls and records.
pub(crate) struct Interface<'a> {
    pub(crate) surface: &'a Surface,
    pub(crate) functions: Vec<Call<'a>>,
    pub(crate) objects: Vec<(&'a Object, Vec<Call<'a>>)>,
    pub(crate) parts: Vec<Call<'a>>,
    pub(crate) conditions: Vec<Call<'a>>,
    pub(crate) records: Vec<Record>,
    /// The records with several forms, by name.
    pub(crate) tagged: Vec<(&'a str, Vec<Record>)>,
    /// The defaults of a kind of task.
    pub(crate) defaults: Record,
}

impl<'a> Interface<'a> {
    pub(crate) fn new(surface: &'a Surface) -> Result<Self, String> {
        let defaults = surface.options.get(DEFAULTS).ok_or_else(|| format!("there is no {DEFAULTS}"))?;
        let fields = options(&defaults.fields, surface)?;
        let mut all = Self {
            surface,
            functions: surface.functions.iter().map(|it| call(it, "", surface)).collect::<Result<_, _>>()?,
            objects: Vec::new(),
            parts: Vec::new(),
            conditions: Vec::new(),
            records: Vec::new(),
            tagged: Vec::new(),
            defaults: Record { name: DEFAULTS.to_owned(), docs: defaults.docs.clone(), fields },
        };
        surface.objects.iter().try_for_each(|object| all.add(object))?;
        for (name, record) in &surface.records {
            for number in if record.any.is_some() { &["i64", "f64"][..] } else { &[""] } {
                let mut fields = Members(record.fields.0.clone());
                let generic = fields.0.iter_mut().filter(|field| Some(&field.kind) == record.any.as_ref());
                generic.for_each(|field| field.kind = (*number).to_owned());
                all.records.push(self::record(&instance(name, number), &record.docs, &fields, surface)?);
            }
        }
        for (name, union) in &surface.tagged {
            let forms = union.variants.iter().map(|(form, it)| record(form, &it.docs, &it.fields, surface));
            all.tagged.push((name, forms.collect::<Result<_, _>>()?));
        }
        Ok(all)
    }

    fn add(&mut self, object: &'a Object) -> Result<(), String> {
        let surface = self.surface;
        let calls: Result<Vec<_>, _> =
            object.operations.iter().map(|it| call(it, &object.name, surface)).collect();
        let (methods, functions): (Vec<_>, _) = calls?.into_iter().partition(|call| call.operation.on_object);
        self.functions.extend(functions);
        if !methods.is_empty() {
            self.objects.push((object, methods));
        }
        for (calls, operations) in
            [(&mut self.parts, &object.parts), (&mut self.conditions, &object.conditions)]
        {
            for operation in operations {
                let mut parameters = parameters(operation, surface)?;
                parameters.insert(0, field("key", Kind::Text, ""));
                calls.push(Call { operation, parameters, result: Kind::Unit });
            }
        }
        if !object.fields.0.is_empty() {
            self.records.push(record(&object.name, &object.docs, &event_fields(object), surface)?);
        }
        Ok(())
    }

    /// All operations.
    pub(crate) fn calls(&self) -> impl Iterator<Item = &Call<'a>> {
        self.functions.iter().chain(self.objects.iter().flat_map(|(_, calls)| calls))
    }
}

/// The fields of an event that cross. Its payload crosses once, as its value.
fn event_fields(event: &Object) -> Members {
    Members(
        event.fields.0.iter().chain(event.more.iter().filter(|more| more.kind != "Bytes")).cloned().collect(),
    )
}

fn field(name: &str, kind: Kind, docs: &str) -> Field {
    Field { name: name.to_owned(), kind, docs: docs.to_owned(), is_option: false, has_default: false }
}

fn call<'a>(operation: &'a Operation, object: &str, surface: &Surface) -> Result<Call<'a>, String> {
    let placed = |wrong| format!("{}: {wrong}", operation.place);
    let result = if operation.marks.has("snapshot") { object } else { &operation.result };
    let result = Kind::read(result, &operation.function, surface).map_err(placed)?;
    let mut parameters = parameters(operation, surface).map_err(placed)?;
    // The reader of the description calls every `Self` among arguments a step.
    for several in parameters.iter_mut().filter(|it| it.kind == Kind::Many(Box::new(Kind::Written("Step")))) {
        several.kind = Kind::Many(Box::new(Kind::Object(object.to_owned())));
    }
    Ok(Call { operation, parameters, result })
}

fn parameters(operation: &Operation, surface: &Surface) -> Result<Vec<Field>, String> {
    let arguments =
        operation.arguments.iter().map(|(name, kind)| Ok(field(name, Kind::of(kind, name, surface)?, "")));
    arguments.chain(options(surface.options(operation), surface)?.into_iter().map(Ok)).collect()
}

fn options(fields: &[surface::Field], surface: &Surface) -> Result<Vec<Field>, String> {
    let option = |surface::Field { name, kind, docs, .. }: &surface::Field| {
        let option = field(name, Kind::of(kind, name, surface)?, docs);
        Ok(Field { is_option: true, has_default: kind.may_be_absent(), ..option })
    };
    surface.each(fields).into_iter().map(option).collect()
}

fn record(name: &str, docs: &str, members: &Members, surface: &Surface) -> Result<Record, String> {
    let fields = members.shown().map(|member| {
        let kind = match (members.shape_of(member), Kind::read(&member.kind, &member.name, surface)?) {
            (Some(_), Kind::Optional(_)) => Kind::Optional(Box::new(Kind::Shaped)),
            (Some(_), _) => Kind::Shaped,
            (None, kind) => kind,
        };
        Ok(field(&member.name, kind, &member.docs))
    });
    Ok(Record {
        name: name.to_owned(),
        docs: docs.to_owned(),
        fields: fields.collect::<Result<_, String>>()?,
    })
}
