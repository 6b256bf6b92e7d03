//! @generated from `api/` by `make generate`: the operations by name, and their options.
#![allow(deprecated, reason = "deprecated operations still have to work")]

use ponos::model::map::op::Op;
use ponos::{Condition, Error, Result};

use crate::api;
use crate::args::{Args, Argument, Options, Word};
use crate::operation::{Begun, Operation, target, waits};
use crate::plain::{Object, Plain};

/// The operation of this name.
pub(crate) fn find(name: &str) -> Option<&'static Operation> {
    Some(match name {
        "open" => &Operation { name: "open", writes: false, local: false, begin: open },
        "version" => &Operation { name: "version", writes: false, local: false, begin: version },
        "schema" => &Operation { name: "schema", writes: false, local: false, begin: schema },
        "pause" => &Operation { name: "pause", writes: false, local: false, begin: pause },
        "own_codec_step" => {
            &Operation { name: "own_codec_step", writes: false, local: false, begin: own_codec_step }
        }
        "own_codec_mark" => {
            &Operation { name: "own_codec_mark", writes: false, local: false, begin: own_codec_mark }
        }
        "join_ring" => &Operation { name: "join_ring", writes: false, local: false, begin: join_ring },
        "connect_ring" => {
            &Operation { name: "connect_ring", writes: false, local: false, begin: connect_ring }
        }
        "command" => &Operation { name: "command", writes: false, local: false, begin: command },
        "client.ping" => &Operation { name: "client.ping", writes: false, local: false, begin: client_ping },
        "client.durability" => {
            &Operation { name: "client.durability", writes: false, local: false, begin: client_durability }
        }
        "client.authenticate" => &Operation {
            name: "client.authenticate",
            writes: false,
            local: false,
            begin: client_authenticate,
        },
        "client.dashboard" => {
            &Operation { name: "client.dashboard", writes: false, local: false, begin: client_dashboard }
        }
        "client.status" => {
            &Operation { name: "client.status", writes: false, local: false, begin: client_status }
        }
        "client.status_after" => &Operation {
            name: "client.status_after",
            writes: false,
            local: false,
            begin: client_status_after,
        },
        "client.advance" => {
            &Operation { name: "client.advance", writes: false, local: false, begin: client_advance }
        }
        "client.map" => &Operation { name: "client.map", writes: false, local: false, begin: client_map },
        "client.stream" => {
            &Operation { name: "client.stream", writes: false, local: false, begin: client_stream }
        }
        "client.pool" => &Operation { name: "client.pool", writes: false, local: false, begin: client_pool },
        "client.destroy_map" => {
            &Operation { name: "client.destroy_map", writes: true, local: false, begin: client_destroy_map }
        }
        "client.destroy_stream" => &Operation {
            name: "client.destroy_stream",
            writes: true,
            local: false,
            begin: client_destroy_stream,
        },
        "client.destroy_pool" => {
            &Operation { name: "client.destroy_pool", writes: true, local: false, begin: client_destroy_pool }
        }
        "client.close" => {
            &Operation { name: "client.close", writes: false, local: false, begin: client_close }
        }
        "client.objects" => {
            &Operation { name: "client.objects", writes: false, local: false, begin: client_objects }
        }
        "client.check" => {
            &Operation { name: "client.check", writes: false, local: false, begin: client_check }
        }
        "client.map_info" => {
            &Operation { name: "client.map_info", writes: false, local: false, begin: client_map_info }
        }
        "client.map_entries" => {
            &Operation { name: "client.map_entries", writes: false, local: false, begin: client_map_entries }
        }
        "client.export_scope" => &Operation {
            name: "client.export_scope",
            writes: false,
            local: false,
            begin: client_export_scope,
        },
        "client.backup" => {
            &Operation { name: "client.backup", writes: false, local: false, begin: client_backup }
        }
        "client.map_set" => {
            &Operation { name: "client.map_set", writes: true, local: false, begin: client_map_set }
        }
        "client.map_delete" => {
            &Operation { name: "client.map_delete", writes: true, local: false, begin: client_map_delete }
        }
        "client.import_scope" => {
            &Operation { name: "client.import_scope", writes: true, local: false, begin: client_import_scope }
        }
        "client.metrics" => {
            &Operation { name: "client.metrics", writes: false, local: false, begin: client_metrics }
        }
        "client.serve_metrics" => &Operation {
            name: "client.serve_metrics",
            writes: false,
            local: false,
            begin: client_serve_metrics,
        },
        "log" => &Operation { name: "log", writes: false, local: true, begin: log },
        "log.close" => &Operation { name: "log.close", writes: false, local: true, begin: log_close },
        "log.next" => &Operation { name: "log.next", writes: false, local: false, begin: log_next },
        "map.set" => &Operation { name: "map.set", writes: true, local: false, begin: map_set },
        "map.delete" => &Operation { name: "map.delete", writes: true, local: false, begin: map_delete },
        "map.try_set" => &Operation { name: "map.try_set", writes: true, local: false, begin: map_try_set },
        "map.try_delete" => {
            &Operation { name: "map.try_delete", writes: true, local: false, begin: map_try_delete }
        }
        "map.incr" => &Operation { name: "map.incr", writes: true, local: false, begin: map_incr },
        "map.incr_float" => {
            &Operation { name: "map.incr_float", writes: true, local: false, begin: map_incr_float }
        }
        "map.list_append" => {
            &Operation { name: "map.list_append", writes: true, local: false, begin: map_list_append }
        }
        "map.list_append_unique" => &Operation {
            name: "map.list_append_unique",
            writes: true,
            local: false,
            begin: map_list_append_unique,
        },
        "map.list_remove" => {
            &Operation { name: "map.list_remove", writes: true, local: false, begin: map_list_remove }
        }
        "map.set_add" => &Operation { name: "map.set_add", writes: true, local: false, begin: map_set_add },
        "map.set_remove" => {
            &Operation { name: "map.set_remove", writes: true, local: false, begin: map_set_remove }
        }
        "map.touch" => &Operation { name: "map.touch", writes: true, local: false, begin: map_touch },
        "map.clear" => &Operation { name: "map.clear", writes: true, local: false, begin: map_clear },
        "map.clear_if" => {
            &Operation { name: "map.clear_if", writes: true, local: false, begin: map_clear_if }
        }
        "map.destroy" => &Operation { name: "map.destroy", writes: true, local: false, begin: map_destroy },
        "map.txn" => &Operation { name: "map.txn", writes: true, local: false, begin: map_txn },
        "map.get_latest" => {
            &Operation { name: "map.get_latest", writes: false, local: false, begin: map_get_latest }
        }
        "map.sync" => &Operation { name: "map.sync", writes: false, local: false, begin: map_sync },
        "map.wait_for" => {
            &Operation { name: "map.wait_for", writes: false, local: false, begin: map_wait_for }
        }
        "map.release" => &Operation { name: "map.release", writes: false, local: false, begin: map_release },
        "map.close" => &Operation { name: "map.close", writes: false, local: false, begin: map_close },
        "map.watch" => &Operation { name: "map.watch", writes: false, local: false, begin: map_watch },
        "map.status" => &Operation { name: "map.status", writes: false, local: false, begin: map_status },
        "map.snapshot" => {
            &Operation { name: "map.snapshot", writes: false, local: true, begin: map_snapshot }
        }
        "map.position" => {
            &Operation { name: "map.position", writes: false, local: true, begin: map_position }
        }
        "map.get" => &Operation { name: "map.get", writes: false, local: true, begin: map_get },
        "map.entry" => &Operation { name: "map.entry", writes: false, local: true, begin: map_entry },
        "map.contains" => {
            &Operation { name: "map.contains", writes: false, local: true, begin: map_contains }
        }
        "map.len" => &Operation { name: "map.len", writes: false, local: true, begin: map_len },
        "map.keys" => &Operation { name: "map.keys", writes: false, local: true, begin: map_keys },
        "map.entries" => &Operation { name: "map.entries", writes: false, local: true, begin: map_entries },
        "map.prefix" => &Operation { name: "map.prefix", writes: false, local: true, begin: map_prefix },
        "map.range" => &Operation { name: "map.range", writes: false, local: true, begin: map_range },
        "watch.next" => &Operation { name: "watch.next", writes: false, local: false, begin: watch_next },
        "watch.wait" => &Operation { name: "watch.wait", writes: false, local: false, begin: watch_wait },
        "watch.take" => &Operation { name: "watch.take", writes: false, local: false, begin: watch_take },
        "watch.close" => &Operation { name: "watch.close", writes: false, local: true, begin: watch_close },
        "multistore.get" => {
            &Operation { name: "multistore.get", writes: false, local: false, begin: multistore_get }
        }
        "multistore.entries" => {
            &Operation { name: "multistore.entries", writes: false, local: false, begin: multistore_entries }
        }
        "multistore.count" => {
            &Operation { name: "multistore.count", writes: false, local: false, begin: multistore_count }
        }
        "multistore.page" => {
            &Operation { name: "multistore.page", writes: false, local: false, begin: multistore_page }
        }
        "multistore.set" => {
            &Operation { name: "multistore.set", writes: true, local: false, begin: multistore_set }
        }
        "multistore.delete" => {
            &Operation { name: "multistore.delete", writes: true, local: false, begin: multistore_delete }
        }
        "multistore.add" => {
            &Operation { name: "multistore.add", writes: true, local: false, begin: multistore_add }
        }
        "multistore.incr" => {
            &Operation { name: "multistore.incr", writes: true, local: false, begin: multistore_incr }
        }
        "multistore.remove" => {
            &Operation { name: "multistore.remove", writes: true, local: false, begin: multistore_remove }
        }
        "pool.enqueue" => {
            &Operation { name: "pool.enqueue", writes: true, local: false, begin: pool_enqueue }
        }
        "pool.enqueue_many" => {
            &Operation { name: "pool.enqueue_many", writes: true, local: false, begin: pool_enqueue_many }
        }
        "pool.enqueue_batch" => {
            &Operation { name: "pool.enqueue_batch", writes: true, local: false, begin: pool_enqueue_batch }
        }
        "pool.enqueue_batch_with" => &Operation {
            name: "pool.enqueue_batch_with",
            writes: true,
            local: false,
            begin: pool_enqueue_batch_with,
        },
        "pool.complete" => {
            &Operation { name: "pool.complete", writes: true, local: false, begin: pool_complete }
        }
        "pool.fail" => &Operation { name: "pool.fail", writes: true, local: false, begin: pool_fail },
        "pool.dispatch" => {
            &Operation { name: "pool.dispatch", writes: true, local: false, begin: pool_dispatch }
        }
        "pool.reconcile" => {
            &Operation { name: "pool.reconcile", writes: true, local: false, begin: pool_reconcile }
        }
        "pool.reconcile_each" => {
            &Operation { name: "pool.reconcile_each", writes: true, local: false, begin: pool_reconcile_each }
        }
        "pool.notify" => &Operation { name: "pool.notify", writes: true, local: false, begin: pool_notify },
        "pool.ask" => &Operation { name: "pool.ask", writes: true, local: false, begin: pool_ask },
        "pool.stop" => &Operation { name: "pool.stop", writes: true, local: false, begin: pool_stop },
        "pool.schedule" => {
            &Operation { name: "pool.schedule", writes: true, local: false, begin: pool_schedule }
        }
        "pool.backfill" => {
            &Operation { name: "pool.backfill", writes: true, local: false, begin: pool_backfill }
        }
        "pool.unschedule" => {
            &Operation { name: "pool.unschedule", writes: true, local: false, begin: pool_unschedule }
        }
        "pool.limit_tenant" => {
            &Operation { name: "pool.limit_tenant", writes: true, local: false, begin: pool_limit_tenant }
        }
        "pool.limit_kind" => {
            &Operation { name: "pool.limit_kind", writes: true, local: false, begin: pool_limit_kind }
        }
        "pool.limit_key" => {
            &Operation { name: "pool.limit_key", writes: true, local: false, begin: pool_limit_key }
        }
        "pool.limit_tenant_key" => &Operation {
            name: "pool.limit_tenant_key",
            writes: true,
            local: false,
            begin: pool_limit_tenant_key,
        },
        "pool.limit_queue" => {
            &Operation { name: "pool.limit_queue", writes: true, local: false, begin: pool_limit_queue }
        }
        "pool.resume_all" => {
            &Operation { name: "pool.resume_all", writes: true, local: false, begin: pool_resume_all }
        }
        "pool.assign_tenant" => {
            &Operation { name: "pool.assign_tenant", writes: true, local: false, begin: pool_assign_tenant }
        }
        "pool.shutdown" => {
            &Operation { name: "pool.shutdown", writes: true, local: false, begin: pool_shutdown }
        }
        "pool.enqueue_statement" => &Operation {
            name: "pool.enqueue_statement",
            writes: false,
            local: false,
            begin: pool_enqueue_statement,
        },
        "pool.task" => &Operation { name: "pool.task", writes: false, local: false, begin: pool_task },
        "pool.resident" => {
            &Operation { name: "pool.resident", writes: false, local: false, begin: pool_resident }
        }
        "pool.tasks" => &Operation { name: "pool.tasks", writes: false, local: false, begin: pool_tasks },
        "pool.schedule_info" => {
            &Operation { name: "pool.schedule_info", writes: false, local: false, begin: pool_schedule_info }
        }
        "pool.schedules" => {
            &Operation { name: "pool.schedules", writes: false, local: false, begin: pool_schedules }
        }
        "pool.counts" => &Operation { name: "pool.counts", writes: false, local: false, begin: pool_counts },
        "pool.backlog" => {
            &Operation { name: "pool.backlog", writes: false, local: false, begin: pool_backlog }
        }
        "pool.workers" => {
            &Operation { name: "pool.workers", writes: false, local: false, begin: pool_workers }
        }
        "pool.work" => &Operation { name: "pool.work", writes: false, local: false, begin: pool_work },
        "pool.release" => {
            &Operation { name: "pool.release", writes: false, local: false, begin: pool_release }
        }
        "pool.close" => &Operation { name: "pool.close", writes: false, local: false, begin: pool_close },
        "pool.check_enqueue" => {
            &Operation { name: "pool.check_enqueue", writes: false, local: true, begin: pool_check_enqueue }
        }
        "pool.info" => &Operation { name: "pool.info", writes: false, local: false, begin: pool_info },
        "pool.find" => &Operation { name: "pool.find", writes: false, local: false, begin: pool_find },
        "pool.error_groups" => {
            &Operation { name: "pool.error_groups", writes: false, local: false, begin: pool_error_groups }
        }
        "pool.history" => {
            &Operation { name: "pool.history", writes: false, local: false, begin: pool_history }
        }
        "pool.events" => &Operation { name: "pool.events", writes: false, local: false, begin: pool_events },
        "pool.why_key" => {
            &Operation { name: "pool.why_key", writes: false, local: false, begin: pool_why_key }
        }
        "pool.limits" => &Operation { name: "pool.limits", writes: false, local: false, begin: pool_limits },
        "pool.schedule_runs" => {
            &Operation { name: "pool.schedule_runs", writes: false, local: false, begin: pool_schedule_runs }
        }
        "pool.schedule_payload" => &Operation {
            name: "pool.schedule_payload",
            writes: false,
            local: false,
            begin: pool_schedule_payload,
        },
        "pool.resume_where" => {
            &Operation { name: "pool.resume_where", writes: true, local: false, begin: pool_resume_where }
        }
        "pool.cancel_where" => {
            &Operation { name: "pool.cancel_where", writes: true, local: false, begin: pool_cancel_where }
        }
        "pool.delete_where" => {
            &Operation { name: "pool.delete_where", writes: true, local: false, begin: pool_delete_where }
        }
        "pool.pause" => &Operation { name: "pool.pause", writes: true, local: false, begin: pool_pause },
        "pool.resume" => &Operation { name: "pool.resume", writes: true, local: false, begin: pool_resume },
        "pool.pause_schedule" => {
            &Operation { name: "pool.pause_schedule", writes: true, local: false, begin: pool_pause_schedule }
        }
        "pool.resume_schedule" => &Operation {
            name: "pool.resume_schedule",
            writes: true,
            local: false,
            begin: pool_resume_schedule,
        },
        "pool.trigger" => {
            &Operation { name: "pool.trigger", writes: true, local: false, begin: pool_trigger }
        }
        "pool.drain" => &Operation { name: "pool.drain", writes: true, local: false, begin: pool_drain },
        "pool.limit_budget" => {
            &Operation { name: "pool.limit_budget", writes: true, local: false, begin: pool_limit_budget }
        }
        "pool.budgets" => {
            &Operation { name: "pool.budgets", writes: false, local: false, begin: pool_budgets }
        }
        "pool.enqueue_and_notify" => &Operation {
            name: "pool.enqueue_and_notify",
            writes: true,
            local: false,
            begin: pool_enqueue_and_notify,
        },
        "pool.check_replays" => {
            &Operation { name: "pool.check_replays", writes: true, local: false, begin: pool_check_replays }
        }
        "task.id" => &Operation { name: "task.id", writes: false, local: false, begin: task_id },
        "task.is_new" => &Operation { name: "task.is_new", writes: false, local: false, begin: task_is_new },
        "task.info" => &Operation { name: "task.info", writes: false, local: false, begin: task_info },
        "task.next_progress" => {
            &Operation { name: "task.next_progress", writes: false, local: false, begin: task_next_progress }
        }
        "task.wait_ready" => {
            &Operation { name: "task.wait_ready", writes: false, local: false, begin: task_wait_ready }
        }
        "task.payload" => {
            &Operation { name: "task.payload", writes: false, local: false, begin: task_payload }
        }
        "task.result" => &Operation { name: "task.result", writes: false, local: false, begin: task_result },
        "task.cancel" => &Operation { name: "task.cancel", writes: true, local: false, begin: task_cancel },
        "task.resume" => &Operation { name: "task.resume", writes: true, local: false, begin: task_resume },
        "task.resume_with" => {
            &Operation { name: "task.resume_with", writes: true, local: false, begin: task_resume_with }
        }
        "task.why" => &Operation { name: "task.why", writes: false, local: false, begin: task_why },
        "task.headers" => {
            &Operation { name: "task.headers", writes: false, local: false, begin: task_headers }
        }
        "task.attempts" => {
            &Operation { name: "task.attempts", writes: false, local: false, begin: task_attempts }
        }
        "task.logs" => &Operation { name: "task.logs", writes: false, local: false, begin: task_logs },
        "task.run_now" => {
            &Operation { name: "task.run_now", writes: true, local: false, begin: task_run_now }
        }
        "task.delete" => &Operation { name: "task.delete", writes: true, local: false, begin: task_delete },
        "task.signal" => &Operation { name: "task.signal", writes: true, local: false, begin: task_signal },
        "task.signal_statement" => &Operation {
            name: "task.signal_statement",
            writes: false,
            local: false,
            begin: task_signal_statement,
        },
        "task.checkpoints" => {
            &Operation { name: "task.checkpoints", writes: false, local: false, begin: task_checkpoints }
        }
        "task.output" => &Operation { name: "task.output", writes: false, local: false, begin: task_output },
        "task.next_output" => {
            &Operation { name: "task.next_output", writes: false, local: false, begin: task_next_output }
        }
        "task.published" => {
            &Operation { name: "task.published", writes: false, local: false, begin: task_published }
        }
        "task.published_names" => &Operation {
            name: "task.published_names",
            writes: false,
            local: false,
            begin: task_published_names,
        },
        "task.notify" => &Operation { name: "task.notify", writes: true, local: false, begin: task_notify },
        "task.notify_once" => {
            &Operation { name: "task.notify_once", writes: true, local: false, begin: task_notify_once }
        }
        "task.ask" => &Operation { name: "task.ask", writes: true, local: false, begin: task_ask },
        "task.run_again" => {
            &Operation { name: "task.run_again", writes: true, local: false, begin: task_run_again }
        }
        "task.plan_resume" => {
            &Operation { name: "task.plan_resume", writes: false, local: false, begin: task_plan_resume }
        }
        "ring.store" => &Operation { name: "ring.store", writes: false, local: false, begin: ring_store },
        "ring.dashboard" => {
            &Operation { name: "ring.dashboard", writes: false, local: false, begin: ring_dashboard }
        }
        "ring.multistore" => {
            &Operation { name: "ring.multistore", writes: false, local: false, begin: ring_multistore }
        }
        "ring.address" => {
            &Operation { name: "ring.address", writes: false, local: false, begin: ring_address }
        }
        "ring.status" => &Operation { name: "ring.status", writes: false, local: false, begin: ring_status },
        "ring.events" => &Operation { name: "ring.events", writes: false, local: false, begin: ring_events },
        "ring.layout" => &Operation { name: "ring.layout", writes: false, local: false, begin: ring_layout },
        "ring.set_peers" => {
            &Operation { name: "ring.set_peers", writes: false, local: false, begin: ring_set_peers }
        }
        "ring.declare_lost" => {
            &Operation { name: "ring.declare_lost", writes: false, local: false, begin: ring_declare_lost }
        }
        "ring.leave" => &Operation { name: "ring.leave", writes: false, local: false, begin: ring_leave },
        "ring.quit" => &Operation { name: "ring.quit", writes: false, local: false, begin: ring_quit },
        "ring.close" => &Operation { name: "ring.close", writes: false, local: false, begin: ring_close },
        "ring.channel" => {
            &Operation { name: "ring.channel", writes: false, local: false, begin: ring_channel }
        }
        "ring.limiter" => {
            &Operation { name: "ring.limiter", writes: false, local: false, begin: ring_limiter }
        }
        "ring.take_all" => {
            &Operation { name: "ring.take_all", writes: true, local: false, begin: ring_take_all }
        }
        "ring.pubsub" => &Operation { name: "ring.pubsub", writes: false, local: false, begin: ring_pubsub },
        "ring.metrics" => {
            &Operation { name: "ring.metrics", writes: false, local: false, begin: ring_metrics }
        }
        "ring.serve_metrics" => {
            &Operation { name: "ring.serve_metrics", writes: false, local: false, begin: ring_serve_metrics }
        }
        "store.get" => &Operation { name: "store.get", writes: false, local: false, begin: store_get },
        "store.entry" => &Operation { name: "store.entry", writes: false, local: false, begin: store_entry },
        "store.owners" => {
            &Operation { name: "store.owners", writes: false, local: false, begin: store_owners }
        }
        "store.get_many" => {
            &Operation { name: "store.get_many", writes: false, local: false, begin: store_get_many }
        }
        "store.count" => &Operation { name: "store.count", writes: false, local: false, begin: store_count },
        "store.total_bytes" => {
            &Operation { name: "store.total_bytes", writes: false, local: false, begin: store_total_bytes }
        }
        "store.page" => &Operation { name: "store.page", writes: false, local: false, begin: store_page },
        "store.set" => &Operation { name: "store.set", writes: true, local: false, begin: store_set },
        "store.set_many" => {
            &Operation { name: "store.set_many", writes: true, local: false, begin: store_set_many }
        }
        "store.delete" => {
            &Operation { name: "store.delete", writes: true, local: false, begin: store_delete }
        }
        "store.incr" => &Operation { name: "store.incr", writes: true, local: false, begin: store_incr },
        "store.register" => {
            &Operation { name: "store.register", writes: true, local: false, begin: store_register }
        }
        "store.execute" => {
            &Operation { name: "store.execute", writes: true, local: false, begin: store_execute }
        }
        "store.define" => {
            &Operation { name: "store.define", writes: true, local: false, begin: store_define }
        }
        "store.apply" => &Operation { name: "store.apply", writes: true, local: false, begin: store_apply },
        "channel.peers" => {
            &Operation { name: "channel.peers", writes: false, local: false, begin: channel_peers }
        }
        "channel.announcements" => &Operation {
            name: "channel.announcements",
            writes: false,
            local: false,
            begin: channel_announcements,
        },
        "channel.receive" => {
            &Operation { name: "channel.receive", writes: false, local: false, begin: channel_receive }
        }
        "channel.wait" => {
            &Operation { name: "channel.wait", writes: false, local: false, begin: channel_wait }
        }
        "channel.take" => {
            &Operation { name: "channel.take", writes: false, local: false, begin: channel_take }
        }
        "channel.send" => {
            &Operation { name: "channel.send", writes: true, local: false, begin: channel_send }
        }
        "channel.announce" => {
            &Operation { name: "channel.announce", writes: true, local: false, begin: channel_announce }
        }
        "channel.withdraw" => {
            &Operation { name: "channel.withdraw", writes: true, local: false, begin: channel_withdraw }
        }
        "limiter.also" => {
            &Operation { name: "limiter.also", writes: false, local: true, begin: limiter_also }
        }
        "limiter.peek" => {
            &Operation { name: "limiter.peek", writes: false, local: false, begin: limiter_peek }
        }
        "limiter.take" => {
            &Operation { name: "limiter.take", writes: true, local: false, begin: limiter_take }
        }
        "limiter.wait" => {
            &Operation { name: "limiter.wait", writes: true, local: false, begin: limiter_wait }
        }
        "limiter.refund" => {
            &Operation { name: "limiter.refund", writes: true, local: false, begin: limiter_refund }
        }
        "limiter.reset" => {
            &Operation { name: "limiter.reset", writes: true, local: false, begin: limiter_reset }
        }
        "pubsub.publish" => {
            &Operation { name: "pubsub.publish", writes: true, local: false, begin: pubsub_publish }
        }
        "pubsub.subscribe" => {
            &Operation { name: "pubsub.subscribe", writes: false, local: false, begin: pubsub_subscribe }
        }
        "subscription.next" => {
            &Operation { name: "subscription.next", writes: false, local: false, begin: subscription_next }
        }
        "subscription.wait" => {
            &Operation { name: "subscription.wait", writes: false, local: false, begin: subscription_wait }
        }
        "subscription.take" => {
            &Operation { name: "subscription.take", writes: false, local: false, begin: subscription_take }
        }
        "subscription.close" => {
            &Operation { name: "subscription.close", writes: false, local: false, begin: subscription_close }
        }
        "command.name" => {
            &Operation { name: "command.name", writes: false, local: true, begin: command_name }
        }
        "command.key" => &Operation { name: "command.key", writes: false, local: true, begin: command_key },
        "command.payload" => {
            &Operation { name: "command.payload", writes: false, local: true, begin: command_payload }
        }
        "command.now" => &Operation { name: "command.now", writes: false, local: true, begin: command_now },
        "command.state" => {
            &Operation { name: "command.state", writes: false, local: true, begin: command_state }
        }
        "command.ttl" => &Operation { name: "command.ttl", writes: false, local: true, begin: command_ttl },
        "command.keep" => {
            &Operation { name: "command.keep", writes: false, local: true, begin: command_keep }
        }
        "command.delete" => {
            &Operation { name: "command.delete", writes: false, local: true, begin: command_delete }
        }
        "serving.wait" => {
            &Operation { name: "serving.wait", writes: false, local: false, begin: serving_wait }
        }
        "serving.turn" => {
            &Operation { name: "serving.turn", writes: false, local: false, begin: serving_turn }
        }
        "serving.counts" => {
            &Operation { name: "serving.counts", writes: false, local: false, begin: serving_counts }
        }
        "serving.set_concurrency" => &Operation {
            name: "serving.set_concurrency",
            writes: false,
            local: false,
            begin: serving_set_concurrency,
        },
        "serving.ended" => {
            &Operation { name: "serving.ended", writes: false, local: false, begin: serving_ended }
        }
        "serving.close" => {
            &Operation { name: "serving.close", writes: false, local: false, begin: serving_close }
        }
        "sink.ack" => &Operation { name: "sink.ack", writes: true, local: false, begin: sink_ack },
        "sink.nack" => &Operation { name: "sink.nack", writes: true, local: false, begin: sink_nack },
        "sink.term" => &Operation { name: "sink.term", writes: true, local: false, begin: sink_term },
        "sink.ack_with" => {
            &Operation { name: "sink.ack_with", writes: true, local: false, begin: sink_ack_with }
        }
        "sink.next" => &Operation { name: "sink.next", writes: false, local: false, begin: sink_next },
        "sink.wait" => &Operation { name: "sink.wait", writes: false, local: false, begin: sink_wait },
        "sink.take" => &Operation { name: "sink.take", writes: false, local: false, begin: sink_take },
        "sink.progress" => {
            &Operation { name: "sink.progress", writes: false, local: false, begin: sink_progress }
        }
        "sink.stream" => &Operation { name: "sink.stream", writes: false, local: false, begin: sink_stream },
        "sink.stop_reason" => {
            &Operation { name: "sink.stop_reason", writes: false, local: false, begin: sink_stop_reason }
        }
        "sink.check" => &Operation { name: "sink.check", writes: false, local: false, begin: sink_check },
        "sink.close" => &Operation { name: "sink.close", writes: false, local: false, begin: sink_close },
        "step.commit" => &Operation { name: "step.commit", writes: true, local: false, begin: step_commit },
        "stream.publish" => {
            &Operation { name: "stream.publish", writes: true, local: false, begin: stream_publish }
        }
        "stream.publish_batch" => &Operation {
            name: "stream.publish_batch",
            writes: true,
            local: false,
            begin: stream_publish_batch,
        },
        "stream.request" => {
            &Operation { name: "stream.request", writes: true, local: false, begin: stream_request }
        }
        "stream.reply" => {
            &Operation { name: "stream.reply", writes: true, local: false, begin: stream_reply }
        }
        "stream.remove" => {
            &Operation { name: "stream.remove", writes: true, local: false, begin: stream_remove }
        }
        "stream.destroy" => {
            &Operation { name: "stream.destroy", writes: true, local: false, begin: stream_destroy }
        }
        "stream.delete_group" => {
            &Operation { name: "stream.delete_group", writes: true, local: false, begin: stream_delete_group }
        }
        "stream.disband" => {
            &Operation { name: "stream.disband", writes: true, local: false, begin: stream_disband }
        }
        "stream.publish_statement" => &Operation {
            name: "stream.publish_statement",
            writes: false,
            local: false,
            begin: stream_publish_statement,
        },
        "stream.reader" => {
            &Operation { name: "stream.reader", writes: false, local: false, begin: stream_reader }
        }
        "stream.merge" => {
            &Operation { name: "stream.merge", writes: false, local: false, begin: stream_merge }
        }
        "stream.sink" => &Operation { name: "stream.sink", writes: false, local: false, begin: stream_sink },
        "stream.serve" => {
            &Operation { name: "stream.serve", writes: false, local: false, begin: stream_serve }
        }
        "stream.info" => &Operation { name: "stream.info", writes: false, local: false, begin: stream_info },
        "stream.release" => {
            &Operation { name: "stream.release", writes: false, local: false, begin: stream_release }
        }
        "stream.close" => {
            &Operation { name: "stream.close", writes: false, local: false, begin: stream_close }
        }
        "stream.stored_codec" => &Operation {
            name: "stream.stored_codec",
            writes: false,
            local: false,
            begin: stream_stored_codec,
        },
        "stream.events" => {
            &Operation { name: "stream.events", writes: false, local: false, begin: stream_events }
        }
        "stream.group" => {
            &Operation { name: "stream.group", writes: false, local: false, begin: stream_group }
        }
        "stream.history" => {
            &Operation { name: "stream.history", writes: false, local: false, begin: stream_history }
        }
        "stream.preview_seek" => &Operation {
            name: "stream.preview_seek",
            writes: false,
            local: false,
            begin: stream_preview_seek,
        },
        "stream.pending" => {
            &Operation { name: "stream.pending", writes: false, local: false, begin: stream_pending }
        }
        "stream.why" => &Operation { name: "stream.why", writes: false, local: false, begin: stream_why },
        "stream.edit_group" => {
            &Operation { name: "stream.edit_group", writes: true, local: false, begin: stream_edit_group }
        }
        "stream.pause" => {
            &Operation { name: "stream.pause", writes: true, local: false, begin: stream_pause }
        }
        "stream.resume" => {
            &Operation { name: "stream.resume", writes: true, local: false, begin: stream_resume }
        }
        "stream.seek" => &Operation { name: "stream.seek", writes: true, local: false, begin: stream_seek },
        "stream.skip" => &Operation { name: "stream.skip", writes: true, local: false, begin: stream_skip },
        "stream.redrive" => {
            &Operation { name: "stream.redrive", writes: true, local: false, begin: stream_redrive }
        }
        "stream.purge" => {
            &Operation { name: "stream.purge", writes: true, local: false, begin: stream_purge }
        }
        "reader.next" => &Operation { name: "reader.next", writes: false, local: false, begin: reader_next },
        "reader.wait" => &Operation { name: "reader.wait", writes: false, local: false, begin: reader_wait },
        "reader.take" => &Operation { name: "reader.take", writes: false, local: false, begin: reader_take },
        "reader.position" => {
            &Operation { name: "reader.position", writes: false, local: false, begin: reader_position }
        }
        "reader.close" => {
            &Operation { name: "reader.close", writes: false, local: true, begin: reader_close }
        }
        "merged.next" => &Operation { name: "merged.next", writes: false, local: false, begin: merged_next },
        "merged.wait" => &Operation { name: "merged.wait", writes: false, local: false, begin: merged_wait },
        "merged.take" => &Operation { name: "merged.take", writes: false, local: false, begin: merged_take },
        "merged.close" => {
            &Operation { name: "merged.close", writes: false, local: true, begin: merged_close }
        }
        "job.id" => &Operation { name: "job.id", writes: false, local: true, begin: job_id },
        "job.kind" => &Operation { name: "job.kind", writes: false, local: true, begin: job_kind },
        "job.name" => &Operation { name: "job.name", writes: false, local: true, begin: job_name },
        "job.payload" => &Operation { name: "job.payload", writes: false, local: true, begin: job_payload },
        "job.version" => &Operation { name: "job.version", writes: false, local: true, begin: job_version },
        "job.remembers" => {
            &Operation { name: "job.remembers", writes: false, local: true, begin: job_remembers }
        }
        "job.recall" => &Operation { name: "job.recall", writes: false, local: true, begin: job_recall },
        "job.key" => &Operation { name: "job.key", writes: false, local: true, begin: job_key },
        "job.tenant" => &Operation { name: "job.tenant", writes: false, local: true, begin: job_tenant },
        "job.attempt" => &Operation { name: "job.attempt", writes: false, local: true, begin: job_attempt },
        "job.batch_succeeded" => {
            &Operation { name: "job.batch_succeeded", writes: false, local: true, begin: job_batch_succeeded }
        }
        "job.batch_failed" => {
            &Operation { name: "job.batch_failed", writes: false, local: true, begin: job_batch_failed }
        }
        "job.fence" => &Operation { name: "job.fence", writes: false, local: true, begin: job_fence },
        "job.headers" => &Operation { name: "job.headers", writes: false, local: true, begin: job_headers },
        "job.header" => &Operation { name: "job.header", writes: false, local: true, begin: job_header },
        "job.time_left" => {
            &Operation { name: "job.time_left", writes: false, local: true, begin: job_time_left }
        }
        "job.stop_reason" => {
            &Operation { name: "job.stop_reason", writes: false, local: true, begin: job_stop_reason }
        }
        "job.set_timed" => {
            &Operation { name: "job.set_timed", writes: false, local: true, begin: job_set_timed }
        }
        "job.lease_left" => {
            &Operation { name: "job.lease_left", writes: false, local: true, begin: job_lease_left }
        }
        "job.note_late_end" => {
            &Operation { name: "job.note_late_end", writes: false, local: true, begin: job_note_late_end }
        }
        "job.check" => &Operation { name: "job.check", writes: false, local: true, begin: job_check },
        "job.results" => &Operation { name: "job.results", writes: false, local: false, begin: job_results },
        "job.progress" => {
            &Operation { name: "job.progress", writes: true, local: false, begin: job_progress }
        }
        "job.report_ready" => {
            &Operation { name: "job.report_ready", writes: true, local: false, begin: job_report_ready }
        }
        "job.log" => &Operation { name: "job.log", writes: true, local: false, begin: job_log },
        "job.enqueue" => &Operation { name: "job.enqueue", writes: true, local: false, begin: job_enqueue },
        "job.remember" => {
            &Operation { name: "job.remember", writes: true, local: false, begin: job_remember }
        }
        "job.receive" => &Operation { name: "job.receive", writes: true, local: false, begin: job_receive },
        "job.done_with" => {
            &Operation { name: "job.done_with", writes: true, local: false, begin: job_done_with }
        }
        "job.ack_with" => {
            &Operation { name: "job.ack_with", writes: true, local: false, begin: job_ack_with }
        }
        "job.message" => &Operation { name: "job.message", writes: false, local: true, begin: job_message },
        "job.asks" => &Operation { name: "job.asks", writes: false, local: true, begin: job_asks },
        "job.answer" => &Operation { name: "job.answer", writes: false, local: true, begin: job_answer },
        "job.keep" => &Operation { name: "job.keep", writes: false, local: true, begin: job_keep },
        "job.kept" => &Operation { name: "job.kept", writes: false, local: true, begin: job_kept },
        "job.give_up" => &Operation { name: "job.give_up", writes: false, local: true, begin: job_give_up },
        "job.refuse_result" => {
            &Operation { name: "job.refuse_result", writes: false, local: true, begin: job_refuse_result }
        }
        "job.failure_of_return" => &Operation {
            name: "job.failure_of_return",
            writes: false,
            local: true,
            begin: job_failure_of_return,
        },
        "job.is_last_attempt" => {
            &Operation { name: "job.is_last_attempt", writes: false, local: true, begin: job_is_last_attempt }
        }
        "job.retry_after" => {
            &Operation { name: "job.retry_after", writes: false, local: true, begin: job_retry_after }
        }
        "job.decline" => &Operation { name: "job.decline", writes: false, local: true, begin: job_decline },
        "job.postpone" => {
            &Operation { name: "job.postpone", writes: false, local: true, begin: job_postpone }
        }
        "job.leave_open" => {
            &Operation { name: "job.leave_open", writes: false, local: true, begin: job_leave_open }
        }
        "job.sleep" => &Operation { name: "job.sleep", writes: true, local: false, begin: job_sleep },
        "job.wait" => &Operation { name: "job.wait", writes: true, local: false, begin: job_wait },
        "job.first" => &Operation { name: "job.first", writes: true, local: false, begin: job_first },
        "job.call" => &Operation { name: "job.call", writes: true, local: false, begin: job_call },
        "job.start" => &Operation { name: "job.start", writes: true, local: false, begin: job_start },
        "job.join" => &Operation { name: "job.join", writes: true, local: false, begin: job_join },
        "job.join_called" => {
            &Operation { name: "job.join_called", writes: true, local: false, begin: job_join_called }
        }
        "job.once_with" => {
            &Operation { name: "job.once_with", writes: true, local: false, begin: job_once_with }
        }
        "job.once" => &Operation { name: "job.once", writes: true, local: false, begin: job_once },
        "job.end_once" => {
            &Operation { name: "job.end_once", writes: true, local: false, begin: job_end_once }
        }
        "job.token_of" => {
            &Operation { name: "job.token_of", writes: false, local: true, begin: job_token_of }
        }
        "job.again" => &Operation { name: "job.again", writes: false, local: true, begin: job_again },
        "job.abandon_once" => {
            &Operation { name: "job.abandon_once", writes: false, local: true, begin: job_abandon_once }
        }
        "job.blame" => &Operation { name: "job.blame", writes: false, local: true, begin: job_blame },
        "job.report_branches" => {
            &Operation { name: "job.report_branches", writes: false, local: true, begin: job_report_branches }
        }
        "job.keep_place" => {
            &Operation { name: "job.keep_place", writes: false, local: true, begin: job_keep_place }
        }
        "job.check_timeout" => {
            &Operation { name: "job.check_timeout", writes: false, local: true, begin: job_check_timeout }
        }
        "job.adopt" => &Operation { name: "job.adopt", writes: false, local: true, begin: job_adopt },
        "job.output" => &Operation { name: "job.output", writes: true, local: false, begin: job_output },
        "job.publish" => &Operation { name: "job.publish", writes: true, local: false, begin: job_publish },
        "job.spend" => &Operation { name: "job.spend", writes: true, local: false, begin: job_spend },
        "job.settle" => &Operation { name: "job.settle", writes: true, local: false, begin: job_settle },
        "job.hold_kind" => {
            &Operation { name: "job.hold_kind", writes: true, local: false, begin: job_hold_kind }
        }
        "job.hold_tenant" => {
            &Operation { name: "job.hold_tenant", writes: true, local: false, begin: job_hold_tenant }
        }
        "job.gathered" => {
            &Operation { name: "job.gathered", writes: false, local: true, begin: job_gathered }
        }
        "job.end_gathered" => {
            &Operation { name: "job.end_gathered", writes: false, local: true, begin: job_end_gathered }
        }
        "job.next_message" => {
            &Operation { name: "job.next_message", writes: true, local: false, begin: job_next_message }
        }
        "job.is_new" => &Operation { name: "job.is_new", writes: true, local: false, begin: job_is_new },
        "job.assume_new" => {
            &Operation { name: "job.assume_new", writes: true, local: false, begin: job_assume_new }
        }
        "job.now" => &Operation { name: "job.now", writes: true, local: false, begin: job_now },
        "job.uuid" => &Operation { name: "job.uuid", writes: true, local: false, begin: job_uuid },
        "job.dead_letter" => {
            &Operation { name: "job.dead_letter", writes: false, local: false, begin: job_dead_letter }
        }
        "job.until_over" => {
            &Operation { name: "job.until_over", writes: false, local: false, begin: job_until_over }
        }
        "job.answer_to" => {
            &Operation { name: "job.answer_to", writes: false, local: true, begin: job_answer_to }
        }
        "job.cancel_cause" => {
            &Operation { name: "job.cancel_cause", writes: false, local: true, begin: job_cancel_cause }
        }
        "job.rename" => &Operation { name: "job.rename", writes: false, local: true, begin: job_rename },
        "job.blame_cancel" => {
            &Operation { name: "job.blame_cancel", writes: false, local: true, begin: job_blame_cancel }
        }
        "job.skip_call" => {
            &Operation { name: "job.skip_call", writes: false, local: true, begin: job_skip_call }
        }
        "job.note_lost_process" => &Operation {
            name: "job.note_lost_process",
            writes: false,
            local: true,
            begin: job_note_lost_process,
        },
        "job.note_unreadable" => {
            &Operation { name: "job.note_unreadable", writes: false, local: true, begin: job_note_unreadable }
        }
        "job.passes_cancel_on" => &Operation {
            name: "job.passes_cancel_on",
            writes: false,
            local: true,
            begin: job_passes_cancel_on,
        },
        "job.set_backoff" => {
            &Operation { name: "job.set_backoff", writes: false, local: true, begin: job_set_backoff }
        }
        "job.stored_error" => {
            &Operation { name: "job.stored_error", writes: false, local: true, begin: job_stored_error }
        }
        "worker.wait" => &Operation { name: "worker.wait", writes: false, local: false, begin: worker_wait },
        "worker.next_round" => {
            &Operation { name: "worker.next_round", writes: false, local: false, begin: worker_next_round }
        }
        "worker.turn" => &Operation { name: "worker.turn", writes: false, local: false, begin: worker_turn },
        "worker.finish" => {
            &Operation { name: "worker.finish", writes: false, local: false, begin: worker_finish }
        }
        "worker.running" => {
            &Operation { name: "worker.running", writes: false, local: false, begin: worker_running }
        }
        "worker.ended" => {
            &Operation { name: "worker.ended", writes: false, local: false, begin: worker_ended }
        }
        "worker.close" => {
            &Operation { name: "worker.close", writes: false, local: false, begin: worker_close }
        }
        _ => return None,
    })
}

