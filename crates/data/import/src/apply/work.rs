//! The commands of an import, and their submission.
//!
//! If the ledger rejects a command, the error reports the progress so far, and importing the same files again resumes
//! from there.

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, ClientError, api, id_to_bytes, random_id};
use counterfoil_core::types::CommandId;

use crate::base::error::ImportError;
use crate::base::ids::{retry_id, unrestricted};

/// The number of commands per request.
const BATCH: usize = 500;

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

    fn progress(&self) -> String {
        format!(
            "{} assets created, {} items defined, {} bills of materials defined, {} balances counted",
            self.assets, self.items, self.boms, self.counted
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
    /// Creates a step with a random id.
    pub fn new(about: impl Into<String>, body: Body) -> Self {
        Self { about: about.into(), id: random_id(), body }
    }

    /// Returns the same command with a new id for a retry. The old id cannot be used again, because it permanently
    /// returns its first result.
    fn with_retry_id(&self) -> Self {
        Self { about: self.about.clone(), id: retry_id(self.id), body: self.body.clone() }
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
    /// Whether the cluster sets `server.strict_command_ids`.
    pub has_strict_ids: bool,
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

    /// Sends all commands.
    pub async fn execute(self, client: &Client) -> Result<Counts, ImportError> {
        let suppliers = self.dry_run_counts().suppliers;
        let (mut items, mut details) = (Vec::new(), Vec::new());
        for mut steps in self.items.into_iter().map(|item| item.steps.into_iter()) {
            items.extend(steps.next());
            details.extend(steps);
        }
        let stock = self.stock.into_iter().flat_map(|count| count.steps);
        let (lots, stock): (Vec<Step>, Vec<Step>) = stock.partition(|step| matches!(step.body, Body::SetLot(_)));
        let (receipts, stock) = stock.into_iter().partition(|step| matches!(step.body, Body::ReceiveGoods(_)));

        let (mut counts, sender) = (self.counts, Sender { client, has_strict_ids: self.has_strict_ids });
        send(sender, self.basics, &mut counts, |_, _| ()).await?;
        send(sender, self.assets, &mut counts, |counts, _| counts.assets += 1).await?;
        send(sender, items, &mut counts, |counts, _| counts.items += 1).await?;
        send(sender, details, &mut counts, |_, _| ()).await?;
        send(sender, self.boms, &mut counts, |counts, _| counts.boms += 1).await?;
        send(sender, lots, &mut counts, |_, _| ()).await?;
        send(sender, receipts, &mut counts, |counts, result| counts.quarantined += result.quarantined.len()).await?;
        let count = |counts: &mut Counts, result: &api::CommandResult| {
            *(if result.duplicate { &mut counts.unchanged } else { &mut counts.counted }) += 1;
            counts.quarantined += result.quarantined.len();
        };
        send(sender, stock, &mut counts, count).await?;
        Ok(Counts { suppliers, ..counts })
    }
}

/// A client, and the form of the ids that it sends.
#[derive(Clone, Copy)]
struct Sender<'a> {
    client: &'a Client,
    has_strict_ids: bool,
}

impl Sender<'_> {
    /// Returns a step's command. All principals of a cluster use the same form of id, so that concurrent imports of the
    /// same files apply each command once.
    fn command(self, step: &Step) -> api::Command {
        let id = if self.has_strict_ids { unrestricted(step.id) } else { step.id };
        api::Command { id: id_to_bytes(id), linked: false, body: Some(step.body.clone()) }
    }
}

/// Sends commands in order. Calls `count` with the result of each applied command.
async fn send(
    sender: Sender<'_>,
    mut steps: Vec<Step>,
    counts: &mut Counts,
    count: impl Fn(&mut Counts, &api::CommandResult),
) -> Result<(), ImportError> {
    while !steps.is_empty() {
        let mut to_retry = Vec::new();
        for steps in steps.chunks(BATCH) {
            to_retry.extend(send_once(sender, steps, counts, &count).await?);
        }
        steps = to_retry;
    }
    Ok(())
}

/// Sends one batch. Returns the commands that were rejected during an earlier import, with new ids for a retry, because
/// the cause may have been fixed since.
async fn send_once(
    sender: Sender<'_>,
    steps: &[Step],
    counts: &mut Counts,
    count: impl Fn(&mut Counts, &api::CommandResult),
) -> Result<Vec<Step>, ImportError> {
    let commands = steps.iter().map(|step| sender.command(step)).collect();
    let results = sender.client.submit(api::SubmitRequest { commands }).await;
    let results = results.map_err(|error| interrupted(&error.to_string(), counts))?.results;
    if results.len() != steps.len() {
        return Err(ClientError::Protocol("the number of results does not match the request".to_owned()).into());
    }
    // The commands are not linked, so those after a rejected command were applied too.
    let (mut rejected, mut to_retry) = (None, Vec::new());
    for (step, result) in steps.iter().zip(results) {
        if result.rejection == 0 {
            count(counts, &result);
        } else if result.duplicate || result.rejection() == api::Rejection::IdReused {
            to_retry.push(step.with_retry_id());
        } else {
            rejected = rejected.or(Some((&step.about, result.rejection())));
        }
    }
    if let Some((about, rejection)) = rejected {
        let message =
            format!("{about}: {}; {}", counterfoil_client::rejections::name(rejection.into()), resume(counts));
        return Err(ImportError::Rejected { rejection, message });
    }
    Ok(to_retry)
}

fn interrupted(error: &str, counts: &Counts) -> ImportError {
    ImportError::Interrupted(format!("{error}; {}", resume(counts)))
}

/// Describes the progress of an interrupted import and how to resume it.
fn resume(counts: &Counts) -> String {
    format!("completed so far: {}. Fix the cause and import the same files again to resume", counts.progress())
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
    /// Whether the count differs from the stock on hand.
    pub moves: bool,
    /// A description of the count for the preview.
    pub summary: String,
}
