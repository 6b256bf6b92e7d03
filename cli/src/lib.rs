//! The tools of Ponos for operators: the command `ponos`, the dashboard and the sidecar.
//!
//! They use only the public API of the crates [`ponos`] and [`ponos_apps`], so a program can do whatever they do.
#![allow(
    clippy::disallowed_methods,
    reason = "the tools are applications of the core, and are not simulated"
)]

mod command;
mod context;
mod dashboard;
mod doctor;
mod environment;
mod exporter;
mod failure;
mod http;
mod log;
mod password;
mod pool;
mod program;
mod ring_client;
mod sidecar;
mod spelling;
mod survey;
mod terminal;
mod times;
mod view;

pub use dashboard::{Dashboard, DashboardOptions, dashboard, ring_dashboard};
pub use exporter::{serve_metrics, serve_ring_metrics};
#[doc(hidden)]
pub use log::LogLines;
pub use program::run;