/// The operations that give a pool work.
pub const OPERATIONS_ADDING_WORK: &[&str] = &[
    "pool.enqueue",
    "pool.enqueue_many",
    "pool.enqueue_batch",
    "pool.enqueue_batch_with",
    "pool.dispatch",
    "pool.notify",
    "pool.enqueue_and_notify",
    "task.notify",
    "task.notify_once",
    "task.run_again",
];

fn open(_: &Object, args: &mut Args) -> Result<Begun> {
    let url = args.take("the url")?;
    let options = args.options()?;
    Ok(waits(api::open(url, options)))
}

fn version(_: &Object, _: &mut Args) -> Result<Begun> {
    Ok(Begun::Ready(api::version()?.into()))
}

fn schema(_: &Object, _: &mut Args) -> Result<Begun> {
    Ok(Begun::Ready(api::schema()?.into()))
}

fn pause(_: &Object, _: &mut Args) -> Result<Begun> {
    Ok(waits(api::pause()))
}

fn own_codec_step(_: &Object, args: &mut Args) -> Result<Begun> {
    let goal = args.take("the goal")?;
    let codec = args.take("the codec")?;
    let input = args.take("the input")?;
    let outcomes = args.take("outcomes")?;
    let answers = args.take("answers")?;
    Ok(Begun::Ready(api::own_codec_step(goal, codec, input, outcomes, answers)?.into()))
}

