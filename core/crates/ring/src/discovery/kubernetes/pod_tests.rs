//! Tests of container statuses, and of the lookup of this process's pod.

use serde_json::json;

use super::*;

/// The peer has started between these two times.
const BEFORE: &str = "2026-01-01T00:00:00Z";
const AFTER: &str = "2026-01-01T00:10:00Z";
const STARTED: u64 = 1_767_225_900_000;

fn read(pod: &Value) -> Pod {
    Pod::read(pod, Ports { given: None, own: Some(7400) }).unwrap()
}

fn ended_at(time: &str) -> Value {
    json!({"terminated": {"exitCode": 137, "finishedAt": time}})
}

#[test]
fn a_container_proves_the_end_of_a_process_that_started_before_its_last_run_ended() {
    let waiting = json!({"waiting": {"reason": "CrashLoopBackOff"}});
    let none = json!({});
    let running = |since| json!({"running": {"startedAt": since}});
    let lost = json!({"terminated": {"reason": "ContainerStatusUnknown", "finishedAt": null}});
    for (state, last, is_proof) in [
        (&none, &none, false),
        (&waiting, &none, false),
        (&running(BEFORE), &none, false),
        (&running(BEFORE), &ended_at(BEFORE), false),
        (&running(BEFORE), &lost, false),
        (&waiting, &ended_at(BEFORE), false),
        (&ended_at(BEFORE), &none, false),
        (&ended_at(AFTER), &none, true),
        (&waiting, &ended_at(AFTER), true),
        (&running(AFTER), &none, true),
        (&lost, &ended_at(BEFORE), true),
        (&waiting, &lost, true),
    ] {
        let status = json!({"containerStatuses": [{"name": "shop", "state": state, "lastState": last}]});
        let pod = read(&json!({"spec": {"containers": [{"name": "shop"}]}, "status": status}));
        assert_eq!(pod.has_ended(STARTED), is_proof, "{state} after {last}");
    }
}

#[test]
fn of_several_containers_only_that_with_the_port_counts_or_else_all() {
    for (declaring, is_proof) in [("ponos", true), ("shop", false), ("none", false)] {
        let ports = |name| if name == declaring { json!([{"containerPort": 7400}]) } else { Value::Null };
        let pod = read(&json!({
            "spec": {
                "containers": [{"name": "shop", "ports": ports("shop")}],
                "initContainers": [{"name": "ponos", "restartPolicy": "Always", "ports": ports("ponos")}],
            },
            "status": {
                "containerStatuses": [{"name": "shop", "state": {"running": {"startedAt": BEFORE}}}],
                "initContainerStatuses": [{"name": "ponos", "state": ended_at(AFTER)}],
            },
        }));
        assert_eq!([pod.has_ended(STARTED), pod.is_idle()], [is_proof; 2], "{declaring}");
    }
}

#[test]
fn a_process_finds_its_pod_before_its_address_is_reported_and_takes_no_other_for_it() {
    let pod = |name: &str, hosts: Value| {
        read(&json!({"metadata": {"name": name}, "spec": {"containers": [{}]}, "status": {"podIPs": hosts}}))
    };
    let old = pod("old", json!([{"ip": "10.0.0.1"}]));
    let new = pod("new", json!([]));
    let own = |address: &str, host_name| {
        own_pod(&[&old, &new], &[address.parse().unwrap()], host_name).map(Pod::name)
    };
    assert_eq!(own("10.0.0.2:7400", "new"), Some("new"));
    assert_eq!(own("10.0.0.1:7400", "new"), Some("new"), "it has got the address of the other");
    assert_eq!(own("10.0.0.1:7400", "renamed"), Some("old"));
    assert_eq!(own("10.0.0.9:7400", "laptop"), None);
}
