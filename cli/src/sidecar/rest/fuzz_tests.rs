//! Fuzz tests of the parsers of paths, queries and conditions. `PROPTEST_CASES` sets the number of inputs.

use hyper::HeaderMap;
use hyper::header::{HeaderValue, IF_MATCH, IF_NONE_MATCH};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use ponos::ring::Condition;
use proptest::prelude::*;

use super::call::{Query, decoded};
use super::{limits, stores};

proptest! {
    #[test]
    fn any_key_can_be_written_in_a_path_or_a_query(key in ".*") {
        let encoded = utf8_percent_encode(&key, NON_ALPHANUMERIC).to_string();
        let query = Query::parse(Some(&format!("after={encoded}")), &["after"]).unwrap();
        prop_assert_eq!((&*decoded(&encoded).unwrap(), query.text("after")), (&*key, Some(&*key)));
    }

    #[test]
    fn no_rate_of_a_list_is_dropped(text in "(-?[0-9]{0,21}/[0-9.]{0,3}(ms|s|d|.)(:[0-9]{0,21})?[,,,:]?){1,3}") {
        prop_assert!(limits::rates(&text).map_or(true, |rates| rates.len() == text.split(',').count()));
    }

    #[test]
    fn a_time_to_live_is_in_range(text in "(-?[0-9.]{0,25}(ms|s|d|.)){0,3}") {
        prop_assert!(stores::ttl(&text).map_or(true, |ttl| (1..1 << 42).contains(&ttl.as_millis())));
    }

    #[test]
    fn no_condition_is_ignored(text in r#"([*", ]|W/|"([0-9a-f]{0,17}-?){3}"|\PC){0,4}"#, negated: bool) {
        let name = if negated { IF_NONE_MATCH } else { IF_MATCH };
        let headers = HeaderMap::from_iter([(name, HeaderValue::from_bytes(text.as_bytes()).unwrap())]);
        prop_assert_ne!(stores::condition(&headers).ok(), Some(Condition::Always));
    }
}
