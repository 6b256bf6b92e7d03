//! `ponos doctor`.

use std::time::Duration;

use ponos::{ErrorKind, ObjectKind};
use ponos_macros::boxed;
use serde_json::Value;

use crate::context::Context;
use crate::doctor::{self, Problem, Severity};
use crate::failure::{Failure, Outcome, explain};
use crate::survey::survey;
use crate::terminal::table::counted;
use crate::terminal::{self, escape};
use crate::{ring_client, times};

#[derive(clap::Args)]
#[command(after_help = "It prints the worst first, and ends with code 1 if it has found something.")]
pub(crate) struct Doctor {
    /// How long work may wait for a limit or for busy workers; five times that is critical
    #[arg(long, value_name = "TIME", default_value = "1m", value_parser = times::duration)]
    patience: Duration,
    /// Fail only for critical problems
    #[arg(long)]
    critical: bool,
    /// A ring to examine beside the server. For a ring alone, give it as --url
    #[arg(long, value_name = "URL", env = "PONOS_RING", hide_env_values = true, value_parser = crate::environment::url)]
    ring: Option<String>,
}

impl Doctor {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let url = context.url()?;
        let is_ring = url.starts_with("ring:");
        let examined = if is_ring { Ok(Vec::new()) } else { self.of_server(context).await };
        let mut problems = match examined {
            Err(Failure::Api(error))
                if matches!(error.kind(), ErrorKind::Unavailable | ErrorKind::Timeout) =>
            {
                vec![doctor::server_down(explain(&error), url)]
            }
            examined => examined?,
        };
        for url in self.ring.as_deref().into_iter().chain(is_ring.then_some(url)) {
            problems.extend(of_ring(url).await?);
        }
        doctor::sort(&mut problems);
        let views: Vec<Value> = problems.iter().map(Problem::view).collect();
        if context.json {
            terminal::print(&escape::json(&problems.iter().flat_map(Problem::entries).collect()))?;
        } else if views.is_empty() {
            terminal::print("nothing needs attention")?;
        } else {
            views.iter().try_for_each(print)?;
        }
        let mildest = if self.critical { Severity::Critical } else { Severity::Warning };
        match problems.iter().filter(|problem| problem.severity <= mildest).count() {
            0 => Ok(()),
            count => Err(Failure::Failed(format!("found {}", counted(count as u64, "problem")))),
        }
    }

    async fn of_server(&self, context: &Context) -> Outcome<Vec<Problem>> {
        let mut listing = context.listing().await?;
        let findings = context.client().await?.check().await?;
        if listing.objects.is_empty() && listing.unreachable.is_empty() {
            terminal::note(
                "there are no maps, streams or pools; does the URL have the database and prefix of your programs?",
            );
        }
        listing.objects.retain(|object| object.kind != ObjectKind::Map);
        let survey = survey(context.client().await?, &listing.objects, Some(self.patience)).await?;
        let mut problems = [doctor::of_listing(&listing), survey.problems].concat();
        doctor::add_findings(&mut problems, &findings);
        Ok(problems)
    }
}

async fn of_ring(url: &str) -> Outcome<Vec<Problem>> {
    let ring = match ring_client::connect_soon(url).await {
        Err(error) if error.kind() == ErrorKind::Invalid => return Err(error.into()),
        Err(error) => return Ok(vec![doctor::ring::unreachable(&explain(&error))]),
        Ok(ring) => ring,
    };
    let problems = doctor::ring::problems(&ring).await;
    ring.close().await;
    Ok(problems)
}

fn print(problem: &Value) -> Outcome {
    let text = |field: &str| escape::line(problem[field].as_str().unwrap_or_default());
    terminal::print(&format!(
        "{}  {}  {}: {}",
        text("severity"),
        text("cause"),
        text("where"),
        text("reason")
    ))?;
    let remedy = text("remedy");
    if !remedy.is_empty() {
        terminal::print(&format!("  to do: {remedy}"))?;
    }
    let commands = problem["commands"].as_array().into_iter().flatten().filter_map(Value::as_str);
    for (at, command) in commands.enumerate() {
        terminal::print(&format!("  {}: {}", if at == 0 { "run" } else { "or" }, escape::line(command)))?;
    }
    Ok(())
}