fn own_codec_mark(_: &Object, _: &mut Args) -> Result<Begun> {
    Ok(Begun::Ready(api::own_codec_mark()?.into()))
}

fn join_ring(_: &Object, args: &mut Args) -> Result<Begun> {
    let url = args.take("the url")?;
    let options = args.options()?;
    Ok(waits(api::join_ring(url, options)))
}

fn connect_ring(_: &Object, args: &mut Args) -> Result<Begun> {
    let url = args.take("the url")?;
    let options = args.options()?;
    Ok(waits(api::connect_ring(url, options)))
}

fn command(_: &Object, args: &mut Args) -> Result<Begun> {
    let words = args.take("words")?;
    let has_worker = args.take("the has_worker")?;
    Ok(Begun::Ready(api::command(words, has_worker)?.into()))
}

fn client_ping(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    Ok(waits(on.ping()))
}

fn client_durability(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    Ok(waits(on.durability()))
}

fn client_authenticate(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let user = args.take("the user")?;
    let password = args.take("the password")?;
    Ok(waits(on.authenticate(user, password)))
}

fn client_dashboard(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let options = args.options()?;
    Ok(waits(on.dashboard(options)))
}

fn client_status(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    Ok(Begun::Ready(on.status()?.into()))
}

fn client_status_after(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let known = args.take("the known")?;
    Ok(waits(on.status_after(known)))
}

fn client_advance(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let by = args.take("by")?;
    Ok(waits(on.advance(by)))
}

fn client_map(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    let options = args.options()?;
    Ok(waits(on.map(name, codec, options)))
}

fn client_stream(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    let options = args.options()?;
    Ok(waits(on.stream(name, codec, options)))
}

fn client_pool(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    let options = args.options()?;
    Ok(waits(on.pool(name, codec, options)))
}

fn client_destroy_map(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.destroy_map(name, options)))
}

fn client_destroy_stream(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.destroy_stream(name, options)))
}

fn client_destroy_pool(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.destroy_pool(name, options)))
}

fn client_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    Ok(waits(on.close()))
}

fn client_objects(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    Ok(waits(on.objects()))
}

fn client_check(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    Ok(waits(on.check()))
}

fn client_map_info(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let scope = args.take("the scope")?;
    let name = args.take("the name")?;
    Ok(waits(on.map_info(scope, name)))
}

fn client_map_entries(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let scope = args.take("the scope")?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.map_entries(scope, name, options)))
}

fn client_export_scope(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let scope = args.take("the scope")?;
    let path = args.take("the path")?;
    Ok(waits(on.export_scope(scope, path)))
}

fn client_backup(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let path = args.take("the path")?;
    Ok(waits(on.backup(path)))
}

fn client_map_set(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let scope = args.take("the scope")?;
    let name = args.take("the name")?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.map_set(scope, name, key, value, options)))
}

fn client_map_delete(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let scope = args.take("the scope")?;
    let name = args.take("the name")?;
    let key = args.take("the key")?;
    Ok(waits(on.map_delete(scope, name, key)))
}

fn client_import_scope(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let scope = args.take("the scope")?;
    let path = args.take("the path")?;
    let options = args.options()?;
    Ok(waits(on.import_scope(scope, path, options)))
}

fn client_metrics(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let options = args.options()?;
    Ok(waits(on.metrics(options)))
}

fn client_serve_metrics(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Client = target(on)?;
    let listen = args.take("the listen")?;
    let options = args.options()?;
    Ok(waits(on.serve_metrics(listen, options)))
}

fn log(_: &Object, args: &mut Args) -> Result<Begun> {
    let level = args.take("the level")?;
    Ok(Begun::Ready(api::Log::listen(level)?.into()))
}

fn log_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Log = target(on)?;
    Ok(Begun::Ready(on.close()?.into()))
}

fn log_next(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Log = target(on)?;
    Ok(waits(on.next()))
}

fn map_set(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.set(key, value, options)))
}

fn map_delete(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.delete(key, options)))
}

fn map_try_set(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.try_set(key, value, options)))
}

fn map_try_delete(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.try_delete(key, options)))
}

fn map_incr(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let by = args.take("by")?;
    let options = args.options()?;
    Ok(waits(on.incr(key, by, options)))
}

fn map_incr_float(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let by = args.take("by")?;
    let options = args.options()?;
    Ok(waits(on.incr_float(key, by, options)))
}

fn map_list_append(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let items = args.take("items")?;
    Ok(waits(on.list_append(key, items)))
}

fn map_list_append_unique(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let items = args.take("items")?;
    Ok(waits(on.list_append_unique(key, items)))
}

fn map_list_remove(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let items = args.take("items")?;
    Ok(waits(on.list_remove(key, items)))
}

fn map_set_add(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let items = args.take("items")?;
    Ok(waits(on.set_add(key, items)))
}

fn map_set_remove(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let items = args.take("items")?;
    Ok(waits(on.set_remove(key, items)))
}

fn map_touch(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let ttl = args.take("ttl")?;
    Ok(waits(on.touch(key, ttl)))
}

fn map_clear(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    Ok(waits(on.clear()))
}

fn map_clear_if(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.clear_if(key, options)))
}

fn map_destroy(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    Ok(waits(on.destroy()))
}

fn map_txn(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let compare = args.take("compare")?;
    let then = args.take("then")?;
    let otherwise = args.take("otherwise")?;
    Ok(waits(on.txn(compare, then, otherwise)))
}

fn map_get_latest(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let key = args.take("the key")?;
    Ok(waits(on.get_latest(key)))
}

fn map_sync(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    Ok(waits(on.sync()))
}

fn map_wait_for(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let revision = args.take("the revision")?;
    Ok(waits(on.wait_for(revision)))
}

fn map_release(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    Ok(waits(on.release()))
}

fn map_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    Ok(waits(on.close()))
}

fn map_watch(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    let filter = args.take("the filter")?;
    let options = args.options()?;
    Ok(Begun::Ready(on.watch(filter, options)?.into()))
}

fn map_status(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Map = target(on)?;
    Ok(Begun::Ready(on.status()?.into()))
}

fn map_snapshot(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    Ok(Begun::Ready(on.snapshot()?.into()))
}

fn map_position(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    Ok(Begun::Ready(on.position()?.into()))
}

fn map_get(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    let key = args.take("the key")?;
    Ok(Begun::Ready(on.get(key)?.into()))
}

fn map_entry(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    let key = args.take("the key")?;
    Ok(Begun::Ready(on.entry(key)?.into()))
}

fn map_contains(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    let key = args.take("the key")?;
    Ok(Begun::Ready(on.contains(key)?.into()))
}

fn map_len(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    Ok(Begun::Ready(on.size()?.into()))
}

