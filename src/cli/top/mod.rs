//! `counterfoil top`: a terminal dashboard for a cluster. It uses only the client API.

mod draw;
mod gather;
mod picture;

use std::io::{IsTerminal as _, Write as _};
use std::time::Duration;

use ratatui::DefaultTerminal;
use ratatui::buffer::Buffer;
use ratatui::crossterm::event::{self, Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers};
use ratatui::layout::Rect;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval, sleep};

use self::gather::Poller;
use self::picture::Picture;
use super::args::Connection;
use super::error::CliError;
use super::process::{ShutdownSignal, block_on};
use crate::client::notation::{self, TimeUnit};

/// The capacity of the queue of key presses.
const WAITING_MAX: usize = 16;

/// The width of the output when stdout is not a terminal.
const PRINTED_WIDTH: u16 = 140;

const KEYS: &str = "q quit   ↑ ↓ markets";

/// Show a live dashboard of the cluster's health, nodes and markets
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Press q, Esc or Ctrl-C to quit. If stdout is not a terminal, top prints one snapshot and exits."
)]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// Refresh interval, such as 500ms; a bare number is in seconds
    #[arg(long, default_value = "1", value_name = "DURATION", value_parser = refresh_interval)]
    every: Duration,
    /// Show only this market (repeatable)
    #[arg(long, value_name = "SYMBOL")]
    market: Vec<String>,
}

fn refresh_interval(text: &str) -> Result<Duration, String> {
    let interval = notation::duration(text, TimeUnit::Seconds).map_err(|error| error.to_string())?;
    let is_valid = (Duration::from_millis(200)..=Duration::from_secs(3_600)).contains(&interval);
    if is_valid { Ok(interval) } else { Err("must be between 0.2 and 3600 seconds".to_owned()) }
}

pub fn run(args: Args) -> Result<(), CliError> {
    let every = args.every;
    block_on(async {
        let mut poller = Poller::new(args.connection, args.market, every)?;
        poller.check_symbols().await?;
        if std::io::stdout().is_terminal() { watch(poller, every).await } else { print(poller, every).await }
    })
}

/// Prints the dashboard once. Polls twice, because rates require two samples.
async fn print(mut poller: Poller, every: Duration) -> Result<(), CliError> {
    poller.poll().await?;
    sleep(every).await;
    let picture = poller.poll().await?;
    if picture.nodes.is_empty() {
        return Err(CliError::Check("no node is responding".to_owned()));
    }
    let height = u16::try_from(draw::height(&picture)).unwrap_or(u16::MAX);
    let area = Rect::new(0, 0, PRINTED_WIDTH, height);
    let mut buffer = Buffer::empty(area);
    draw::draw(&picture, 0, "", area, &mut buffer);
    let mut text = String::new();
    for line in buffer.content().chunks(usize::from(area.width)) {
        let line: String = line.iter().map(|cell| cell.symbol()).collect();
        text.push_str(line.trim_end());
        text.push('\n');
    }
    writeln!(std::io::stdout().lock(), "{}", text.trim_end())?;
    Ok(())
}

/// A guard that restores the terminal when dropped, including after a panic.
struct Screen(DefaultTerminal);

impl Drop for Screen {
    fn drop(&mut self) {
        ratatui::restore();
    }
}

/// The action for a terminal event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Action {
    Quit,
    /// Scrolls the market list by this many rows. Negative is up.
    Move(isize),
    /// Scrolls the market list by this many screens.
    Page(isize),
    Redraw,
}

fn action(event: &Event) -> Option<Action> {
    let Event::Key(KeyEvent { code, modifiers, kind: KeyEventKind::Press | KeyEventKind::Repeat, .. }) = event else {
        return matches!(event, Event::Resize(..)).then_some(Action::Redraw);
    };
    match code {
        KeyCode::Char('c') if modifiers.contains(KeyModifiers::CONTROL) => Some(Action::Quit),
        KeyCode::Char('q' | 'Q') | KeyCode::Esc => Some(Action::Quit),
        KeyCode::Down | KeyCode::Char('j') => Some(Action::Move(1)),
        KeyCode::Up | KeyCode::Char('k') => Some(Action::Move(-1)),
        KeyCode::PageDown | KeyCode::Char(' ') => Some(Action::Page(1)),
        KeyCode::PageUp => Some(Action::Page(-1)),
        KeyCode::Home => Some(Action::Move(isize::MIN)),
        KeyCode::End => Some(Action::Move(isize::MAX)),
        _ => None,
    }
}

/// Starts a thread that reads key presses and returns their receiver. The thread is not joined; it ends with the
/// process.
fn keys() -> mpsc::Receiver<Action> {
    let (sender, keys) = mpsc::channel(WAITING_MAX);
    std::thread::spawn(move || {
        while let Ok(event) = event::read() {
            if action(&event).is_some_and(|action| sender.blocking_send(action).is_err()) {
                return;
            }
        }
    });
    keys
}

async fn watch(mut poller: Poller, every: Duration) -> Result<(), CliError> {
    let mut shutdown_signal = ShutdownSignal::listen()?;
    let mut screen = Screen(ratatui::try_init()?);
    let (sender, mut pictures) = mpsc::channel(1);
    let polling = async move {
        let mut tick = interval(every);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            // An unresponsive node delays the next refresh, but never the handling of keys.
            if sender.send(poller.poll().await).await.is_err() {
                return;
            }
        }
    };
    tokio::pin!(polling);
    let (mut keys, mut picture, mut first, mut room) = (keys(), Picture::default(), 0_usize, 1_usize);
    loop {
        screen.0.draw(|frame| {
            let area = frame.area();
            room = draw::draw(&picture, first, KEYS, area, frame.buffer_mut()).max(1);
        })?;
        let last = picture.markets.len().saturating_sub(room);
        tokio::select! {
            Some(poll) = pictures.recv() => picture = poll?,
            action = keys.recv() => match action {
                Some(Action::Quit) | None => return Ok(()),
                Some(Action::Move(by)) => first = first.saturating_add_signed(by).min(last),
                Some(Action::Page(by)) => first = first.saturating_add_signed(by * room as isize).min(last),
                Some(Action::Redraw) => {}
            },
            () = shutdown_signal.recv() => return Ok(()),
            () = &mut polling => return Ok(()),
        }
    }
}
