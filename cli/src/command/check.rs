//! `ponos check`.

use ponos::{ErrorKind, Finding, Severity};
use ponos_macros::boxed;
use serde_json::json;

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::terminal::table::counted;

const COLUMNS: [&str; 5] = ["server?", "subject", "severity", "message", "remedy?"];

#[derive(clap::Args)]
pub(crate) struct Check {
    /// Fail also for warnings, and for what the server does not tell
    #[arg(long)]
    strict: bool,
}

impl Check {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        // A mistake in the URL is not a finding.
        let is_server = matches!(ponos::Settings::parse(context.url()?)?.engine, ponos::EngineUrl::Redis(_));
        let findings = match context.client().await {
            Err(Failure::Api(error)) if is_server && error.kind() == ErrorKind::Invalid => {
                let refusal = json!({ "server": null, "subject": "open", "severity": Severity::Danger.as_str(), "message": error.message(), "remedy": "" });
                context.table(&[refusal], &COLUMNS, "")?;
                return Err(Failure::Failed("programs cannot open this server".to_owned()));
            }
            client => client?.check().await?,
        };
        let row = |Finding { server, subject, severity, message, remedy, .. }: &Finding| json!({ "server": server, "subject": subject, "severity": severity.as_str(), "message": message, "remedy": remedy });
        let is_one_server = findings.windows(2).all(|pair| pair[0].server == pair[1].server);
        context.table(&findings.iter().map(row).collect::<Vec<_>>(), &COLUMNS[is_one_server.into()..], "")?;
        let tolerated = if self.strict { Severity::Ok } else { Severity::Warning };
        match findings.iter().filter(|finding| finding.severity > tolerated).count() {
            0 => Ok(()),
            count => {
                Err(Failure::Failed(format!("the check has found {}", counted(count as u64, "problem"))))
            }
        }
    }
}
