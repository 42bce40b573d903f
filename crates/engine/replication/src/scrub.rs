//! The scrub, which finds and repairs damage in the backups or the archive before a restore or a query meets it.
//!
//! Every node scrubs for itself, because each has its own view of the targets and its own copies to repair from. A
//! *unit* is a backup or a volume. Two loops run concurrently:
//!
//! - A *pass* reads every object at a limited rate, and reports those that fail as [`Suspects`].
//! - A *survey* lists all objects, reads the suspects, publishes the damage and repairs it. It runs at the start,
//!   periodically, and when any read has found a new suspect.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::sleep;

use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_machine::{self as machine, Instant};
use counterfoil_store::backup::inspect::{Damage, Extent, Inspector, Suspects};
use counterfoil_store::backup::vault::Vault;
use counterfoil_store::backup::{BackupError, Control, RateLimit};

/// The interval at which the survey checks whether it is due.
const TICK: Duration = Duration::from_secs(1);

/// The shortest interval between routine surveys.
const SURVEY_INTERVAL: Duration = Duration::from_secs(60);

/// A survey of many objects is followed by a pause of this many times its duration, which limits its request rate.
const SURVEY_PAUSE_FACTOR: u32 = 50;

/// The pause after a failure of a target.
const FAILURE_PAUSE: Duration = Duration::from_secs(5);

/// The interval between attempts to repair the same damage, each of which may rebuild a whole volume.
const REPAIR_INTERVAL: Duration = Duration::from_secs(10 * 60);

/// The settings of a scrub.
#[derive(Debug, Clone, Copy)]
pub struct ScrubOptions {
    /// The minimum interval between the starts of two passes. Surveys and repairs run at least this often.
    pub interval: Duration,
    /// The rate limit of a pass; zero means unlimited.
    pub bytes_per_second_max: u64,
}

/// The results of a scrub since the node started.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ScrubStatus {
    /// The number of damaged copies of objects.
    pub damaged: u64,
    /// The number of repaired copies.
    pub repaired: u64,
    /// The first damaged object.
    pub first_damage: Option<String>,
    /// Why the last survey could not check a target.
    pub failure: Option<String>,
    /// The number of completed passes.
    pub passes: u64,
    /// The time since the last pass ended, or else since the node started.
    pub pass_age: Duration,
    /// The bytes read and written.
    pub bytes: u64,
}

impl ScrubStatus {
    /// Returns what requires an operator's attention.
    #[must_use]
    pub fn problem(&self) -> Option<String> {
        let damage = self.first_damage.as_ref().map(|first| format!("{} damaged object(s): {first}", self.damaged));
        damage.or_else(|| self.failure.clone())
    }
}