fn map_keys(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    Ok(Begun::Ready(on.keys()?.into()))
}

fn map_entries(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    Ok(Begun::Ready(on.entries()?.into()))
}

fn map_prefix(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    let prefix = args.take("the prefix")?;
    Ok(Begun::Ready(on.prefix(prefix)?.into()))
}

fn map_range(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reads = target(on)?;
    let start = args.take("the start")?;
    let end = args.take("the end")?;
    Ok(Begun::Ready(on.range(start, end)?.into()))
}

fn watch_next(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Watcher = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.next(max)))
}

fn watch_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Watcher = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.wait(max)))
}

fn watch_take(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Watcher = target(on)?;
    let max = args.take("max")?;
    Ok(Begun::Ready(on.take(max)?.into()))
}

fn watch_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Watcher = target(on)?;
    Ok(Begun::Ready(on.close()?.into()))
}

fn multistore_get(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.get(key, options)))
}

fn multistore_entries(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.entries(key, options)))
}

fn multistore_count(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.count(key, options)))
}

fn multistore_page(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let after = args.take("the after")?;
    Ok(waits(on.page(after)))
}

fn multistore_set(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.set(key, value, options)))
}

fn multistore_delete(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.delete(key, options)))
}

fn multistore_add(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.add(key, value, options)))
}

fn multistore_incr(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let by = args.take("by")?;
    let options = args.options()?;
    Ok(waits(on.incr(key, by, options)))
}

fn multistore_remove(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Multistore = target(on)?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.remove(key, value, options)))
}

fn pool_enqueue(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.enqueue(kind, payload, options)))
}

fn pool_enqueue_many(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payloads = args.take("payloads")?;
    let options = args.options()?;
    Ok(waits(on.enqueue_many(kind, payloads, options)))
}

fn pool_enqueue_batch(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payloads = args.take("payloads")?;
    let then = args.take("the then")?;
    let then_payload = args.take("the then_payload")?;
    let options = args.options()?;
    Ok(waits(on.enqueue_batch(kind, payloads, then, then_payload, options)))
}

fn pool_enqueue_batch_with(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payloads = args.take("payloads")?;
    let then = args.take("the then")?;
    let then_payload = args.take("the then_payload")?;
    let options = args.options()?;
    Ok(waits(on.enqueue_batch_with(kind, payloads, then, then_payload, options)))
}

fn pool_complete(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let token = args.take("the token")?;
    let result = args.take("the result")?;
    Ok(waits(on.complete(token, result)))
}

fn pool_fail(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let token = args.take("the token")?;
    let reason = args.take("the reason")?;
    Ok(waits(on.fail(token, reason)))
}

fn pool_dispatch(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let key = args.take("the key")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.dispatch(kind, key, payload, options)))
}

fn pool_reconcile(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let keys = args.take("keys")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.reconcile(kind, keys, payload, options)))
}

fn pool_reconcile_each(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payloads = args.take("the payloads")?;
    let options = args.options()?;
    Ok(waits(on.reconcile_each(kind, payloads, options)))
}

fn pool_notify(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let key = args.take("the key")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.notify(key, payload, options)))
}

fn pool_ask(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let key = args.take("the key")?;
    let payload = args.take("the payload")?;
    let within = args.take("within")?;
    let options = args.options()?;
    Ok(waits(on.ask(key, payload, within, options)))
}

fn pool_stop(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.stop(key, options)))
}

fn pool_schedule(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.schedule(name, kind, payload, options)))
}

fn pool_backfill(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let start = args.take("the start")?;
    let end = args.take("the end")?;
    let options = args.options()?;
    Ok(waits(on.backfill(name, start, end, options)))
}

fn pool_unschedule(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.unschedule(name, options)))
}

fn pool_limit_tenant(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let tenant = args.take("the tenant")?;
    let options = args.options()?;
    Ok(waits(on.limit_tenant(tenant, options)))
}

fn pool_limit_kind(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let options = args.options()?;
    Ok(waits(on.limit_kind(kind, options)))
}

fn pool_limit_key(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.limit_key(key, options)))
}

fn pool_limit_tenant_key(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let tenant = args.take("the tenant")?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.limit_tenant_key(tenant, key, options)))
}

fn pool_limit_queue(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.limit_queue(options)))
}

fn pool_resume_all(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let state = args.take("the state")?;
    let max = args.take("max")?;
    Ok(waits(on.resume_all(state, max)))
}

fn pool_assign_tenant(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let tenant = args.take("the tenant")?;
    let group = args.take("the group")?;
    Ok(waits(on.assign_tenant(tenant, group)))
}

fn pool_shutdown(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.shutdown()))
}

fn pool_enqueue_statement(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(Begun::Ready(on.enqueue_statement(kind, payload, options)?.into()))
}

fn pool_task(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let id = args.take("the id")?;
    Ok(Begun::Ready(on.task(id)?.into()))
}

fn pool_resident(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.resident(key, options)))
}

fn pool_tasks(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let state = args.take("the state")?;
    let max = args.take("max")?;
    Ok(waits(on.tasks(state, max)))
}

fn pool_schedule_info(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.schedule_info(name, options)))
}

fn pool_schedules(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.schedules()))
}

fn pool_counts(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.counts()))
}

fn pool_backlog(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.backlog()))
}

fn pool_workers(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.workers()))
}

fn pool_work(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kinds = args.take("kinds")?;
    let options = args.options()?;
    Ok(waits(on.work(kinds, options)))
}

fn pool_release(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.release()))
}

fn pool_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.close()))
}

fn pool_check_enqueue(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(Begun::Ready(on.check_enqueue(kind, payload, options)?.into()))
}

fn pool_info(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.info()))
}

fn pool_find(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.find(options)))
}

fn pool_error_groups(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.error_groups(options)))
}

fn pool_history(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.history()))
}

fn pool_events(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.events(options)))
}

fn pool_why_key(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.why_key(key, options)))
}

fn pool_limits(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.limits()))
}

fn pool_schedule_runs(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.schedule_runs(name, options)))
}

fn pool_schedule_payload(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.schedule_payload(name, options)))
}

fn pool_resume_where(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.resume_where(options)))
}

fn pool_cancel_where(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.cancel_where(options)))
}

fn pool_delete_where(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.delete_where(options)))
}

fn pool_pause(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.pause(options)))
}

fn pool_resume(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let options = args.options()?;
    Ok(waits(on.resume(options)))
}

fn pool_pause_schedule(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.pause_schedule(name, options)))
}

fn pool_resume_schedule(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.resume_schedule(name, options)))
}

fn pool_trigger(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.trigger(name, options)))
}

fn pool_drain(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let worker = args.take("the worker")?;
    Ok(waits(on.drain(worker)))
}

fn pool_limit_budget(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.limit_budget(name, options)))
}

fn pool_budgets(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.budgets()))
}

fn pool_enqueue_and_notify(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let name = args.take("the name")?;
    let message = args.take("the message")?;
    let options = args.options()?;
    Ok(waits(on.enqueue_and_notify(kind, payload, name, message, options)))
}

fn pool_check_replays(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Pool = target(on)?;
    Ok(waits(on.check_replays()))
}

fn task_id(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(Begun::Ready(on.id()?.into()))
}

fn task_is_new(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(Begun::Ready(on.is_new()?.into()))
}

fn task_info(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.info()))
}

fn task_next_progress(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let seen = args.take("the seen")?;
    Ok(waits(on.next_progress(seen)))
}

fn task_wait_ready(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let within = args.take("within")?;
    Ok(waits(on.wait_ready(within)))
}

fn task_payload(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.payload()))
}

fn task_result(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let options = args.options()?;
    Ok(waits(on.result(options)))
}

fn task_cancel(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.cancel()))
}

fn task_resume(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let options = args.options()?;
    Ok(waits(on.resume(options)))
}

fn task_resume_with(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.resume_with(payload, options)))
}

fn task_why(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.why()))
}

fn task_headers(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.headers()))
}

fn task_attempts(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.attempts()))
}

fn task_logs(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.logs()))
}

fn task_run_now(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.run_now()))
}

fn task_delete(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.delete()))
}

fn task_signal(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let name = args.take("the name")?;
    let value = args.take("the value")?;
    Ok(waits(on.signal(name, value)))
}

fn task_signal_statement(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let name = args.take("the name")?;
    let value = args.take("the value")?;
    Ok(Begun::Ready(on.signal_statement(name, value)?.into()))
}

fn task_checkpoints(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.checkpoints()))
}

fn task_output(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.output()))
}

fn task_next_output(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let after = args.take("the after")?;
    let options = args.options()?;
    Ok(waits(on.next_output(after, options)))
}

fn task_published(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let name = args.take("the name")?;
    let options = args.options()?;
    Ok(waits(on.published(name, options)))
}

fn task_published_names(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.published_names()))
}

fn task_notify(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let name = args.take("the name")?;
    let value = args.take("the value")?;
    Ok(waits(on.notify(name, value)))
}

fn task_notify_once(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let name = args.take("the name")?;
    let value = args.take("the value")?;
    let dedup_id = args.take("the dedup_id")?;
    Ok(waits(on.notify_once(name, value, dedup_id)))
}

fn task_ask(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let name = args.take("the name")?;
    let value = args.take("the value")?;
    let within = args.take("within")?;
    Ok(waits(on.ask(name, value, within)))
}

fn task_run_again(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    Ok(waits(on.run_again()))
}

fn task_plan_resume(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Task = target(on)?;
    let options = args.options()?;
    Ok(waits(on.plan_resume(options)))
}

fn ring_store(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    let options = args.options()?;
    Ok(waits(on.store(name, codec, options)))
}

fn ring_dashboard(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let options = args.options()?;
    Ok(waits(on.dashboard(options)))
}

fn ring_multistore(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    let options = args.options()?;
    Ok(waits(on.multistore(name, codec, options)))
}

fn ring_address(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(Begun::Ready(on.address()?.into()))
}

fn ring_status(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(waits(on.status()))
}

fn ring_events(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let after = args.take("the after")?;
    Ok(waits(on.events(after)))
}

fn ring_layout(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(waits(on.layout()))
}

fn ring_set_peers(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let peers = args.take("peers")?;
    Ok(waits(on.set_peers(peers)))
}

fn ring_declare_lost(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let peers = args.take("peers")?;
    Ok(waits(on.declare_lost(peers)))
}

fn ring_leave(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(waits(on.leave()))
}

fn ring_quit(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(waits(on.quit()))
}

fn ring_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(waits(on.close()))
}

fn ring_channel(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    Ok(waits(on.channel(name, codec)))
}

fn ring_limiter(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let name = args.take("the name")?;
    let count = args.take("the count")?;
    let per = args.take("per")?;
    let options = args.options()?;
    Ok(waits(on.limiter(name, count, per, options)))
}

fn ring_take_all(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let parts = args.take("parts")?;
    Ok(waits(on.take_all(parts)))
}

fn ring_pubsub(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let name = args.take("the name")?;
    let codec = args.take("the codec")?;
    Ok(waits(on.pubsub(name, codec)))
}

fn ring_metrics(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    Ok(waits(on.metrics()))
}

fn ring_serve_metrics(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Ring = target(on)?;
    let listen = args.take("the listen")?;
    Ok(waits(on.serve_metrics(listen)))
}

fn store_get(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.get(key, options)))
}

fn store_entry(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.entry(key, options)))
}

fn store_owners(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.owners(key, options)))
}

fn store_get_many(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let keys = args.take("keys")?;
    let options = args.options()?;
    Ok(waits(on.get_many(keys, options)))
}

fn store_count(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    Ok(waits(on.count()))
}

fn store_total_bytes(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    Ok(waits(on.total_bytes()))
}

fn store_page(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let after = args.take("the after")?;
    Ok(waits(on.page(after)))
}

fn store_set(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let key = args.take("the key")?;
    let value = args.take("the value")?;
    let options = args.options()?;
    Ok(waits(on.set(key, value, options)))
}

fn store_set_many(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let keys = args.take("keys")?;
    let values = args.take("values")?;
    let options = args.options()?;
    Ok(waits(on.set_many(keys, values, options)))
}

fn store_delete(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.delete(key, options)))
}

fn store_incr(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let key = args.take("the key")?;
    let by = args.take("by")?;
    let options = args.options()?;
    Ok(waits(on.incr(key, by, options)))
}

fn store_register(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let kinds = args.take("kinds")?;
    let options = args.options()?;
    Ok(waits(on.register(kinds, options)))
}

fn store_execute(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let name = args.take("the name")?;
    let key = args.take("the key")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.execute(name, key, payload, options)))
}

fn store_define(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let commands = args.take("commands")?;
    let options = args.options()?;
    Ok(waits(on.define(commands, options)))
}

fn store_apply(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Store = target(on)?;
    let name = args.take("the name")?;
    let key = args.take("the key")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.apply(name, key, payload, options)))
}

fn channel_peers(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    Ok(waits(on.peers()))
}

fn channel_announcements(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    Ok(waits(on.announcements()))
}

fn channel_receive(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    Ok(waits(on.receive()))
}

fn channel_wait(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    Ok(waits(on.wait()))
}

fn channel_take(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    Ok(Begun::Ready(on.take()?.into()))
}

fn channel_send(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    let peer = args.take("the peer")?;
    let payload = args.take("the payload")?;
    Ok(waits(on.send(peer, payload)))
}

fn channel_announce(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    let name = args.take("the name")?;
    let value = args.take("the value")?;
    Ok(waits(on.announce(name, value)))
}

fn channel_withdraw(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Channel = target(on)?;
    let name = args.take("the name")?;
    Ok(waits(on.withdraw(name)))
}

fn limiter_also(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Limiter = target(on)?;
    let count = args.take("the count")?;
    let per = args.take("per")?;
    let options = args.options()?;
    Ok(Begun::Ready(on.also(count, per, options)?.into()))
}

fn limiter_peek(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Limiter = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.peek(key, options)))
}

fn limiter_take(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Limiter = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.take(key, options)))
}

fn limiter_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Limiter = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.wait(key, options)))
}

fn limiter_refund(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Limiter = target(on)?;
    let key = args.take("the key")?;
    let options = args.options()?;
    Ok(waits(on.refund(key, options)))
}

fn limiter_reset(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Limiter = target(on)?;
    let key = args.take("the key")?;
    Ok(waits(on.reset(key)))
}

fn pubsub_publish(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::PubSub = target(on)?;
    let topic = args.take("the topic")?;
    let payload = args.take("the payload")?;
    Ok(waits(on.publish(topic, payload)))
}

fn pubsub_subscribe(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::PubSub = target(on)?;
    let filter = args.take("the filter")?;
    let options = args.options()?;
    Ok(waits(on.subscribe(filter, options)))
}

fn subscription_next(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Subscription = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.next(max)))
}

fn subscription_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Subscription = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.wait(max)))
}

fn subscription_take(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Subscription = target(on)?;
    let max = args.take("max")?;
    Ok(Begun::Ready(on.take(max)?.into()))
}

fn subscription_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Subscription = target(on)?;
    Ok(waits(on.close()))
}

fn command_name(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.name()?.into()))
}

fn command_key(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.key()?.into()))
}

fn command_payload(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.payload()?.into()))
}

fn command_now(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.now()?.into()))
}

fn command_state(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.state()?.into()))
}

fn command_ttl(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.ttl()?.into()))
}

fn command_keep(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    let state = args.take("the state")?;
    let options = args.options()?;
    Ok(Begun::Ready(on.keep(state, options)?.into()))
}

fn command_delete(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Command = target(on)?;
    Ok(Begun::Ready(on.delete()?.into()))
}

fn serving_wait(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Serving = target(on)?;
    Ok(waits(on.wait()))
}

fn serving_turn(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Serving = target(on)?;
    let max = args.take("max")?;
    let ended = args.take("ended")?;
    Ok(Begun::Ready(on.turn(max, ended)?.into()))
}

fn serving_counts(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Serving = target(on)?;
    Ok(Begun::Ready(on.counts()?.into()))
}

fn serving_set_concurrency(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Serving = target(on)?;
    let events = args.take("the events")?;
    Ok(Begun::Ready(on.set_concurrency(events)?.into()))
}

fn serving_ended(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Serving = target(on)?;
    Ok(waits(on.ended()))
}

fn serving_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Serving = target(on)?;
    Ok(waits(on.close()))
}

fn sink_ack(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let events = args.take("the events")?;
    Ok(waits(on.ack(events)))
}

fn sink_nack(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    let options = args.options()?;
    Ok(waits(on.nack(event, options)))
}

fn sink_term(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    let reason = args.take("the reason")?;
    Ok(waits(on.term(event, reason)))
}

fn sink_ack_with(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    let step = args.take("the step")?;
    Ok(waits(on.ack_with(event, step)))
}

fn sink_next(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.next(max)))
}

fn sink_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.wait(max)))
}

fn sink_take(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let max = args.take("max")?;
    Ok(Begun::Ready(on.take(max)?.into()))
}

fn sink_progress(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    Ok(Begun::Ready(on.progress(event)?.into()))
}

fn sink_stream(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    Ok(Begun::Ready(on.stream(event)?.into()))
}

fn sink_stop_reason(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    Ok(Begun::Ready(on.stop_reason(event)?.into()))
}

fn sink_check(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    let event = args.take("the event")?;
    Ok(Begun::Ready(on.check(event)?.into()))
}

