//! The steps that concern schedules.

use super::super::backlog::Change;
use super::super::fence::Fence;
use super::super::schedule::Schedule;
use super::super::zone::Zone;
use super::super::{Refused, SlotId};
use super::Store;

impl Store {
    /// Somebody sets up a schedule in a slot, or changes it.
    ///
    /// # Errors
    /// Those of [`Schedule::replace`].
    pub fn set_schedule(&mut self, slot: SlotId, name: &str, schedule: Schedule) -> Result<(), Refused> {
        self.table.slot(slot)?;
        let schedules = &mut self.parts.entry(slot).or_default().schedules;
        if let Some(known) = schedules.get_mut(name) {
            return known.replace(schedule);
        }
        schedules.insert(name.to_owned(), schedule);
        Ok(())
    }

    /// Somebody removes a schedule, with its job if no handler has seen it.
    ///
    /// # Errors
    /// [`Refused::NotFound`] if there is none.
    pub fn remove_schedule(&mut self, now: u64, slot: SlotId, name: &str) -> Result<Vec<Change>, Refused> {
        self.change(slot, |part, changes| part.unschedule(now, name, changes)).map(|((), changes)| changes)
    }

    /// The owner looks at a schedule: what has ticked becomes jobs. A limit on what may wait does not hold these back, because
    /// nobody is there to be told.
    ///
    /// # Errors
    /// [`Refused::Fenced`], and [`Refused::NotFound`] if there is none.
    pub fn tick(&mut self, now: u64, fence: Fence, name: &str, zone: &Zone) -> Result<Vec<Change>, Refused> {
        let schedule = self.part(fence.slot).and_then(|part| part.schedules.get(name));
        let metered = schedule.map(|schedule| self.groups.metered(&schedule.job)).unwrap_or_default();
        let step = self.change_owned(fence, |part, changes| part.tick(now, name, zone, metered, changes));
        step.map(|((), changes)| changes)
    }
}
