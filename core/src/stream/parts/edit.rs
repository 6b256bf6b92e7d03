//! Changes by an operator, in all parts or in that of one event. They are not atomic across parts, and each can be repeated.

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::stream::bookmark::{Bookmark, total};
use ponos_model::stream::group::Edit;
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::{Settings, Start};

use super::Parted;
use super::starts::{note_start, time_of};
use crate::stream::{GroupOptions, RedriveOptions, Redriven, SeekPreview, Shared, Stream};

impl Parted {
    #[boxed]
    pub(in crate::stream) async fn edit_group(&self, group: &str, options: GroupOptions) -> Result<()> {
        // The parts should not be left with different settings because one is missing.
        self.read_all(|part| part.find(group)).await?;
        if let Some(name) = options.dead_letter.as_ref().filter(|name| !name.is_empty()) {
            self.streams[0]
                .check_dead_letter(&Settings { dead_letter: name.clone(), ..Settings::default() })?;
            self.set.establish_dead_letter(name).await?;
        }
        self.change_all(|part| part.edit_group(group, options.clone())).await.map(drop)
    }

    #[boxed]
    pub(in crate::stream) async fn set_paused(&self, group: &str, is_paused: bool) -> Result<()> {
        self.change_all(|part| part.edit(group, 0, Edit::Pause(is_paused))).await.map(drop)
    }

    #[boxed]
    pub(in crate::stream) async fn seek(
        &self,
        group: &str,
        to: Start,
        behind: Option<&Bookmark>,
    ) -> Result<()> {
        let starts = self.starts(to, behind).await?;
        // No part moves if another is missing, or does not have the place.
        self.read_all(|part| part.start(starts[part.shared.part_index()])).await?;
        let now = self.set.link.client.engine.now();
        let starts = &starts;
        let seek = |part: Stream| async move {
            let start = starts[part.shared.part_index()];
            part.seek(group, start).await?;
            note_start(&part, group, time_of(start, now))
                .await
                .map_err(|error| error.with_maybe_applied(true))
        };
        self.change_all(|part| seek(part.clone())).await.map(drop)
    }

    #[boxed]
    pub(in crate::stream) async fn preview_seek(&self, group: &str, to: Start) -> Result<SeekPreview> {
        let starts = self.starts(to, None).await?;
        let parts = self.read_all(|part| part.preview_seek(group, starts[part.shared.part_index()])).await?;
        Ok(SeekPreview {
            dropped: parts.iter().map(|part| part.dropped).sum(),
            repeated: parts.iter().map(|part| part.repeated).sum(),
            is_exact: parts.iter().all(|part| part.is_exact),
            position: total(parts.iter().map(|part| part.position.seq).sum()),
        })
    }

    #[boxed]
    pub(in crate::stream) async fn skip(&self, group: &str, event: EventId) -> Result<bool> {
        let Some((part, id)) = self.locate(event)? else { return Ok(false) };
        part.skip(group, id).await.map_err(|error| part.shared.explain(error))
    }

    #[boxed]
    pub(in crate::stream) async fn remove(&self, event: EventId) -> Result<bool> {
        let Some((part, id)) = self.locate(event)? else { return Ok(false) };
        part.remove(id).await.map_err(|error| part.shared.explain(error))
    }

    #[boxed]
    pub(in crate::stream) async fn purge(&self) -> Result<u64> {
        Ok(self.change_all(Stream::purge).await?.iter().sum())
    }

    #[boxed]
    pub(in crate::stream) async fn delete_group(&self, group: &str) -> Result<bool> {
        // A group that is left in one part would come back in all.
        self.read_all(|part| part.shared.ask()).await?;
        Ok(self.change_all(|part| part.delete_group(group)).await?.contains(&true))
    }

    #[boxed]
    pub(in crate::stream) async fn destroy(&self) -> Result<bool> {
        // Nothing is destroyed while a part is missing. And the parts are found by the directory, which may have been lost.
        self.read_all(|part| part.shared.ask()).await?;
        self.set.verify().await?;
        let link = &self.set.link;
        let destroying = Shared::destroy(&link.client, link.id.clone());
        let existed = time::within(time::after(link.client.timeout), "destroying", destroying).await?;
        self.set.iter().for_each(|part| part.tracker.learn_end());
        Ok(existed)
    }

    /// One part after the other, so that `max` holds for all together.
    #[boxed]
    pub(in crate::stream) async fn redrive(
        &self,
        group: &str,
        options: &RedriveOptions,
        done: &mut Redriven,
    ) -> Result<()> {
        let (parts, event) = match options.event.map(|id| self.locate(id)).transpose()? {
            None => (&self.streams[..], None),
            Some(Some((part, id))) => (std::slice::from_ref(part), Some(id)),
            Some(None) => return Ok(()),
        };
        let options = RedriveOptions { event, ..*options };
        for part in parts {
            part.redrive_more(group, &options, done).await.map_err(|error| part.shared.explain(error))?;
        }
        Ok(())
    }
}