fn sink_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Sink = target(on)?;
    Ok(waits(on.close()))
}

fn step_commit(_: &Object, args: &mut Args) -> Result<Begun> {
    let step = args.take("the step")?;
    Ok(waits(api::Step::commit(step)))
}

fn stream_publish(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let topic = args.take("the topic")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.publish(topic, payload, options)))
}

fn stream_publish_batch(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let messages = args.take("messages")?;
    let options = args.options()?;
    Ok(waits(on.publish_batch(messages, options)))
}

fn stream_request(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let topic = args.take("the topic")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.request(topic, payload, options)))
}

fn stream_reply(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let event = args.take("the event")?;
    let payload = args.take("the payload")?;
    Ok(waits(on.reply(event, payload)))
}

fn stream_remove(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let id = args.take("the id")?;
    Ok(waits(on.remove(id)))
}

fn stream_destroy(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    Ok(waits(on.destroy()))
}

fn stream_delete_group(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    Ok(waits(on.delete_group(group)))
}

fn stream_disband(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    Ok(waits(on.disband(group)))
}

fn stream_publish_statement(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let topic = args.take("the topic")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(Begun::Ready(on.publish_statement(topic, payload, options)?.into()))
}

fn stream_reader(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let options = args.options()?;
    Ok(waits(on.reader(options)))
}

fn stream_merge(_: &Object, args: &mut Args) -> Result<Begun> {
    let streams = args.take("streams")?;
    let options = args.options()?;
    Ok(waits(api::Stream::merge(streams, options)))
}

fn stream_sink(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let options = args.options()?;
    Ok(waits(on.sink(group, options)))
}

fn stream_serve(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let options = args.options()?;
    Ok(waits(on.serve(group, options)))
}

fn stream_info(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    Ok(waits(on.info()))
}

fn stream_release(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    Ok(waits(on.release()))
}

fn stream_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    Ok(waits(on.close()))
}

fn stream_stored_codec(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    Ok(Begun::Ready(on.stored_codec()?.into()))
}

fn stream_events(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let start = args.take("the start")?;
    let max = args.take("the max")?;
    Ok(waits(on.events(start, max)))
}

fn stream_group(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    Ok(waits(on.group(group)))
}

fn stream_history(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    Ok(waits(on.history(group)))
}

fn stream_preview_seek(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let start = args.take("the start")?;
    Ok(waits(on.preview_seek(group, start)))
}

fn stream_pending(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let max = args.take("the max")?;
    Ok(waits(on.pending(group, max)))
}

fn stream_why(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let options = args.options()?;
    Ok(waits(on.why(group, options)))
}

fn stream_edit_group(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let options = args.options()?;
    Ok(waits(on.edit_group(group, options)))
}

fn stream_pause(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    Ok(waits(on.pause(group)))
}

fn stream_resume(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    Ok(waits(on.resume(group)))
}

fn stream_seek(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let start = args.take("the start")?;
    Ok(waits(on.seek(group, start)))
}

fn stream_skip(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let id = args.take("the id")?;
    Ok(waits(on.skip(group, id)))
}

fn stream_redrive(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    let group = args.take("the group")?;
    let options = args.options()?;
    Ok(waits(on.redrive(group, options)))
}

fn stream_purge(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Stream = target(on)?;
    Ok(waits(on.purge()))
}

fn reader_next(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reader = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.next(max)))
}

fn reader_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reader = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.wait(max)))
}

fn reader_take(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reader = target(on)?;
    let max = args.take("max")?;
    Ok(Begun::Ready(on.take(max)?.into()))
}

fn reader_position(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Reader = target(on)?;
    let untold = args.take("the untold")?;
    Ok(Begun::Ready(on.position(untold)?.into()))
}

fn reader_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Reader = target(on)?;
    Ok(Begun::Ready(on.close()?.into()))
}

fn merged_next(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::MergedReader = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.next(max)))
}

fn merged_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::MergedReader = target(on)?;
    let max = args.take("max")?;
    Ok(waits(on.wait(max)))
}

fn merged_take(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::MergedReader = target(on)?;
    let max = args.take("max")?;
    Ok(Begun::Ready(on.take(max)?.into()))
}

fn merged_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::MergedReader = target(on)?;
    Ok(Begun::Ready(on.close()?.into()))
}

fn job_id(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.id()?.into()))
}

fn job_kind(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.kind()?.into()))
}

fn job_name(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.name()?.into()))
}

fn job_payload(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.payload()?.into()))
}

fn job_version(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.version()?.into()))
}

fn job_remembers(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.remembers(name)?.into()))
}

fn job_recall(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.recall(name)?.into()))
}

fn job_key(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.key()?.into()))
}

fn job_tenant(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.tenant()?.into()))
}

fn job_attempt(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.attempt()?.into()))
}

fn job_batch_succeeded(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.batch_succeeded()?.into()))
}

fn job_batch_failed(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.batch_failed()?.into()))
}

fn job_fence(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.fence()?.into()))
}

fn job_headers(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.headers()?.into()))
}

fn job_header(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.header(name)?.into()))
}

fn job_time_left(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.time_left()?.into()))
}

fn job_stop_reason(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.stop_reason()?.into()))
}

fn job_set_timed(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let timed = args.take("the timed")?;
    Ok(Begun::Ready(on.set_timed(timed)?.into()))
}

fn job_lease_left(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.lease_left()?.into()))
}

fn job_note_late_end(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.note_late_end()?.into()))
}

fn job_check(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.check()?.into()))
}

fn job_results(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(waits(on.results()))
}

fn job_progress(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let text = args.take("the text")?;
    Ok(waits(on.progress(text)))
}

fn job_report_ready(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(waits(on.report_ready()))
}

fn job_log(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let text = args.take("the text")?;
    Ok(waits(on.log(text)))
}

fn job_enqueue(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.enqueue(kind, payload, options)))
}

fn job_remember(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let result = args.take("the result")?;
    Ok(waits(on.remember(name, origin, result)))
}

fn job_receive(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(waits(on.receive()))
}

fn job_done_with(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let result = args.take("the result")?;
    let step = args.take("the step")?;
    Ok(waits(on.done_with(result, step)))
}

fn job_ack_with(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let step = args.take("the step")?;
    Ok(waits(on.ack_with(step)))
}

fn job_message(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.message()?.into()))
}

fn job_asks(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.asks()?.into()))
}

fn job_answer(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let payload = args.take("the payload")?;
    Ok(Begun::Ready(on.answer(payload)?.into()))
}

fn job_keep(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let state = args.take("the state")?;
    Ok(Begun::Ready(on.keep(state)?.into()))
}

fn job_kept(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.kept()?.into()))
}

fn job_give_up(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let reason = args.take("the reason")?;
    Ok(Begun::Ready(on.give_up(reason)?.into()))
}

fn job_refuse_result(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let cause = args.take("the cause")?;
    Ok(Begun::Ready(on.refuse_result(cause)?.into()))
}

fn job_failure_of_return(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let result_bytes = args.take("the result_bytes")?;
    Ok(Begun::Ready(on.failure_of_return(result_bytes)?.into()))
}

fn job_is_last_attempt(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.is_last_attempt()?.into()))
}

fn job_retry_after(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let delay = args.take("delay")?;
    Ok(Begun::Ready(on.retry_after(delay)?.into()))
}

fn job_decline(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let reason = args.take("the reason")?;
    Ok(Begun::Ready(on.decline(reason)?.into()))
}

fn job_postpone(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let pause = args.take("pause")?;
    Ok(Begun::Ready(on.postpone(pause)?.into()))
}

fn job_leave_open(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let within = args.take("within")?;
    Ok(Begun::Ready(on.leave_open(within)?.into()))
}

fn job_sleep(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let time = args.take("time")?;
    Ok(waits(on.sleep(name, origin, time)))
}

fn job_wait(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let options = args.options()?;
    Ok(waits(on.wait(name, origin, options)))
}

fn job_first(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let among = args.take("among")?;
    let options = args.options()?;
    Ok(waits(on.first(name, origin, among, options)))
}

fn job_call(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.call(name, origin, kind, payload, options)))
}

fn job_start(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let kind = args.take("the kind")?;
    let payload = args.take("the payload")?;
    let options = args.options()?;
    Ok(waits(on.start(name, origin, kind, payload, options)))
}

fn job_join(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let options = args.options()?;
    Ok(waits(on.join(name, origin, options)))
}

fn job_join_called(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let options = args.options()?;
    Ok(waits(on.join_called(name, origin, options)))
}

fn job_once_with(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let step = args.take("the step")?;
    Ok(waits(on.once_with(name, origin, step)))
}

fn job_once(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let retries = args.take("the retries")?;
    let options = args.options()?;
    Ok(waits(on.once(name, origin, retries, options)))
}

fn job_end_once(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let outcome = args.take("the outcome")?;
    let data = args.take("the data")?;
    let json = args.take("the json")?;
    Ok(waits(on.end_once(name, outcome, data, json)))
}

fn job_token_of(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.token_of(name)?.into()))
}

fn job_again(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let payload = args.take("the payload")?;
    Ok(Begun::Ready(on.again(payload)?.into()))
}

fn job_abandon_once(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.abandon_once(name)?.into()))
}

fn job_blame(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.blame(name)?.into()))
}

fn job_report_branches(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let state = args.take("the state")?;
    let calls = args.take("the calls")?;
    Ok(Begun::Ready(on.report_branches(state, calls)?.into()))
}

fn job_keep_place(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.keep_place()?.into()))
}

fn job_check_timeout(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let options = args.options()?;
    Ok(Begun::Ready(on.check_timeout(options)?.into()))
}

fn job_adopt(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let id = args.take("the id")?;
    Ok(Begun::Ready(on.adopt(id)?.into()))
}

fn job_output(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let origin = args.take("the origin")?;
    let text = args.take("the text")?;
    Ok(waits(on.output(origin, text)))
}

fn job_publish(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let value = args.take("the value")?;
    Ok(waits(on.publish(name, origin, value)))
}

fn job_spend(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let origin = args.take("the origin")?;
    let budget = args.take("the budget")?;
    let estimate = args.take("the estimate")?;
    Ok(waits(on.spend(origin, budget, estimate)))
}

fn job_settle(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let receipt = args.take("the receipt")?;
    let cost = args.take("the cost")?;
    Ok(waits(on.settle(receipt, cost)))
}

fn job_hold_kind(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let origin = args.take("the origin")?;
    let time = args.take("time")?;
    Ok(waits(on.hold_kind(origin, time)))
}

fn job_hold_tenant(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let origin = args.take("the origin")?;
    let time = args.take("time")?;
    Ok(waits(on.hold_tenant(origin, time)))
}

fn job_gathered(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.gathered()?.into()))
}

fn job_end_gathered(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let ends = args.take("ends")?;
    Ok(Begun::Ready(on.end_gathered(ends)?.into()))
}

fn job_next_message(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let origin = args.take("the origin")?;
    let options = args.options()?;
    Ok(waits(on.next_message(name, origin, options)))
}

fn job_is_new(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(waits(on.is_new(name)))
}

fn job_assume_new(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(waits(on.assume_new(name)))
}

fn job_now(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(waits(on.now(name)))
}

fn job_uuid(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(waits(on.uuid(name)))
}

fn job_dead_letter(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(waits(on.dead_letter()))
}

fn job_until_over(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(waits(on.until_over()))
}

fn job_answer_to(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let answer = args.take("the answer")?;
    Ok(Begun::Ready(on.answer_to(name, answer)?.into()))
}

fn job_cancel_cause(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.cancel_cause()?.into()))
}

fn job_rename(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let earlier = args.take("the earlier")?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.rename(earlier, name)?.into()))
}

fn job_blame_cancel(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let is_only = args.take("the is_only")?;
    Ok(Begun::Ready(on.blame_cancel(is_only)?.into()))
}

fn job_skip_call(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.skip_call(name)?.into()))
}

fn job_note_lost_process(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    Ok(Begun::Ready(on.note_lost_process()?.into()))
}

fn job_note_unreadable(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let reason = args.take("the reason")?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.note_unreadable(reason, name)?.into()))
}

fn job_passes_cancel_on(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let error = args.take("the error")?;
    Ok(Begun::Ready(on.passes_cancel_on(error)?.into()))
}

fn job_set_backoff(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    let retries = args.take("the retries")?;
    let retry_after = args.take("retry_after")?;
    let retry_after_max = args.take("retry_after_max")?;
    Ok(Begun::Ready(on.set_backoff(name, retries, retry_after, retry_after_max)?.into()))
}

fn job_stored_error(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Job = target(on)?;
    let name = args.take("the name")?;
    Ok(Begun::Ready(on.stored_error(name)?.into()))
}

fn worker_wait(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    Ok(waits(on.wait()))
}

fn worker_next_round(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    Ok(waits(on.next_round()))
}

fn worker_turn(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    let max = args.take("max")?;
    let ended = args.take("ended")?;
    Ok(Begun::Ready(on.turn(max, ended)?.into()))
}

fn worker_finish(on: &Object, args: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    let ended = args.take("ended")?;
    Ok(Begun::Ready(on.finish(ended)?.into()))
}

fn worker_running(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    Ok(Begun::Ready(on.running()?.into()))
}

fn worker_ended(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    Ok(waits(on.ended()))
}

fn worker_close(on: &Object, _: &mut Args) -> Result<Begun> {
    let on: api::Worker = target(on)?;
    Ok(waits(on.close()))
}

impl Options for api::AlsoOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("burst", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { burst: args.option("burst")? })
    }
}

impl Options for api::ApplyOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { timeout: args.option("timeout")? })
    }
}

impl Options for api::BatchOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("expect_last", Some(<u64 as Argument>::WANTED)), ("if_exists", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { expect_last: args.option("expect_last")?, if_exists: args.option("if_exists")? })
    }
}

impl Options for api::BudgetOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("rate", None), ("tenant_rate", None), ("period", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            rate: args.option("rate")?,
            tenant_rate: args.option("tenant_rate")?,
            period: args.option("period")?,
        })
    }
}

impl Options for api::BulkOptions {
    const CONDITIONS: &'static [&'static str] = &[
        "state",
        "kind",
        "tenant",
        "key",
        "task_id",
        "error",
        "payload",
        "worker",
        "since",
        "until",
        "error_pattern",
    ];
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("state", None),
        ("kind", None),
        ("tenant", None),
        ("key", None),
        ("task_id", None),
        ("error", None),
        ("payload", None),
        ("worker", None),
        ("since", None),
        ("until", None),
        ("cursor", None),
        ("scan", None),
        ("dry_run", None),
        ("all", None),
        ("error_pattern", None),
        ("at_most", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            filter: Options::read(args)?,
            dry_run: args.option("dry_run")?,
            all: args.option("all")?,
            error_pattern: args.option("error_pattern")?,
            at_most: args.option("at_most")?,
        })
    }
}

impl Options for api::ChildOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("task_id", None),
        ("key", None),
        ("at_once", None),
        ("tenant", None),
        ("priority", None),
        ("delay", None),
        ("not_before", None),
        ("expires", None),
        ("time_limit", None),
        ("retries", None),
        ("retry_after", None),
        ("unique", None),
        ("unique_until_start", None),
        ("unique_for", None),
        ("debounce", None),
        ("debounce_max", None),
        ("park", None),
        ("version", None),
        ("wait_for_room", None),
        ("after", None),
        ("moves", None),
        ("any_worker", None),
        ("headers", None),
        ("keep_result", None),
        ("retry_after_max", None),
        ("detached", None),
        ("reuse_id", None),
        ("timeout", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { task: Options::read(args)?, timeout: args.option("time left")? })
    }
}

impl Options for api::CompareOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("present", None),
        ("revision", Some(<u64 as Argument>::WANTED)),
        ("value", None),
        ("absent", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            present: args.option("present")?,
            revision: args.option("revision")?,
            value: args.option("value")?,
            absent: args.option("absent")?,
        })
    }
}

impl Options for api::CounterOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("min", None), ("max", None), ("ttl", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { bounds: Options::read(args)?, ttl: args.option("ttl")? })
    }
}

impl Options for api::DashboardOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("listen", None),
        ("user", None),
        ("password", None),
        ("read_only", None),
        ("hide_payloads", None),
        ("path_prefix", None),
        ("proxy_host", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            listen: args.option("listen")?,
            user: args.option("user")?,
            password: args.option("password")?,
            read_only: args.option("read_only")?,
            hide_payloads: args.option("hide_payloads")?,
            path_prefix: args.option("path_prefix")?,
            proxy_host: args.option("proxy_host")?,
        })
    }
}

impl Options for api::DefineOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("mode", None), ("concurrency", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { mode: args.option("mode")?, concurrency: args.option("concurrency")? })
    }
}

impl Options for api::DeleteOptions {
    const HIDDEN: usize = 1;
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("if_present", None),
        ("if_revision", Some(<u64 as Argument>::WANTED)),
        ("if_value", None),
        ("if_absent", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            if_present: args.option("if_present")?,
            if_revision: args.option("if_revision")?,
            if_value: args.option("if_value")?,
            if_absent: args.option("if_absent")?,
        })
    }
}

impl Options for api::DestroyOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("in_scope", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { in_scope: args.option("in_scope")? })
    }
}

