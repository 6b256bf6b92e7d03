//! The effects that a retry would repeat. The command and the dashboard name them, and ask first.

use ponos::Result;
use ponos::pool::{CheckpointKind, CheckpointState, ResumeOptions, ResumePlan, Task};
use ponos_macros::boxed;

/// How many steps of a task a question names.
const STEPS_SHOWN: usize = 20;

pub(crate) struct Repeat {
    pub(crate) text: String,
    /// Whether the options ask for just this. Then a script need not confirm it.
    pub(crate) is_meant: bool,
}

impl Repeat {
    /// Of running it again as a new task.
    #[boxed]
    pub(crate) async fn of_new_run(task: &Task) -> Result<Self> {
        let mut checkpoints = task.checkpoints().await?;
        checkpoints.retain(|it| {
            it.state == CheckpointState::Done
                && matches!(it.kind, CheckpointKind::Once | CheckpointKind::Call)
        });
        let names: Vec<_> = checkpoints.into_iter().map(|step| step.name).collect();
        let text =
            if names.is_empty() { "it repeats all that it has done".to_owned() } else { steps_again(&names) };
        Ok(Self { text, is_meant: false })
    }

    /// Of the resume that was planned with these options.
    #[boxed]
    pub(crate) async fn of_resume(
        task: &Task,
        options: &ResumeOptions,
        plan: &ResumePlan,
    ) -> Result<Option<Self>> {
        if plan.repeated.is_empty() {
            return Ok(plan.risk.clone().map(|text| Self { text, is_meant: false }));
        }
        let text = steps_again(&plan.repeated);
        if let Some(risk) = &plan.risk {
            return Ok(Some(Self { text: format!("{risk}; {text}"), is_meant: false }));
        }
        // Who names a failed step wants to repair that, and may not know of the finished ones behind it or in its child.
        let is_named = |name: &String| {
            options.forget_errors || options.forget.iter().chain(&options.forget_from).any(|it| it == name)
        };
        let checkpoints = task.checkpoints().await?;
        let is_repair =
            checkpoints.iter().any(|it| is_named(&it.name) && it.state == CheckpointState::Failed);
        Ok(Some(Self { text, is_meant: !is_repair }))
    }
}

fn steps_again(names: &[String]) -> String {
    let shown: Vec<_> = names.iter().take(STEPS_SHOWN).map(|name| format!("{name:?}")).collect();
    let rest = if names.len() > STEPS_SHOWN { ", …" } else { "" };
    let noun = if names.len() == 1 { "step" } else { "steps" };
    format!("it repeats {} finished {noun} ({}{rest})", names.len(), shown.join(", "))
}