/// What is scrubbed. All methods may block.
pub(crate) trait Subject: Send + Sync + 'static {
    /// Returns the names of the units, and lists their objects unless [`Self::inspect`] does.
    fn units(&self, inspector: &mut Inspector<'_>) -> Result<Vec<String>, BackupError>;

    /// Returns the damaged objects of a unit. A unit that no longer exists has none.
    fn inspect(&self, inspector: &mut Inspector<'_>, unit: &str, extent: Extent) -> Result<Vec<Damage>, BackupError>;

    /// Repairs a unit from any copy that exists, and returns the damage that remains.
    fn repair(&self, inspector: &mut Inspector<'_>, unit: &str) -> Result<Vec<Damage>, BackupError>;

    /// Formats an error for the status.
    fn describe(&self, error: BackupError) -> String {
        error.to_string()
    }
}

/// A unit with damaged objects.
#[derive(Debug)]
struct DamagedUnit {
    /// The objects that have no intact copy.
    total: Option<DamageSummary>,
    /// The [numbers](Damage::number) of those objects.
    lost: Vec<usize>,
    /// The objects that the other target may have intact.
    partial: Option<DamageSummary>,
    /// When a repair last failed to remove this damage.
    repair_failed_at: Option<Instant>,
    /// The error of that repair.
    repair_error: Option<String>,
}

impl DamagedUnit {
    fn copies(&self) -> u64 {
        self.total.iter().chain(&self.partial).map(|summary| summary.copies).sum()
    }
}

#[derive(Debug)]
struct DamageSummary {
    copies: u64,
    first: String,
}

impl DamageSummary {
    fn of(damage: &[&Damage]) -> Option<Self> {
        Some(Self { first: damage.first()?.to_string(), copies: damage.iter().map(|it| it.copies() as u64).sum() })
    }
}

#[derive(Debug, Default)]
struct ScrubState {
    damaged: BTreeMap<String, DamagedUnit>,
    repaired: u64,
    failure: Option<String>,
    passes: u64,
    pass_ended_at: Option<Instant>,
    is_survey_requested: bool,
    /// Whether a survey has published its damage or its failure.
    has_surveyed: bool,
}

/// The scrub of one pair of targets.
#[derive(Debug)]
pub(crate) struct Scrub {
    vault: Arc<dyn Vault>,
    suspects: Suspects,
    interval: Duration,
    started_at: Instant,
    pass: Control,
    survey: Control,
    state: Mutex<ScrubState>,
}

impl Scrub {
    pub fn new(options: ScrubOptions, vault: Arc<dyn Vault>, suspects: Suspects) -> Arc<Self> {
        Arc::new(Self {
            vault,
            suspects,
            interval: options.interval,
            started_at: Instant::now(),
            pass: RateLimit::new(options.bytes_per_second_max).background_job(),
            survey: Control::default(),
            state: Mutex::default(),
        })
    }

    fn state(&self) -> MutexGuard<'_, ScrubState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the status, without a unit's lost objects if `is_accepted` holds for their numbers.
    pub fn status(&self, is_accepted: &dyn Fn(&str, &[usize]) -> bool) -> ScrubStatus {
        let state = self.state();
        let mut damaged = 0;
        let mut first_damage = None;
        for (name, unit) in &state.damaged {
            for DamageSummary { copies, first } in
                unit.total.iter().filter(|_| !is_accepted(name, &unit.lost)).chain(&unit.partial)
            {
                damaged += copies;
                first_damage.get_or_insert_with(|| match &unit.repair_error {
                    Some(error) => format!("{first}; the repair failed: {error}"),
                    None => first.clone(),
                });
            }
        }
        ScrubStatus {
            damaged,
            repaired: state.repaired,
            first_damage,
            failure: state.failure.clone(),
            passes: state.passes,
            pass_age: state.pass_ended_at.unwrap_or(self.started_at).elapsed(),
            bytes: self.pass.bytes() + self.survey.bytes(),
        }
    }

    /// Returns the units that have objects without an intact copy, with the numbers of those objects.
    pub fn incomplete_units(&self) -> Vec<(String, Vec<usize>)> {
        let state = self.state();
        let incomplete = state.damaged.iter().filter(|(_, unit)| unit.total.is_some());
        incomplete.map(|(name, unit)| (name.clone(), unit.lost.clone())).collect()
    }

    /// Reports that another check has found damage in a unit.
    pub fn report_damage(&self, unit: &str) {
        let mut state = self.state();
        state.is_survey_requested |= !state.damaged.contains_key(unit);
    }

    /// Reports that there is a new copy to repair from.
    pub fn retry_repairs(&self) {
        let mut state = self.state();
        state.damaged.values_mut().for_each(|unit| unit.repair_failed_at = None);
        state.is_survey_requested = true;
    }

    pub fn stop(&self) {
        self.pass.stop();
        self.survey.stop();
    }

    /// Scrubs until the node stops.
    pub async fn run(self: &Arc<Self>, subject: Arc<dyn Subject>) {
        tokio::join!(self.survey_loop(&subject), self.pass_loop(&subject));
    }

    async fn blocking<T: Send + 'static>(
        self: &Arc<Self>,
        subject: &Arc<dyn Subject>,
        work: fn(&Self, &dyn Subject) -> Result<T, BackupError>,
    ) -> Result<T, BackupError> {
        let scrub = Arc::clone(self);
        let subject = Arc::clone(subject);
        machine::blocking(move || work(&scrub, subject.as_ref())).await.unwrap_or(Err(BackupError::Stopped))
    }

    async fn survey_loop(self: &Arc<Self>, subject: &Arc<dyn Subject>) {
        let mut due = Instant::now();
        loop {
            sleep(TICK).await;
            let is_requested = std::mem::take(&mut self.state().is_survey_requested);
            if !self.suspects.take_growth() && !is_requested && Instant::now() < due {
                continue;
            }
            let (pause, failure) = match self.blocking(subject, Self::survey).await {
                Ok(pause) => (pause, None),
                Err(BackupError::Stopped) => continue,
                Err(error) => (FAILURE_PAUSE, Some(subject.describe(error))),
            };
            let previous = std::mem::replace(&mut self.state().failure, failure.clone());
            self.state().has_surveyed = true;
            if let (None, Some(error)) = (previous, failure) {
                tracing::warn!(error, "the scrub failed to check a target");
            }
            due = Instant::now() + pause.min(self.interval);
        }
    }

    /// Finds, publishes and repairs damage. Returns the pause before the next survey.
    fn survey(&self, subject: &dyn Subject) -> Result<Duration, BackupError> {
        let started = Instant::now();
        let mut inspector = Inspector::new(self.vault.as_ref(), &self.suspects, &self.survey);
        let units = subject.units(&mut inspector)?;
        for unit in &units {
            let damage = subject.inspect(&mut inspector, unit, Extent::Listing)?;
            self.publish(unit, &damage);
        }
        let pause = SURVEY_INTERVAL.max(started.elapsed() * SURVEY_PAUSE_FACTOR);
        self.state().damaged.retain(|name, _| units.contains(name));
        self.state().has_surveyed = true;
        let repairs_started = Instant::now();
        // The newest data matters most.
        for unit in units.iter().rev().filter(|unit| self.is_repair_due(unit)) {
            // Filling a new second target can take days, during which surveys must continue.
            if repairs_started.elapsed() > pause {
                return inspector.all_responded().map(|()| Duration::ZERO);
            }
            self.repair(subject, &mut inspector, unit)?;
        }
        inspector.all_responded().map(|()| pause)
    }

    fn publish(&self, unit: &str, damage: &[Damage]) {
        let mut state = self.state();
        let previous = state.damaged.remove(unit);
        let (total, partial): (Vec<&Damage>, Vec<&Damage>) = damage.iter().partition(|damage| damage.is_total());
        let Some(worst) = total.first().or(partial.first()) else { return };
        if previous.is_none() {
            tracing::warn!(objects = damage.len(), first = %worst, "the scrub found damaged objects");
        }
        let mut damaged = DamagedUnit {
            total: DamageSummary::of(&total),
            lost: total.iter().map(|damage| damage.number).collect(),
            partial: DamageSummary::of(&partial),
            repair_failed_at: None,
            repair_error: None,
        };
        if let Some(previous) = previous.filter(|previous| previous.copies() == damaged.copies()) {
            damaged.repair_failed_at = previous.repair_failed_at;
            damaged.repair_error = previous.repair_error;
        }
        state.damaged.insert(unit.to_owned(), damaged);
    }

    fn is_repair_due(&self, unit: &str) -> bool {
        let has_waited = |at: Instant| at.elapsed() >= REPAIR_INTERVAL.min(self.interval);
        self.state().damaged.get(unit).is_some_and(|unit| unit.repair_failed_at.is_none_or(has_waited))
    }

    fn repair(&self, subject: &dyn Subject, inspector: &mut Inspector<'_>, unit: &str) -> Result<(), BackupError> {
        let before = inspector.repaired();
        let result = subject.repair(inspector, unit);
        let objects = inspector.repaired() - before;
        if objects > 0 {
            tracing::warn!(objects, "replaced missing or corrupt objects");
            self.state().repaired += objects;
        }
        let mut repair_error = None;
        match result {
            Ok(rest) => self.publish(unit, &rest),
            Err(BackupError::Stopped) => return Err(BackupError::Stopped),
            Err(error) => {
                repair_error = Some(subject.describe(error));
                tracing::warn!(error = repair_error, "failed to repair damaged objects");
            }
        }
        if let Some(unit) = self.state().damaged.get_mut(unit) {
            unit.repair_failed_at = Some(Instant::now());
            unit.repair_error = repair_error;
        }
        Ok(())
    }

    async fn pass_loop(self: &Arc<Self>, subject: &Arc<dyn Subject>) {
        // A complete pass then implies that the status has all missing objects.
        while !self.state().has_surveyed {
            sleep(TICK).await;
        }
        loop {
            let started = Instant::now();
            if self.blocking(subject, Self::pass).await.is_ok() {
                let mut state = self.state();
                state.passes += 1;
                state.pass_ended_at = Some(Instant::now());
            }
            sleep(self.interval.saturating_sub(started.elapsed()).max(TICK)).await;
        }
    }

    /// Reads every object. Starts at a random unit, so that restarts starve none, and the nodes read different ones.
    fn pass(&self, subject: &dyn Subject) -> Result<(), BackupError> {
        let mut units = self.until_done(&|inspector| subject.units(inspector))?;
        let first = (machine::random() as usize).checked_rem(units.len()).unwrap_or(0);
        units.rotate_left(first);
        for unit in units.iter().filter(|_| !injected_bugs::is_active(Bug::ScrubReadsNothing)) {
            self.until_done(&|inspector| subject.inspect(inspector, unit, Extent::Contents))?;
        }
        Ok(())
    }

    /// Repeats a step of a pass while no target responds. The survey reads the same object, and reports the failure.
    fn until_done<T>(&self, step: &dyn Fn(&mut Inspector<'_>) -> Result<T, BackupError>) -> Result<T, BackupError> {
        loop {
            match step(&mut Inspector::new(self.vault.as_ref(), &self.suspects, &self.pass)) {
                Err(BackupError::Target { .. }) => self.pass.pause(FAILURE_PAUSE)?,
                result => return result,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_store::backup::inspect::{Content, ObjectSpec};
    use counterfoil_store::backup::mirror::Mirror;
    use counterfoil_store::backup::testing::MemoryVault;

    #[test]
    fn an_accepted_loss_hides_only_the_objects_that_no_target_has() {
        let first = Arc::new(MemoryVault::default());
        first.put("kept", "x".into()).expect("written");
        let vault = Mirror::of(first, Some(Arc::new(MemoryVault::default())));
        let spec =
            |name: &str| ObjectSpec { name: name.to_owned(), bytes: None, content: Content::Decodes(|_, _| true) };
        let scrub = Scrub::new(ScrubOptions { interval: TICK, bytes_per_second_max: 0 }, vault, Suspects::default());
        let damage = scrub.until_done(&|inspector| inspector.check(&["lost", "kept"].map(spec), Extent::Contents));
        scrub.publish("volume", &damage.expect("checked"));
        assert_eq!(scrub.status(&|_, _| false).damaged, 3);
        let problem = scrub.status(&|_, lost| lost == [1]).problem();
        assert_eq!(problem.as_deref(), Some("1 damaged object(s): in the second target, kept is missing"));
    }

    /// One unit whose only object is missing, and whose repair fails.
    struct Unrepairable;

    impl Subject for Unrepairable {
        fn units(&self, _: &mut Inspector<'_>) -> Result<Vec<String>, BackupError> {
            Ok(vec!["unit".to_owned()])
        }

        fn inspect(
            &self,
            inspector: &mut Inspector<'_>,
            unit: &str,
            extent: Extent,
        ) -> Result<Vec<Damage>, BackupError> {
            let object = ObjectSpec { name: unit.to_owned(), bytes: None, content: Content::Digest([0; 32]) };
            inspector.check(&[object], extent)
        }

        fn repair(&self, _: &mut Inspector<'_>, _: &str) -> Result<Vec<Damage>, BackupError> {
            Err(BackupError::Missing { part: "the copy".to_owned() })
        }
    }

    #[test]
    fn a_failed_repair_stays_in_the_status_and_waits_for_a_new_copy() {
        let options = ScrubOptions { interval: REPAIR_INTERVAL, bytes_per_second_max: 0 };
        let scrub = Scrub::new(options, Arc::new(MemoryVault::default()), Suspects::default());
        for _ in 0..2 {
            scrub.survey(&Unrepairable).expect("the target works");
            let damage = scrub.status(&|_, _| false).first_damage;
            assert_eq!(damage.as_deref(), Some("unit is missing; the repair failed: the copy is missing"));
            assert!(!scrub.is_repair_due("unit"));
        }
        scrub.retry_repairs();
        assert!(scrub.is_repair_due("unit"));
    }
}