impl Options for api::DispatchOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("task_id", None),
        ("tenant", None),
        ("retry_after", None),
        ("moves", None),
        ("version", None),
        ("wait_for_room", None),
        ("wait_for_start", None),
        ("retry_after_max", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            task_id: args.option("task_id")?,
            tenant: args.option("tenant")?,
            retry_after: args.option("retry_after")?,
            moves: args.option("moves")?,
            version: args.option("version")?,
            wait_for_room: args.option("wait_for_room")?,
            wait_for_start: args.option("wait_for_start")?,
            retry_after_max: args.option("retry_after_max")?,
        })
    }
}

impl Options for api::EditOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("answers", None), ("level", None), ("stand_in", None), ("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            answers: args.option("answers")?,
            level: args.option("level")?,
            stand_in: args.option("stand_in")?,
            timeout: args.option("timeout")?,
        })
    }
}

impl Options for api::ErrorGroupOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("state", None), ("kind", None), ("tenant", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { state: args.option("state")?, kind: args.option("kind")?, tenant: args.option("tenant")? })
    }
}

impl Options for api::ExecuteOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("answers", None), ("level", None), ("fanout", None), ("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            answers: args.option("answers")?,
            level: args.option("level")?,
            fanout: args.option("fanout")?,
            timeout: args.option("timeout")?,
        })
    }
}

impl Options for api::FeedOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("cursor", None), ("wait", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { cursor: args.option("cursor")?, wait: args.option("wait")? })
    }
}

impl Options for api::FilterOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("state", None),
        ("kind", None),
        ("tenant", None),
        ("key", None),
        ("task_id", None),
        ("error", None),
        ("payload", None),
        ("worker", None),
        ("since", None),
        ("until", None),
        ("cursor", None),
        ("scan", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            state: args.option("state")?,
            kind: args.option("kind")?,
            tenant: args.option("tenant")?,
            key: args.option("key")?,
            task_id: args.option("task_id")?,
            error: args.option("error")?,
            payload: args.option("payload")?,
            worker: args.option("worker")?,
            since: args.option("since")?,
            until: args.option("until")?,
            cursor: args.option("cursor")?,
            scan: args.option("scan")?,
        })
    }
}

impl Options for api::FindOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("state", None),
        ("kind", None),
        ("tenant", None),
        ("key", None),
        ("task_id", None),
        ("error", None),
        ("payload", None),
        ("worker", None),
        ("since", None),
        ("until", None),
        ("cursor", None),
        ("scan", None),
        ("max", None),
        ("error_pattern", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            filter: Options::read(args)?,
            max: args.option("max")?,
            error_pattern: args.option("error_pattern")?,
        })
    }
}

impl Options for api::GroupOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("ack_wait", None), ("backoff", None), ("max_deliver", None), ("dead_letter", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            ack_wait: args.option("ack_wait")?,
            backoff: args.option("backoff")?,
            max_deliver: args.option("max_deliver")?,
            dead_letter: args.option("dead_letter")?,
        })
    }
}

impl Options for api::ImportOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("force", None), ("parts", None), ("spread_tenants", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            force: args.option("force")?,
            parts: args.option("parts")?,
            spread_tenants: args.option("spread_tenants")?,
        })
    }
}

impl Options for api::IncrFloatOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("min", None), ("max", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { min: args.option("min")?, max: args.option("max")? })
    }
}

impl Options for api::IncrOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("min", None), ("max", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { min: args.option("min")?, max: args.option("max")? })
    }
}

impl Options for api::JoinOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("peers", None),
        ("secret", None),
        ("advertise", None),
        ("old_secret", None),
        ("registry_password", None),
        ("start_when_down", None),
        ("data_dir", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            peers: args.option("peers")?,
            secret: args.option("secret")?,
            advertise: args.option("advertise")?,
            old_secret: args.option("old_secret")?,
            registry_password: args.option("registry_password")?,
            start_when_down: args.option("start_when_down")?,
            data_dir: args.option("data_dir")?,
        })
    }
}

impl Options for api::KeepOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("ttl", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { ttl: args.option("ttl")? })
    }
}

impl Options for api::KindOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("retries", None),
        ("retry_after", None),
        ("time_limit", None),
        ("keep_result", None),
        ("keep_checkpoints", None),
        ("cancel_on_stop", None),
        ("retry_after_max", None),
        ("compensates", None),
        ("on_dead", None),
        ("exact_replay", None),
        ("workflow", None),
        ("together", None),
        ("gather", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            retries: args.option("retries")?,
            retry_after: args.option("retry_after")?,
            time_limit: args.option("time_limit")?,
            keep_result: args.option("keep_result")?,
            keep_checkpoints: args.option("keep_checkpoints")?,
            cancel_on_stop: args.option("cancel_on_stop")?,
            retry_after_max: args.option("retry_after_max")?,
            compensates: args.option("compensates")?,
            on_dead: args.option("on_dead")?,
            exact_replay: args.option("exact_replay")?,
            workflow: args.option("workflow")?,
            together: args.option("together")?,
            gather: args.option("time left")?,
        })
    }
}

impl Options for api::LimitOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("running", None),
        ("waiting", None),
        ("rate", None),
        ("period", None),
        ("share", None),
        ("paused", None),
        ("burst", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            running: args.option("running")?,
            waiting: args.option("waiting")?,
            rate: args.option("rate")?,
            period: args.option("period")?,
            share: args.option("share")?,
            paused: args.option("paused")?,
            burst: args.option("burst")?,
        })
    }
}

impl Options for api::LimiterOptions {
    const FLAGS: &'static [&'static str] = &["lease"];
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("burst", None), ("mode", None), ("lease", None), ("when_down", None), ("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            burst: args.option("burst")?,
            mode: args.option("mode")?,
            lease: args.option("lease")?,
            when_down: args.option("when_down")?,
            timeout: args.option("timeout")?,
        })
    }
}

impl Options for api::LookupOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("min_version", None), ("answers", None), ("level", None), ("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { min_version: args.option("min_version")?, read: Options::read(args)? })
    }
}

impl Options for api::MapOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("ordered", None),
        ("watch_queue", None),
        ("scope", Some(<String as Argument>::WANTED)),
        ("ttl", None),
        ("sliding_ttl", None),
        ("persist", None),
        ("rising_revisions", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            ordered: args.option("ordered")?,
            watch_queue: args.option("watch_queue")?,
            scope: args.option("scope")?,
            ttl: args.option("ttl")?,
            sliding_ttl: args.option("sliding_ttl")?,
            persist: args.option("persist")?,
            rising_revisions: args.option("rising_revisions")?,
        })
    }
}

impl Options for api::MapSetOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("ttl", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { ttl: args.option("ttl")? })
    }
}

impl Options for api::MergeOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("from", None), ("topics", None), ("replay", None), ("max_wait", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            from: args.option("from")?,
            topics: args.option("topics")?,
            replay: args.option("replay")?,
            max_wait: args.option("max_wait")?,
        })
    }
}

impl Options for api::MetricsOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("server", None), ("tenants", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { server: args.option("server")?, tenants: args.option("tenants")? })
    }
}

impl Options for api::NackOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("delay", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { delay: args.option("delay")? })
    }
}

impl Options for api::OpenOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("user", None),
        ("password", None),
        ("timeout", None),
        ("connect_timeout", None),
        ("max_value", None),
        ("log_len", None),
        ("prefix", None),
        ("tls", None),
        ("ca", None),
        ("cert", None),
        ("key", None),
        ("sentinel_password", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            user: args.option("user")?,
            password: args.option("password")?,
            timeout: args.option("timeout")?,
            connect_timeout: args.option("connect_timeout")?,
            max_value: args.option("max_value")?,
            log_len: args.option("log_len")?,
            prefix: args.option("prefix")?,
            tls: args.option("tls")?,
            ca: args.option("ca")?,
            cert: args.option("cert")?,
            key: args.option("key")?,
            sentinel_password: args.option("sentinel_password")?,
        })
    }
}

impl Options for api::OutputOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { timeout: args.option("timeout")? })
    }
}

impl Options for api::OwnersOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("live", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { live: args.option("live")? })
    }
}

impl Options for api::PauseOptions {
    const CONDITIONS: &'static [&'static str] = &["kind", "tenant"];
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("kind", None), ("tenant", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { kind: args.option("kind")?, tenant: args.option("tenant")? })
    }
}

impl Options for api::PoolOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("slots", None),
        ("lease", None),
        ("inspect", None),
        ("scope", Some(<String as Argument>::WANTED)),
        ("parts", None),
        ("spread_tenants", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            slots: args.option("slots")?,
            lease: args.option("lease")?,
            inspect: args.option("inspect")?,
            scope: args.option("scope")?,
            parts: args.option("parts")?,
            spread_tenants: args.option("spread_tenants")?,
        })
    }
}

impl Options for api::PublishOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("key", None),
        ("headers", None),
        ("dedup_id", None),
        ("delay", None),
        ("expect_last", Some(<u64 as Argument>::WANTED)),
        ("if_exists", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            key: args.option("key")?,
            headers: args.option("headers")?,
            dedup_id: args.option("dedup_id")?,
            delay: args.option("delay")?,
            expect_last: args.option("expect_last")?,
            if_exists: args.option("if_exists")?,
        })
    }
}

impl Options for api::PublishedOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { timeout: args.option("timeout")? })
    }
}

impl Options for api::PutOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("if_absent", None),
        ("ttl", None),
        ("if_present", None),
        ("if_version", Some(<String as Argument>::WANTED)),
        ("if_value", None),
        ("answers", None),
        ("level", None),
        ("stand_in", None),
        ("timeout", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            if_absent: args.option("if_absent")?,
            ttl: args.option("ttl")?,
            write: Options::read(args)?,
        })
    }
}

impl Options for api::QueueOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("waiting", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { waiting: args.option("waiting")? })
    }
}

impl Options for api::ReadOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("answers", None), ("level", None), ("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            answers: args.option("answers")?,
            level: args.option("level")?,
            timeout: args.option("timeout")?,
        })
    }
}

impl Options for api::ReaderOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("from", None), ("topics", None), ("replay", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            from: args.option("from")?,
            topics: args.option("topics")?,
            replay: args.option("replay")?,
        })
    }
}

impl Options for api::ReconcileOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("tenant", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { tenant: args.option("tenant")? })
    }
}

impl Options for api::RedriveOptions {
    const CONDITIONS: &'static [&'static str] = &["event"];
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("event", None), ("max", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { event: args.option("event")?, max: args.option("max")? })
    }
}

impl Options for api::RegisterOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("concurrency", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { concurrency: args.option("concurrency")? })
    }
}

impl Options for api::ReplaceOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("seen", Some(<String as Argument>::WANTED)),
        ("answers", None),
        ("level", None),
        ("stand_in", None),
        ("timeout", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { seen: args.option("seen")?, edit: Options::read(args)? })
    }
}

impl Options for api::RequestOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { timeout: args.take("timeout")? })
    }
}

impl Options for api::ResultOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { timeout: args.option("timeout")? })
    }
}

impl Options for api::ResumeOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("forget", None),
        ("forget_from", None),
        ("forget_all", None),
        ("keep", None),
        ("forget_errors", None),
        ("accept_divergence", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            forget: args.option("forget")?,
            forget_from: args.option("forget_from")?,
            forget_all: args.option("forget_all")?,
            keep: args.option("keep")?,
            forget_errors: args.option("forget_errors")?,
            accept_divergence: args.option("accept_divergence")?,
        })
    }
}

impl Options for api::ScanOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("pattern", None), ("cursor", None), ("max", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            pattern: args.option("pattern")?,
            cursor: args.option("cursor")?,
            max: args.option("max")?,
        })
    }
}

impl Options for api::ScheduleOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("task_id", None),
        ("key", None),
        ("at_once", None),
        ("tenant", None),
        ("priority", None),
        ("delay", None),
        ("not_before", None),
        ("expires", None),
        ("time_limit", None),
        ("retries", None),
        ("retry_after", None),
        ("unique", None),
        ("unique_until_start", None),
        ("unique_for", None),
        ("debounce", None),
        ("debounce_max", None),
        ("park", None),
        ("version", None),
        ("wait_for_room", None),
        ("after", None),
        ("moves", None),
        ("any_worker", None),
        ("headers", None),
        ("keep_result", None),
        ("retry_after_max", None),
        ("detached", None),
        ("reuse_id", None),
        ("cron", None),
        ("zone", None),
        ("skip_missing_hour", None),
        ("repeat_double_hour", None),
        ("every", None),
        ("catch_up", None),
        ("overlap", None),
        ("schedule_version", None),
        ("paused", None),
        ("declared_by", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            task: Options::read(args)?,
            cron: args.option("cron")?,
            zone: args.option("zone")?,
            skip_missing_hour: args.option("skip_missing_hour")?,
            repeat_double_hour: args.option("repeat_double_hour")?,
            every: args.option("every")?,
            catch_up: args.option("catch_up")?,
            overlap: args.option("overlap")?,
            schedule_version: args.option("schedule_version")?,
            paused: args.option("paused")?,
            declared_by: args.option("declared_by")?,
        })
    }
}

impl Options for api::ServeOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("from", None),
        ("topics", None),
        ("order", None),
        ("partitions", None),
        ("ack_wait", None),
        ("backoff", None),
        ("max_deliver", None),
        ("dead_letter", None),
        ("max_in_flight", None),
        ("prefetch", None),
        ("lease", None),
        ("if_exists", None),
        ("concurrency", None),
        ("grace", None),
        ("share_with", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            sink: Options::read(args)?,
            concurrency: args.option("concurrency")?,
            grace: args.option("grace")?,
            share_with: args.option("share_with")?,
        })
    }
}

impl Options for api::SetOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("if_present", None),
        ("if_revision", Some(<u64 as Argument>::WANTED)),
        ("if_value", None),
        ("if_absent", None),
        ("ttl", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            if_present: args.option("if_present")?,
            if_revision: args.option("if_revision")?,
            if_value: args.option("if_value")?,
            if_absent: args.option("if_absent")?,
            ttl: args.option("ttl")?,
        })
    }
}

impl Options for api::SignalOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { timeout: args.option("time left")? })
    }
}

impl Options for api::SinkOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("from", None),
        ("topics", None),
        ("order", None),
        ("partitions", None),
        ("ack_wait", None),
        ("backoff", None),
        ("max_deliver", None),
        ("dead_letter", None),
        ("max_in_flight", None),
        ("prefetch", None),
        ("lease", None),
        ("if_exists", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            from: args.option("from")?,
            topics: args.option("topics")?,
            order: args.option("order")?,
            partitions: args.option("partitions")?,
            ack_wait: args.option("ack_wait")?,
            backoff: args.option("backoff")?,
            max_deliver: args.option("max_deliver")?,
            dead_letter: args.option("dead_letter")?,
            max_in_flight: args.option("max_in_flight")?,
            prefetch: args.option("prefetch")?,
            lease: args.option("lease")?,
            if_exists: args.option("if_exists")?,
        })
    }
}

impl Options for api::StoreOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] =
        &[("answers", None), ("level", None), ("copies", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            answers: args.option("answers")?,
            level: args.option("level")?,
            copies: args.option("copies")?,
        })
    }
}

impl Options for api::StreamOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("max_len", None),
        ("max_bytes", None),
        ("max_age", None),
        ("when_behind", None),
        ("inspect", None),
        ("scope", Some(<String as Argument>::WANTED)),
        ("ttl", None),
        ("sliding_ttl", None),
        ("persist", None),
        ("parts", None),
        ("store_limits", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            max_len: args.option("max_len")?,
            max_bytes: args.option("max_bytes")?,
            max_age: args.option("max_age")?,
            when_behind: args.option("when_behind")?,
            inspect: args.option("inspect")?,
            scope: args.option("scope")?,
            ttl: args.option("ttl")?,
            sliding_ttl: args.option("sliding_ttl")?,
            persist: args.option("persist")?,
            parts: args.option("parts")?,
            store_limits: args.option("store_limits")?,
        })
    }
}

impl Options for api::SubscribeOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("group", None), ("buffer", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { group: args.option("group")?, buffer: args.option("buffer")? })
    }
}

impl Options for api::TakeOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("cost", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { cost: args.option("cost")? })
    }
}

impl Options for api::TaskOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("task_id", None),
        ("key", None),
        ("at_once", None),
        ("tenant", None),
        ("priority", None),
        ("delay", None),
        ("not_before", None),
        ("expires", None),
        ("time_limit", None),
        ("retries", None),
        ("retry_after", None),
        ("unique", None),
        ("unique_until_start", None),
        ("unique_for", None),
        ("debounce", None),
        ("debounce_max", None),
        ("park", None),
        ("version", None),
        ("wait_for_room", None),
        ("after", None),
        ("moves", None),
        ("any_worker", None),
        ("headers", None),
        ("keep_result", None),
        ("retry_after_max", None),
        ("detached", None),
        ("reuse_id", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            task_id: args.option("task_id")?,
            key: args.option("key")?,
            at_once: args.option("at_once")?,
            tenant: args.option("tenant")?,
            priority: args.option("priority")?,
            delay: args.option("delay")?,
            not_before: args.option("not_before")?,
            expires: args.option("expires")?,
            time_limit: args.option("time_limit")?,
            retries: args.option("retries")?,
            retry_after: args.option("retry_after")?,
            unique: args.option("unique")?,
            unique_until_start: args.option("unique_until_start")?,
            unique_for: args.option("unique_for")?,
            debounce: args.option("debounce")?,
            debounce_max: args.option("debounce_max")?,
            park: args.option("park")?,
            version: args.option("version")?,
            wait_for_room: args.option("wait_for_room")?,
            after: args.option("after")?,
            moves: args.option("moves")?,
            any_worker: args.option("any_worker")?,
            headers: args.option("headers")?,
            keep_result: args.option("keep_result")?,
            retry_after_max: args.option("retry_after_max")?,
            detached: args.option("detached")?,
            reuse_id: args.option("reuse_id")?,
        })
    }
}

