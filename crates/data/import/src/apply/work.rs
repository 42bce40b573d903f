//! The commands of an import, and their submission.
//!
//! If the ledger rejects a command, the error reports the progress so far, and importing the same files again resumes
//! from there.

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, ClientError, api, id_to_bytes, random_id, rejections};
use counterfoil_vocabulary::types::CommandId;

use crate::base::{ImportError, retry_id, unrestricted};

/// The number of commands per request.
const BATCH: usize = 500;

/// Counts an applied command, given whether it was a duplicate.
type Counter = fn(&mut Counts, bool);

/// A summary of what an import did, or would do.
#[derive(Debug, Default, Clone, Copy)]
pub struct Counts {
    /// The plant's id.
    pub plant_id: u32,
    /// The location at which stock is counted if its row names none.
    pub location_id: u64,
    /// The number of assets created.
    pub assets: usize,
    /// The number of items defined or redefined.
    pub items: usize,
    /// The number of bill of materials versions defined.
    pub boms: usize,
    /// The number of balances counted.
    pub counted: usize,
    /// The number of times that an item got a new supplier or new terms.
    pub suppliers: usize,
    /// The number of lots that the ledger quarantined because they were found next to blocked stock.
    pub quarantined: usize,
    /// The number of items, bills of materials and counts that were already up to date.
    pub unchanged: usize,
}

impl Counts {
    /// Returns a warning if the ledger quarantined any of the imported stock.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        (self.quarantined > 0).then(|| {
            format!(
                "{} new lots were quarantined, because stock without a lot number was added to items that have blocked \
                 lots. `inventory expiring` lists them, and `inventory release` releases them",
                self.quarantined
            )
        })
    }

    /// Describes the progress of an interrupted import and how to resume it.
    fn progress(&self) -> String {
        let Self { assets, items, boms, counted, .. } = self;
        format!(
            "completed so far: {assets} assets created, {items} items defined, {boms} bills of materials defined, \
             {counted} balances counted. Fix the cause and import the same files again to resume"
        )
    }
}

/// A command, with a description of its subject for error messages.
#[derive(Debug)]
pub struct Step {
    pub about: String,
    pub id: CommandId,
    pub body: Body,
}

impl Step {
    fn command(&self, id: CommandId) -> api::Command {
        api::Command { id: id_to_bytes(unrestricted(id)), linked: false, body: Some(self.body.clone()) }
    }

    /// Creates a step with a random id.
    pub fn new(about: impl Into<String>, body: Body) -> Self {
        Self { about: about.into(), id: random_id(), body }
    }
}

/// The commands to send, in the order of these fields.
#[derive(Debug)]
pub struct Work {
    /// Commands that create currencies and accounts, and define the plant.
    pub basics: Vec<Step>,
    pub assets: Vec<Step>,
    pub items: Vec<ItemChange>,
    pub boms: Vec<Step>,
    pub stock: Vec<Count>,
    /// The plant, the default location and the number of unchanged objects.
    pub counts: Counts,
}

impl Work {
    /// Returns the summary for a dry run.
    pub fn dry_run_counts(&self) -> Counts {
        Counts {
            assets: self.assets.len(),
            items: self.items.len(),
            boms: self.boms.len(),
            counted: self.stock.iter().filter(|count| !count.steps.is_empty()).count(),
            suppliers: self.items.iter().map(|item| item.suppliers).sum(),
            ..self.counts
        }
    }

    /// Sends all commands. Each phase completes before the next one starts.
    pub async fn execute(&self, client: &Client) -> Result<Counts, ImportError> {
        let stock = |is_wanted: fn(&Body) -> bool| {
            self.stock.iter().flat_map(|count| &count.steps).filter(|step| is_wanted(&step.body)).collect()
        };
        let phases: [(Vec<&Step>, Counter); 8] = [
            (self.basics.iter().collect(), |_, _| ()),
            (self.assets.iter().collect(), |counts, _| counts.assets += 1),
            (self.items.iter().map(|item| &item.steps[0]).collect(), |counts, _| counts.items += 1),
            (self.items.iter().flat_map(|item| &item.steps[1..]).collect(), |_, _| ()),
            (self.boms.iter().collect(), |counts, _| counts.boms += 1),
            (stock(|body| matches!(body, Body::SetLot(_))), |_, _| ()),
            (stock(|body| matches!(body, Body::ReceiveGoods(_))), |_, _| ()),
            (stock(|body| matches!(body, Body::CountStock(_))), |counts, is_duplicate| {
                *(if is_duplicate { &mut counts.unchanged } else { &mut counts.counted }) += 1;
            }),
        ];
        let mut counts = Counts { suppliers: self.dry_run_counts().suppliers, ..self.counts };
        for (steps, count) in phases {
            for steps in steps.chunks(BATCH) {
                Self::send(client, steps, &mut counts, count).await?;
            }
        }
        Ok(counts)
    }

    /// Sends one batch. A command that an earlier import had rejected is retried, because the cause may have been fixed.
    /// The retry has a new id, because an id permanently returns its first result.
    async fn send(client: &Client, steps: &[&Step], counts: &mut Counts, count: Counter) -> Result<(), ImportError> {
        let mut open: Vec<(CommandId, &Step)> = steps.iter().map(|step| (step.id, *step)).collect();
        while !open.is_empty() {
            let commands = open.iter().map(|(id, step)| step.command(*id)).collect();
            let response = client.submit(api::SubmitRequest { commands }).await;
            let response = response.map_err(|it| ImportError::Interrupted(format!("{it}; {}", counts.progress())))?;
            if response.results.len() != open.len() {
                return Err(ClientError::Protocol("the number of results does not match the request".to_owned()).into());
            }
            // The commands are not linked, so those after a rejected command were applied too.
            let mut rejected = None;
            for ((id, step), result) in std::mem::take(&mut open).into_iter().zip(response.results) {
                if result.rejection == 0 {
                    count(counts, result.duplicate);
                    // A quarantine that the files request is no reason for a warning.
                    if !matches!(step.body, Body::SetLot(_)) {
                        counts.quarantined += result.quarantined.len();
                    }
                } else if result.duplicate || result.rejection() == api::Rejection::IdReused {
                    open.push((retry_id(id), step));
                } else {
                    rejected = rejected.or(Some((&step.about, result.rejection())));
                }
            }
            if let Some((about, rejection)) = rejected {
                let message = format!("{about}: {}; {}", rejections::name(rejection.into()), counts.progress());
                return Err(ImportError::Rejected { rejection, message });
            }
        }
        Ok(())
    }
}

/// The commands for one item.
#[derive(Debug)]
pub struct ItemChange {
    pub asset_id: u32,
    /// The commands in order. Never empty.
    pub steps: Vec<Step>,
    /// The number of suppliers that are new or have new terms.
    pub suppliers: usize,
    /// A description of the change for the preview.
    pub summary: String,
}

/// The count of one item, location and lot.
#[derive(Debug)]
pub struct Count {
    pub asset_id: u32,
    pub location_id: u64,
    /// The commands in order, with the count last. Empty if an earlier import of the same files booked the count.
    pub steps: Vec<Step>,

    pub counted: u64,
    /// The value at the prices in the files, and its currency, if they give any.
    pub value: Option<(i128, api::Asset)>,
    /// Whether the count differs from the stock on hand.
    pub moves: bool,
    /// A description of the count for the preview.
    pub summary: String,
}
