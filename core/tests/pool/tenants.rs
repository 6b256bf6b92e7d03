//! Ids, unique names, schedules and residents belong to a tenant, and to nothing else.

use std::time::Duration;

use ponos::pool::{ScheduleOptions, TaskOptions, When, While};
use ponos::{ErrorKind, Ponos};

use super::everywhere;

#[tokio::test]
async fn tenants_with_the_same_names_do_not_collide() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let mut tasks = Vec::new();
        for tenant in ["a", "a.b"] {
            let own = pool.for_tenant(tenant);
            own.schedule("s", When::Every(Duration::from_secs(60)), tenant, "", ScheduleOptions::default())
                .await?;
            tasks.push(own.dispatch("r", "key", tenant).await?);
            tasks.push(
                own.enqueue_with("k", tenant, TaskOptions::default().unique("name", While::Open)).await?,
            );
            for id in ["c", "b.c"] {
                tasks.push(own.enqueue_with("k", tenant, TaskOptions::default().id(id)).await?);
            }
        }
        for (number, task) in tasks.iter().enumerate() {
            assert_eq!(task.payload().await?, ["a", "a.b"][number / 4]);
        }
        assert_eq!(pool.for_tenant("a").schedule_info("s").await?.kind, "a");
        assert_eq!(pool.for_tenant("a.b").resident("key").await?.id(), tasks[4].id());
        let errors = [pool.unschedule("s").await, pool.for_tenant("other").stop("key").await];
        assert_eq!(
            errors.map(|error| error.map_err(|error| error.kind())),
            [Err(ErrorKind::Invalid), Err(ErrorKind::NotFound)]
        );
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn an_id_and_a_unique_name_do_not_depend_on_the_key() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let first = pool.enqueue_with("k", "first", TaskOptions::default().id("id")).await?;
        pool.enqueue_with("k", "", TaskOptions::default().unique("name", While::Open)).await?;
        for key in 0..10 {
            let keyed = || TaskOptions::default().key(key.to_string());
            let again = pool.enqueue_with("k", "again", keyed().id("id")).await?;
            assert_eq!((again.id(), again.payload().await?), (first.id(), "first".into()));
            let refused = pool.enqueue_with("k", "", keyed().unique("name", While::Open)).await;
            assert!(refused.is_err_and(|error| error.kind() == ErrorKind::Conflict));
        }
        Ok(())
    })
    .await;
}