impl Options for api::TenantOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("tenant", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { tenant: args.option("tenant")? })
    }
}

impl Options for api::ThenOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("task_id", None),
        ("key", None),
        ("at_once", None),
        ("tenant", None),
        ("priority", None),
        ("delay", None),
        ("not_before", None),
        ("expires", None),
        ("time_limit", None),
        ("retries", None),
        ("retry_after", None),
        ("unique", None),
        ("unique_until_start", None),
        ("unique_for", None),
        ("debounce", None),
        ("debounce_max", None),
        ("park", None),
        ("version", None),
        ("wait_for_room", None),
        ("after", None),
        ("moves", None),
        ("any_worker", None),
        ("headers", None),
        ("keep_result", None),
        ("retry_after_max", None),
        ("detached", None),
        ("reuse_id", None),
        ("then_priority", None),
        ("then_version", None),
        ("then_key", None),
        ("then_delay", None),
        ("then_expires", None),
        ("then_park", None),
        ("then_needs_success", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            task: Options::read(args)?,
            then_priority: args.option("then_priority")?,
            then_version: args.option("then_version")?,
            then_key: args.option("then_key")?,
            then_delay: args.option("then_delay")?,
            then_expires: args.option("then_expires")?,
            then_park: args.option("then_park")?,
            then_needs_success: args.option("then_needs_success")?,
        })
    }
}

impl Options for api::ValueOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("ttl", None),
        ("seen", Some(<String as Argument>::WANTED)),
        ("answers", None),
        ("level", None),
        ("stand_in", None),
        ("timeout", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { ttl: args.option("ttl")?, replace: Options::read(args)? })
    }
}

impl Options for api::WaitOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("cost", None), ("timeout", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { take: Options::read(args)?, timeout: args.option("timeout")? })
    }
}

impl Options for api::WatchOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("start", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { start: args.option("start")? })
    }
}

impl Options for api::WhyOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[("event", None)];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self { event: args.option("event")? })
    }
}

impl Options for api::WorkOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("concurrency", None),
        ("grace", None),
        ("weight", None),
        ("group", None),
        ("versions", None),
        ("keep_done", None),
        ("keep_done_for", None),
        ("keep_dead", None),
        ("keep_dead_for", None),
        ("max_blocked", None),
        ("defaults", None),
        ("keep_ids_for", None),
        ("keep_record_bytes", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            concurrency: args.option("concurrency")?,
            grace: args.option("grace")?,
            weight: args.option("weight")?,
            group: args.option("group")?,
            versions: args.option("versions")?,
            keep_done: args.option("keep_done")?,
            keep_done_for: args.option("keep_done_for")?,
            keep_dead: args.option("keep_dead")?,
            keep_dead_for: args.option("keep_dead_for")?,
            max_blocked: args.option("max_blocked")?,
            defaults: args.option("defaults")?,
            keep_ids_for: args.option("keep_ids_for")?,
            keep_record_bytes: args.option("keep_record_bytes")?,
        })
    }
}

impl Options for api::WriteOptions {
    const NAMES: &'static [(&'static str, Option<&'static str>)] = &[
        ("if_present", None),
        ("if_version", Some(<String as Argument>::WANTED)),
        ("if_value", None),
        ("answers", None),
        ("level", None),
        ("stand_in", None),
        ("timeout", None),
    ];

    fn read(args: &mut Args) -> Result<Self> {
        Ok(Self {
            if_present: args.option("if_present")?,
            if_version: args.option("if_version")?,
            if_value: args.option("if_value")?,
            answers: args.option("answers")?,
            level: args.option("level")?,
            stand_in: args.option("stand_in")?,
            timeout: args.option("timeout")?,
        })
    }
}

/// The part of this name.
pub(crate) fn part(name: &str, args: &mut Args) -> Result<Op> {
    match name {
        "set" => {
            let value = args.take("the value")?;
            let options = args.options()?;
            api::Txn::set(value, options)
        }
        "delete" => {
            let options = args.options()?;
            api::Txn::delete(options)
        }
        "incr" => {
            let by = args.take("by")?;
            let options = args.options()?;
            api::Txn::incr(by, options)
        }
        "incr_float" => {
            let by = args.take("by")?;
            let options = args.options()?;
            api::Txn::incr_float(by, options)
        }
        "list_append" => {
            let items = args.take("items")?;
            api::Txn::list_append(items)
        }
        "list_append_unique" => {
            let items = args.take("items")?;
            api::Txn::list_append_unique(items)
        }
        "list_remove" => {
            let items = args.take("items")?;
            api::Txn::list_remove(items)
        }
        "set_add" => {
            let items = args.take("items")?;
            api::Txn::set_add(items)
        }
        "set_remove" => {
            let items = args.take("items")?;
            api::Txn::set_remove(items)
        }
        "touch" => {
            let ttl = args.take("ttl")?;
            api::Txn::touch(ttl)
        }
        _ => Err(Error::internal(format!("there is no part {name:?}"))),
    }
}

/// The condition of this name.
pub(crate) fn condition(name: &str, args: &mut Args) -> Result<Condition> {
    match name {
        "when" => {
            let options = args.options()?;
            api::Txn::when(options)
        }
        _ => Err(Error::internal(format!("there is no condition {name:?}"))),
    }
}

impl From<api::Announcement> for Plain {
    fn from(of: api::Announcement) -> Self {
        Self::List(vec![of.peer.into(), of.name.into(), of.value.into()])
    }
}

impl From<ponos::pool::Attempt> for Plain {
    fn from(of: ponos::pool::Attempt) -> Self {
        Self::List(vec![
            of.number.into(),
            of.started.into(),
            of.ended.into(),
            of.worker.into(),
            of.outcome.into(),
            of.error.into(),
            of.host.into(),
            of.pid.into(),
        ])
    }
}

impl From<ponos::pool::Backlog> for Plain {
    fn from(of: ponos::pool::Backlog) -> Self {
        Self::List(vec![
            of.tenant.into(),
            of.kind.into(),
            of.priority.into(),
            of.tasks.into(),
            of.oldest.into(),
        ])
    }
}

impl From<api::Batch> for Plain {
    fn from(of: api::Batch) -> Self {
        Self::List(vec![
            Self::List(of.tasks.into_iter().map(Into::into).collect()),
            of.last.into(),
            of.is_new.into(),
        ])
    }
}

impl From<ponos::pool::BlockedTasks> for Plain {
    fn from(of: ponos::pool::BlockedTasks) -> Self {
        Self::List(vec![
            of.kind.into(),
            of.tenant.into(),
            of.tasks.into(),
            of.oldest.into(),
            of.oldest_task.into(),
            of.why.into(),
        ])
    }
}

impl From<api::BudgetInfo> for Plain {
    fn from(of: api::BudgetInfo) -> Self {
        Self::List(vec![
            of.name.into(),
            of.rate.into(),
            of.tenant_rate.into(),
            of.period.into(),
            of.used.into(),
        ])
    }
}

impl From<ponos::pool::BulkResult> for Plain {
    fn from(of: ponos::pool::BulkResult) -> Self {
        Self::List(vec![
            of.matched.into(),
            of.changed.into(),
            of.scanned.into(),
            of.total.into(),
            of.cursor.into(),
            of.followers.into(),
        ])
    }
}

impl From<api::ChannelPeer> for Plain {
    fn from(of: api::ChannelPeer) -> Self {
        Self::List(vec![of.id.into(), of.address.into(), of.live.into(), of.member.into(), of.here.into()])
    }
}

impl From<ponos::pool::CheckpointInfo> for Plain {
    fn from(of: ponos::pool::CheckpointInfo) -> Self {
        Self::List(vec![
            of.name.into(),
            of.kind.into(),
            of.state.into(),
            of.began.into(),
            of.ended.into(),
            of.due.into(),
            of.failures.into(),
            of.child.into(),
            of.error.into(),
            Self::Bytes(of.value),
        ])
    }
}

impl From<ponos::stream::ConsumerInfo> for Plain {
    fn from(of: ponos::stream::ConsumerInfo) -> Self {
        Self::List(vec![
            of.id.into(),
            of.host.into(),
            of.pid.into(),
            of.running.into(),
            of.pace.into(),
            of.blocked_since.into(),
            of.dropped.into(),
            of.last_dropped.into(),
        ])
    }
}

impl<N: Into<Self>> From<ponos::Counted<N>> for Plain {
    fn from(of: ponos::Counted<N>) -> Self {
        Self::List(vec![of.revision.into(), of.value.into()])
    }
}

impl From<api::Decision> for Plain {
    fn from(of: api::Decision) -> Self {
        Self::List(vec![
            of.allowed.into(),
            of.limit.into(),
            of.remaining.into(),
            of.retry_after.into(),
            of.reset_after.into(),
            of.retry_after_seconds.into(),
            of.degraded.into(),
        ])
    }
}

impl From<ponos::Durability> for Plain {
    fn from(of: ponos::Durability) -> Self {
        Self::List(vec![
            of.persistence.into(),
            of.replicas.into(),
            of.confirmed_by.into(),
            of.eviction.into(),
        ])
    }
}

impl From<ponos::Edited> for Plain {
    fn from(of: ponos::Edited) -> Self {
        Self::List(vec![of.revision.into(), of.changed.into(), of.len.into()])
    }
}

impl From<ponos::Entry> for Plain {
    fn from(of: ponos::Entry) -> Self {
        Self::List(vec![(of.value, of.shape).into(), of.revision.into(), of.expires.into(), of.shape.into()])
    }
}

impl From<ponos::pool::ErrorGroup> for Plain {
    fn from(of: ponos::pool::ErrorGroup) -> Self {
        Self::List(vec![
            of.kind.into(),
            of.state.into(),
            of.error_pattern.into(),
            of.tasks.into(),
            of.latest_task.into(),
            of.latest.into(),
        ])
    }
}

impl From<ponos::Finding> for Plain {
    fn from(of: ponos::Finding) -> Self {
        Self::List(vec![
            of.server.into(),
            of.subject.into(),
            of.severity.into(),
            of.message.into(),
            of.remedy.into(),
        ])
    }
}

impl From<ponos::stream::Gap> for Plain {
    fn from(of: ponos::stream::Gap) -> Self {
        Self::List(vec![of.first_missing.into(), of.next.into(), of.count.into()])
    }
}

impl From<ponos::stream::GroupDetails> for Plain {
    fn from(of: ponos::stream::GroupDetails) -> Self {
        Self::List(vec![
            of.name.into(),
            Self::List(of.topics.into_iter().map(Into::into).collect()),
            of.order.into(),
            of.partitions.into(),
            of.ack_wait.into(),
            Self::List(of.backoff.into_iter().map(Into::into).collect()),
            of.max_deliver.into(),
            of.dead_letter.into(),
            of.paused.into(),
            of.position.into(),
            Self::List(of.causes.into_iter().map(Into::into).collect()),
            of.oldest.into(),
            Self::List(of.consumers.into_iter().map(Into::into).collect()),
        ])
    }
}

impl From<ponos::stream::GroupInfo> for Plain {
    fn from(of: ponos::stream::GroupInfo) -> Self {
        Self::List(vec![
            of.name.into(),
            of.lag.into(),
            of.pending.into(),
            of.oldest_pending.into(),
            of.consumers.into(),
        ])
    }
}

impl From<ponos::stream::GroupSample> for Plain {
    fn from(of: ponos::stream::GroupSample) -> Self {
        Self::List(vec![
            of.at.into(),
            of.published_total.into(),
            of.lag.into(),
            of.pending.into(),
            of.longest_held.into(),
        ])
    }
}

impl From<api::Kept> for Plain {
    fn from(of: api::Kept) -> Self {
        Self::List(vec![of.version.into(), of.acks.into(), of.hinted.into(), of.strong.into()])
    }
}

impl From<ponos::pool::KindInfo> for Plain {
    fn from(of: ponos::pool::KindInfo) -> Self {
        Self::List(vec![
            of.kind.into(),
            of.queued.into(),
            of.delayed.into(),
            of.running.into(),
            of.retrying.into(),
            of.parked.into(),
            of.done.into(),
            of.dead.into(),
            of.cancelled.into(),
            of.enqueued_total.into(),
            of.started_total.into(),
            of.done_total.into(),
            of.failed_total.into(),
            of.crashed_total.into(),
            of.dead_total.into(),
            of.oldest.into(),
            of.oldest_task.into(),
            of.waiting.into(),
            of.oldest_running.into(),
            of.oldest_running_task.into(),
            of.hung.into(),
            of.recent_failures.into(),
            of.recent_runs.into(),
        ])
    }
}

impl From<api::LimitInfo> for Plain {
    fn from(of: api::LimitInfo) -> Self {
        Self::List(vec![
            of.tenant.into(),
            of.kind.into(),
            of.key.into(),
            of.running.into(),
            of.waiting.into(),
            of.rate.into(),
            of.period.into(),
            of.burst.into(),
            of.share.into(),
            of.paused.into(),
            of.running_now.into(),
            of.waiting_now.into(),
            of.held_until.into(),
        ])
    }
}

impl From<ponos::Listing> for Plain {
    fn from(of: ponos::Listing) -> Self {
        Self::List(vec![
            Self::List(of.objects.into_iter().map(Into::into).collect()),
            Self::List(of.unreachable.into_iter().map(Into::into).collect()),
        ])
    }
}

impl From<ponos::pool::LogLine> for Plain {
    fn from(of: ponos::pool::LogLine) -> Self {
        Self::List(vec![of.at.into(), of.attempt.into(), of.text.into()])
    }
}

impl From<api::MapEntry> for Plain {
    fn from(of: api::MapEntry) -> Self {
        Self::List(vec![
            of.key.into(),
            Self::Bytes(of.value),
            Self::List(of.items.into_iter().map(Self::Bytes).collect()),
            of.revision.into(),
            of.expires.into(),
        ])
    }
}

impl From<api::MapInfo> for Plain {
    fn from(of: api::MapInfo) -> Self {
        Self::List(vec![
            of.codec.into(),
            of.keys.into(),
            of.position.into(),
            of.ttl.into(),
            of.sliding_ttl.into(),
            of.expires.into(),
            of.log_len.into(),
        ])
    }
}

impl From<api::MapPage> for Plain {
    fn from(of: api::MapPage) -> Self {
        Self::List(vec![Self::List(of.entries.into_iter().map(Into::into).collect()), of.cursor.into()])
    }
}

impl From<ponos::ring::MemberInfo> for Plain {
    fn from(of: ponos::ring::MemberInfo) -> Self {
        Self::List(vec![
            of.address.into(),
            of.live.into(),
            of.partitions.into(),
            of.leaving.into(),
            of.keys.into(),
            of.bytes.into(),
            of.hints.into(),
            of.incoming.into(),
            of.outgoing.into(),
        ])
    }
}

impl From<ponos::ObjectInfo> for Plain {
    fn from(of: ponos::ObjectInfo) -> Self {
        Self::List(vec![of.scope.into(), of.name.into(), of.kind.into()])
    }
}

impl From<ponos::pool::OutputItem> for Plain {
    fn from(of: ponos::pool::OutputItem) -> Self {
        Self::List(vec![
            of.text.into(),
            of.is_discard.into(),
            of.index.into(),
            of.step.into(),
            of.cursor.into(),
        ])
    }
}

impl From<ponos::ring::Owners> for Plain {
    fn from(of: ponos::ring::Owners) -> Self {
        Self::List(vec![
            Self::List(of.peers.into_iter().map(Into::into).collect()),
            of.here.into(),
            of.partition.into(),
            Self::List(of.previous.into_iter().map(Into::into).collect()),
        ])
    }
}

impl From<ponos::stream::PendingEvent> for Plain {
    fn from(of: ponos::stream::PendingEvent) -> Self {
        Self::List(vec![
            of.id.into(),
            of.topic.into(),
            of.key.into(),
            of.consumer.into(),
            of.error.into(),
            of.deliveries.into(),
            of.age.into(),
            of.held.into(),
            of.due.into(),
        ])
    }
}

impl From<ponos::pool::PoolInfo> for Plain {
    fn from(of: ponos::pool::PoolInfo) -> Self {
        Self::List(vec![
            of.codec.into(),
            of.slots.into(),
            of.lease.into(),
            of.paused.into(),
            Self::List(of.kinds.into_iter().map(Into::into).collect()),
            Self::List(of.waiting.into_iter().map(Into::into).collect()),
            Self::List(of.blocked.into_iter().map(Into::into).collect()),
            of.unexamined.into(),
            of.on_dead_backlog.into(),
            of.parts.into(),
        ])
    }
}

