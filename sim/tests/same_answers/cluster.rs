//! Both sides of a slot that moves redirect as those of a real cluster do.

use ponos::model::ring::membership::placement::slot;
use ponos_sim::redis::{ClusterView, HOST, Layout, Server, port};
use ponos_test_support::Cluster;

use super::pair::{Connection, words};

/// The scope `b` is in the first shard, and `a` in the last.
const CALLS: &[&str] = &[
    "GET {b}here",
    "GET {b}absent",
    "GET {a}absent",
    "EXISTS {b}here {b}absent",
    "EXISTS {b}absent {b}none",
    "EXISTS {b}absent {b}absent",
    "EXISTS {b}here {a}absent",
    "EVAL return(1) 2 {b}here {b}absent",
    "EVAL return(redis.call('GET','{b}absent')) 1 {b}here",
    "EVAL return(redis.call('SPUBLISH','{b}other','')) 1 {b}here",
    "SPUBLISH {b}other x",
    "SSUBSCRIBE {b}news {a}news",
    "SUNSUBSCRIBE {b}other",
    "WAIT 0 1",
];

struct Node {
    real: Connection,
    simulated: Server,
}

impl Node {
    /// Sends both a line, unless it is empty, and compares what they say next.
    fn compare(&mut self, cluster: &Cluster, line: &str) {
        if !line.is_empty() {
            let packed = ponos_sim::redis::pack(&words(&line.split(' ').collect::<Vec<_>>()));
            self.real.send(&packed);
            self.simulated.receive(1, &packed, 0);
        }
        let mut real = self.real.answer().escape_ascii().to_string();
        for (number, node) in cluster.nodes.iter().enumerate() {
            real = real.replace(&node.address(), &format!("{HOST}:{}", port(number)));
        }
        assert_eq!(real, self.simulated.read(1, usize::MAX).escape_ascii().to_string(), "{line}");
    }
}

#[test]
fn a_slot_that_moves_gives_the_same_redirects() {
    let cluster = Cluster::start(0, 60_000);
    let mut nodes = [0, 1].map(|number| {
        let mut simulated = Server::numbered(number);
        simulated.connect();
        Node { real: Connection::to(&cluster.nodes[number]), simulated }
    });
    let compare_all = |nodes: &mut [Node], view: &ClusterView| {
        for node in nodes {
            node.simulated.set_view(view.clone());
            CALLS
                .iter()
                .flat_map(|call| [*call, "ASKING", *call])
                .for_each(|line| node.compare(&cluster, line));
        }
    };
    let layout = Layout { shards: vec![[0, 3], [1, 4], [2, 5]], ..Layout::default() };
    let mut view = ClusterView { layout, moving: None };
    nodes[0].compare(&cluster, "SET {b}here x");
    compare_all(&mut nodes, &view);

    let moving = cluster.begin_move("b");
    view.moving = Some((slot(b"b"), 1));
    compare_all(&mut nodes, &view);

    nodes[0].compare(&cluster, "DEL {b}here");
    nodes[0].compare(&cluster, "SSUBSCRIBE {b}news");
    moving.finish();
    view.layout.moved.extend(view.moving.take());
    nodes[0].simulated.set_view(view.clone());
    nodes[0].compare(&cluster, "");
    compare_all(&mut nodes, &view);
}
