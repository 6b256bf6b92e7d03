//! Kinds of tasks with their own types: the pool's operations that add a task, with the kind filled in.

use std::fmt::Write as _;

use super::{options, pascal, written};
use crate::docs::camel;
use crate::surface::Surface;

const KIND: &str = "
// TaskKind is a kind of task with the types of its payload and its result. Define it once, and use it where tasks are added
// and where they run. Both types cross as JSON, so open the pool with JSON[any]().
type TaskKind[P, R any] struct {
// Name is what other programs and languages call the kind.
Name string
}

// Handler makes a handler for this kind. A payload that is no P is a failure of the task.
func (k TaskKind[P, R]) Handler(run func(ctx context.Context, payload P, job *Job[any]) (R, error)) TaskHandler[any] {
return func(ctx context.Context, job *Job[any]) (any, error) {
payload, err := (&Job[P]{coded[P]{job.handle, JSON[P]()}}).Payload()
if err != nil {
return nil, err
}
return run(ctx, payload, job)
}
}
";

/// Writes the type and its methods.
pub(super) fn kinds(out: &mut String, surface: &Surface) -> Result<(), String> {
    out.push_str(KIND);
    for operation in surface.object("Pool")?.adding_tasks() {
        let (mut takes, mut sends) = (String::new(), String::new());
        for (name, kind) in &operation.arguments[1..] {
            let _ = write!(takes, "{} {}, ", camel(name), if kind.is_value() { "P" } else { written(kind) });
            let _ = write!(sends, "{}, ", camel(name));
        }
        let options = operation.options.as_deref().and_then(|name| options::taken_by(surface, name));
        let options = options.ok_or_else(|| format!("{}: a task without options", operation.place))?;
        let name = pascal(&operation.function);
        let _ = writeln!(
            out,
            "\n// {name} does [Pool.{name}] for this kind. The task has the type of the result: for its payload, use [Pool.Task].\n\
             func (k TaskKind[P, R]) {name}(ctx context.Context, pool *Pool[any], {takes}options ...{options}) (*Task[R], error) {{\n\
             task, err := pool.{name}(ctx, k.Name, {sends}options...)\nif err != nil {{\nreturn nil, err\n}}\n\
             return &Task[R]{{coded[R]{{task.handle, JSON[R]()}}}}, nil\n}}"
        );
    }
    Ok(())
}