impl From<ponos::pool::PoolSample> for Plain {
    fn from(of: ponos::pool::PoolSample) -> Self {
        Self::List(vec![
            of.at.into(),
            of.queued.into(),
            of.running.into(),
            of.retrying.into(),
            of.oldest.into(),
            of.enqueued_total.into(),
            of.done_total.into(),
            of.failed_total.into(),
            of.crashed_total.into(),
        ])
    }
}

impl From<ponos::Position> for Plain {
    fn from(of: ponos::Position) -> Self {
        Self::List(vec![of.generation.into(), of.revision.into()])
    }
}

impl From<ponos::stream::Published> for Plain {
    fn from(of: ponos::stream::Published) -> Self {
        Self::List(vec![of.id.into(), of.duplicate.into()])
    }
}

impl From<api::Reconciled> for Plain {
    fn from(of: api::Reconciled) -> Self {
        Self::List(vec![
            Self::List(of.started.into_iter().map(Into::into).collect()),
            Self::List(of.stopped.into_iter().map(Into::into).collect()),
            Self::List(of.skipped.into_iter().map(Into::into).collect()),
        ])
    }
}

impl From<ponos::stream::Redriven> for Plain {
    fn from(of: ponos::stream::Redriven) -> Self {
        Self::List(vec![of.sent.into(), of.gone.into(), of.more.into()])
    }
}

impl From<ponos::pool::ResumePlan> for Plain {
    fn from(of: ponos::pool::ResumePlan) -> Self {
        Self::List(vec![
            Self::List(of.retried.into_iter().map(Into::into).collect()),
            Self::List(of.repeated.into_iter().map(Into::into).collect()),
            of.obstacle.into(),
            of.risk.into(),
        ])
    }
}

impl From<ponos::ring::RingEvent> for Plain {
    fn from(of: ponos::ring::RingEvent) -> Self {
        Self::List(vec![
            of.number.into(),
            of.kind.into(),
            of.address.into(),
            of.reason.into(),
            Self::List(of.lost.into_iter().map(Into::into).collect()),
            of.at.into(),
        ])
    }
}

impl From<ponos::ring::RingStatus> for Plain {
    fn from(of: ponos::ring::RingStatus) -> Self {
        Self::List(vec![
            Self::List(of.members.into_iter().map(Into::into).collect()),
            of.ready.into(),
            of.keys.into(),
            of.bytes.into(),
            of.hints.into(),
            of.incoming.into(),
            of.outgoing.into(),
            of.transferred.into(),
            of.repaired.into(),
            Self::List(of.waiting_for.into_iter().map(Into::into).collect()),
            of.ignored.into(),
            of.lag.into(),
            of.serving.into(),
            Self::List(of.problems.into_iter().map(Into::into).collect()),
            of.evicted.into(),
            of.protocol.into(),
            of.began.into(),
        ])
    }
}

impl From<api::ScheduleInfo> for Plain {
    fn from(of: api::ScheduleInfo) -> Self {
        Self::List(vec![
            of.name.into(),
            of.kind.into(),
            of.tenant.into(),
            of.next.into(),
            of.last.into(),
            of.missed.into(),
            of.paused.into(),
            of.cron.into(),
            of.every.into(),
            of.zone.into(),
            of.declared_by.into(),
        ])
    }
}

impl From<ponos::pool::ScheduleRun> for Plain {
    fn from(of: ponos::pool::ScheduleRun) -> Self {
        Self::List(vec![of.task.into(), of.state.into(), of.ended.into()])
    }
}

impl From<ponos::stream::SeekPreview> for Plain {
    fn from(of: ponos::stream::SeekPreview) -> Self {
        Self::List(vec![of.dropped.into(), of.repeated.into(), of.is_exact.into(), of.position.into()])
    }
}

impl From<api::Sent> for Plain {
    fn from(of: api::Sent) -> Self {
        Self::List(vec![of.peers.into(), of.silent.into(), of.subscribers.into()])
    }
}

impl From<ponos::stream::ServeCounts> for Plain {
    fn from(of: ponos::stream::ServeCounts) -> Self {
        Self::List(vec![
            of.running.into(),
            of.done.into(),
            of.failed.into(),
            of.abandoned.into(),
            of.blocked.into(),
        ])
    }
}

impl From<api::SetResult> for Plain {
    fn from(of: api::SetResult) -> Self {
        Self::List(vec![of.key.into(), of.version.into(), of.error.into(), of.maybe_applied.into()])
    }
}

impl From<ponos::Statement> for Plain {
    fn from(of: ponos::Statement) -> Self {
        Self::List(vec![of.sql.into(), of.parameter.into(), of.task_id.into()])
    }
}

impl From<api::Status> for Plain {
    fn from(of: api::Status) -> Self {
        Self::List(vec![of.state.into(), of.since.into()])
    }
}

impl From<api::StoreEntry> for Plain {
    fn from(of: api::StoreEntry) -> Self {
        Self::List(vec![
            of.key.into(),
            (of.value, of.shape).into(),
            of.shape.into(),
            of.version.into(),
            of.expires.into(),
        ])
    }
}

impl From<api::StoredEvent> for Plain {
    fn from(of: api::StoredEvent) -> Self {
        Self::List(vec![
            of.id.into(),
            of.at.into(),
            of.topic.into(),
            of.key.into(),
            of.headers.into(),
            Self::Bytes(of.payload),
        ])
    }
}

impl From<api::StreamInfo> for Plain {
    fn from(of: api::StreamInfo) -> Self {
        Self::List(vec![
            of.len.into(),
            of.bytes.into(),
            of.first.into(),
            of.last.into(),
            Self::List(of.groups.into_iter().map(Into::into).collect()),
            of.max_len.into(),
            of.max_bytes.into(),
            of.max_age.into(),
            of.when_behind.into(),
            of.ttl.into(),
            of.sliding_ttl.into(),
            of.expires.into(),
            of.parts.into(),
        ])
    }
}

impl From<api::TaskCount> for Plain {
    fn from(of: api::TaskCount) -> Self {
        Self::List(vec![of.tenant.into(), of.kind.into(), of.waiting.into(), of.running.into()])
    }
}

impl From<api::TaskInfo> for Plain {
    fn from(of: api::TaskInfo) -> Self {
        Self::List(vec![
            of.id.into(),
            of.kind.into(),
            of.version.into(),
            of.key.into(),
            of.tenant.into(),
            of.state.into(),
            of.unserved.into(),
            of.starts.into(),
            of.failures.into(),
            of.crashes.into(),
            of.error.into(),
            of.progress.into(),
            of.priority.into(),
            of.worker.into(),
            of.enqueued.into(),
            of.due.into(),
            of.started.into(),
            of.ended.into(),
            of.size.into(),
            of.cancelling.into(),
            of.parent.into(),
        ])
    }
}

impl From<ponos::pool::TaskLog> for Plain {
    fn from(of: ponos::pool::TaskLog) -> Self {
        Self::List(vec![Self::List(of.lines.into_iter().map(Into::into).collect()), of.dropped.into()])
    }
}

impl From<api::TaskPage> for Plain {
    fn from(of: api::TaskPage) -> Self {
        Self::List(vec![
            Self::List(of.tasks.into_iter().map(Into::into).collect()),
            of.cursor.into(),
            of.scanned.into(),
            of.total.into(),
            of.caveat.into(),
        ])
    }
}

impl From<ponos::Transfer> for Plain {
    fn from(of: ponos::Transfer) -> Self {
        Self::List(vec![
            Self::List(of.objects.into_iter().map(Into::into).collect()),
            of.bytes.into(),
            Self::List(of.changed.into_iter().map(Into::into).collect()),
            of.keys.into(),
            of.events.into(),
            of.tasks.into(),
        ])
    }
}

impl From<ponos::TxnDone> for Plain {
    fn from(of: ponos::TxnDone) -> Self {
        Self::List(vec![of.revision.into(), of.matched.into(), of.changed.into()])
    }
}

impl From<ponos::pool::WaitingTasks> for Plain {
    fn from(of: ponos::pool::WaitingTasks) -> Self {
        Self::List(vec![
            of.kind.into(),
            of.group.into(),
            of.version.into(),
            of.tasks.into(),
            of.unserved.into(),
        ])
    }
}

impl From<ponos::Why> for Plain {
    fn from(of: ponos::Why) -> Self {
        Self::List(vec![
            of.cause.into(),
            of.reason.into(),
            of.remedy.into(),
            of.subject.into(),
            of.count.into(),
            of.limit.into(),
            of.until.into(),
        ])
    }
}

impl From<api::WorkerInfo> for Plain {
    fn from(of: api::WorkerInfo) -> Self {
        Self::List(vec![
            of.id.into(),
            Self::List(of.kinds.into_iter().map(Into::into).collect()),
            of.group.into(),
            of.slots.into(),
            of.weight.into(),
            of.leaving.into(),
            of.host.into(),
            of.pid.into(),
            of.version.into(),
            of.concurrency.into(),
            of.running.into(),
            of.started.into(),
            of.blocked_since.into(),
        ])
    }
}

impl From<ponos::Written> for Plain {
    fn from(of: ponos::Written) -> Self {
        Self::List(vec![
            of.revision.into(),
            of.changed.into(),
            of.previous.map(|bytes| (bytes, of.previous_shape)).into(),
        ])
    }
}

impl From<api::ChannelEvent> for Plain {
    fn from(of: api::ChannelEvent) -> Self {
        Self::List(match of {
            api::ChannelEvent::Message { peer, payload } => {
                vec!["message".into(), peer.into(), payload.into()]
            }
            api::ChannelEvent::Gap { peer, count } => vec!["gap".into(), peer.into(), count.into()],
            api::ChannelEvent::Announced { peer, name, value } => {
                vec!["announced".into(), peer.into(), name.into(), value.into()]
            }
            api::ChannelEvent::Withdrawn { peer, name } => vec!["withdrawn".into(), peer.into(), name.into()],
            api::ChannelEvent::Up { peer } => vec!["up".into(), peer.into()],
            api::ChannelEvent::Down { peer } => vec!["down".into(), peer.into()],
            api::ChannelEvent::Left { peer } => vec!["left".into(), peer.into()],
            api::ChannelEvent::Reset => vec!["reset".into()],
        })
    }
}

impl From<api::TopicEvent> for Plain {
    fn from(of: api::TopicEvent) -> Self {
        Self::List(match of {
            api::TopicEvent::Message { topic, payload } => {
                vec!["message".into(), topic.into(), payload.into()]
            }
            api::TopicEvent::Gap { count } => vec!["gap".into(), count.into()],
        })
    }
}

impl Word for ponos::pool::AttemptOutcome {
    const ALL: &'static [(&'static str, Self)] = &[
        ("running", Self::Running),
        ("done", Self::Done),
        ("failed", Self::Failed),
        ("crashed", Self::Crashed),
    ];
}

impl Word for ponos::stream::CancelLevel {
    const ALL: &'static [(&'static str, Self)] = &[
        ("draining", Self::Draining),
        ("cancelled", Self::Cancelled),
        ("deadline", Self::Deadline),
        ("fenced", Self::Fenced),
        ("closed", Self::Closed),
    ];
}

impl Word for ponos::pool::CatchUp {
    const ALL: &'static [(&'static str, Self)] =
        &[("skip", Self::Skip), ("once", Self::Once), ("all", Self::All)];
}

impl Word for ponos::pool::CheckpointKind {
    const ALL: &'static [(&'static str, Self)] = &[
        ("once", Self::Once),
        ("sleep", Self::Sleep),
        ("signal", Self::Signal),
        ("call", Self::Call),
        ("first", Self::First),
    ];
}

impl Word for ponos::pool::CheckpointState {
    const ALL: &'static [(&'static str, Self)] = &[
        ("pending", Self::Pending),
        ("done", Self::Done),
        ("failed", Self::Failed),
        ("cancelled", Self::Cancelled),
        ("timed_out", Self::TimedOut),
    ];
}

impl Word for ponos::ClientStatus {
    const ALL: &'static [(&'static str, Self)] =
        &[("live", Self::Live), ("lost", Self::Lost), ("refused", Self::Refused), ("closed", Self::Closed)];
}

impl Word for api::Consistency {
    const ALL: &'static [(&'static str, Self)] =
        &[("one", Self::One), ("quorum", Self::Quorum), ("all", Self::All)];
}

impl Word for ponos::ErrorKind {
    const ALL: &'static [(&'static str, Self)] = &[
        ("invalid", Self::Invalid),
        ("not_found", Self::NotFound),
        ("conflict", Self::Conflict),
        ("closed", Self::Closed),
        ("timeout", Self::Timeout),
        ("unavailable", Self::Unavailable),
        ("quorum", Self::Quorum),
        ("limited", Self::Limited),
        ("fenced", Self::Fenced),
        ("internal", Self::Internal),
        ("suspended", Self::Suspended),
        ("task_cancelled", Self::TaskCancelled),
    ];
}

impl Word for api::EventKind {
    const ALL: &'static [(&'static str, Self)] = &[
        ("set", Self::Set),
        ("delete", Self::Delete),
        ("expire", Self::Expire),
        ("clear", Self::Clear),
        ("synced", Self::Synced),
        ("resynced", Self::Resynced),
    ];
}

impl Word for api::Mode {
    const ALL: &'static [(&'static str, Self)] = &[("exact", Self::Exact), ("fast", Self::Fast)];
}

impl Word for ponos::pool::Moves {
    const ALL: &'static [(&'static str, Self)] =
        &[("always", Self::Always), ("idle", Self::Idle), ("never", Self::Never)];
}

impl Word for ponos::ObjectKind {
    const ALL: &'static [(&'static str, Self)] =
        &[("map", Self::Map), ("stream", Self::Stream), ("pool", Self::Pool)];
}

impl Word for api::Ordering {
    const ALL: &'static [(&'static str, Self)] =
        &[("none", Self::None), ("key", Self::Key), ("total", Self::Total)];
}

impl Word for ponos::pool::Overlap {
    const ALL: &'static [(&'static str, Self)] =
        &[("skip", Self::Skip), ("queue", Self::Queue), ("cancel", Self::Cancel), ("allow", Self::Allow)];
}

impl Word for ponos::Persistence {
    const ALL: &'static [(&'static str, Self)] = &[
        ("off", Self::Off),
        ("unknown", Self::Unknown),
        ("snapshots", Self::Snapshots),
        ("log", Self::Log),
        ("synced_log", Self::SyncedLog),
    ];
}

impl Word for ponos::Reason {
    const ALL: &'static [(&'static str, Self)] =
        &[("trimmed", Self::Trimmed), ("forked", Self::Forked), ("new_generation", Self::NewGeneration)];
}

impl Word for ponos::ring::RingEventKind {
    const ALL: &'static [(&'static str, Self)] = &[
        ("joined", Self::Joined),
        ("suspected", Self::Suspected),
        ("healed", Self::Healed),
        ("left", Self::Left),
        ("moved", Self::Moved),
    ];
}

impl Word for ponos::Severity {
    const ALL: &'static [(&'static str, Self)] =
        &[("ok", Self::Ok), ("unknown", Self::Unknown), ("warning", Self::Warning), ("danger", Self::Danger)];
}

impl Word for ponos::Shape {
    const ALL: &'static [(&'static str, Self)] =
        &[("plain", Self::Plain), ("list", Self::List), ("set", Self::Set)];
}

impl Word for api::State {
    const ALL: &'static [(&'static str, Self)] = &[
        ("live", Self::Live),
        ("stale", Self::Stale),
        ("resyncing", Self::Resyncing),
        ("closed", Self::Closed),
    ];
}

impl Word for ponos::pool::TaskState {
    const ALL: &'static [(&'static str, Self)] = &[
        ("queued", Self::Queued),
        ("delayed", Self::Delayed),
        ("running", Self::Running),
        ("retrying", Self::Retrying),
        ("parked", Self::Parked),
        ("done", Self::Done),
        ("dead", Self::Dead),
        ("cancelled", Self::Cancelled),
        ("waiting", Self::Waiting),
        ("diverged", Self::Diverged),
    ];
}

impl Word for ponos::WaitCause {
    const ALL: &'static [(&'static str, Self)] = &[
        ("nothing", Self::Nothing),
        ("running", Self::Running),
        ("delay", Self::Delay),
        ("backoff", Self::Backoff),
        ("given_up", Self::GivenUp),
        ("predecessor", Self::Predecessor),
        ("key", Self::Key),
        ("paused", Self::Paused),
        ("running_limit", Self::RunningLimit),
        ("rate_limit", Self::RateLimit),
        ("no_worker", Self::NoWorker),
        ("worker_lost", Self::WorkerLost),
        ("busy", Self::Busy),
        ("completion", Self::Completion),
        ("sleep", Self::Sleep),
        ("signal", Self::Signal),
        ("child", Self::Child),
        ("hung", Self::Hung),
        ("worker_stuck", Self::WorkerStuck),
        ("diverged", Self::Diverged),
        ("budget", Self::Budget),
        ("hold", Self::Hold),
    ];
}

impl Word for ponos::stream::WhenBehind {
    const ALL: &'static [(&'static str, Self)] =
        &[("keep", Self::Keep), ("skip", Self::Skip), ("reject", Self::Reject)];
}

impl Word for api::WhenDown {
    const ALL: &'static [(&'static str, Self)] =
        &[("fail", Self::Fail), ("allow", Self::Allow), ("local", Self::Local)];
}
