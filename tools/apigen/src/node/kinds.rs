//! Kinds of tasks with their own types: the pool's operations that add a task, with the kind filled in.

use std::fmt::Write as _;
use std::path::Path;

use super::{Node, comment, named, written};
use crate::docs::camel;
use crate::surface::Surface;

const ABOUT: &str = "A kind of task with the types of its payload and its result. Define it once, and use it where tasks are added and where they \
    run. The types are for the compiler: values go through the codec of the pool.";

const CLASS: &str = "export class TaskKind<P, R = void> {
  /** Takes the name that other programs and languages use for the kind. */
  constructor(readonly name: string) {}

  /** Makes a handler for this kind, to be spread into those of `pool.work`. */
  handler(run: (payload: P, job: Job<unknown>, context: HandlerContext) => R | Promise<R>): Record<string, TaskHandler<unknown>> {
    return { [this.name]: (job, context) => run(job.payload as P, job, context) };
  }
";

const TASK: &str = "
/** A task whose result has a type of its own. */
export type TypedTask<P, R> = Omit<Task<P>, \"result\"> & { result(options?: Options.ResultOptions): Promise<R> };
";

/// The whole file, after this head.
pub(super) fn kinds(head: &str, words: &Node, surface: &Surface, root: &Path) -> Result<String, String> {
    let example = std::fs::read_to_string(root.join("docs/examples/task_kind.ts")).ok();
    let mut out = format!("{head}{TASK}\n{}{CLASS}", comment(words, "", ABOUT, example.as_deref()));
    for operation in surface.object("Pool")?.adding_tasks() {
        let (mut takes, mut sends) = (String::new(), String::new());
        for (name, kind) in &operation.arguments[1..] {
            let typed = if kind.is_value() { "P".to_owned() } else { written(surface, kind) };
            let _ = write!(takes, "{}: {typed}, ", named(name, kind));
            let _ = write!(sends, "{}, ", named(name, kind));
        }
        let (name, options) = (camel(&operation.function), operation.options.as_deref().unwrap_or_default());
        let _ = writeln!(
            out,
            "\n/** Does `pool.{name}` for this kind. */\n\
             {name}(pool: Pool<unknown>, {takes}options?: Options.{options}): Promise<TypedTask<P, R>> {{\n\
             return pool.{name}(this.name, {sends}options) as Promise<TypedTask<P, R>>;\n}}"
        );
    }
    Ok(out + "}\n")
}
