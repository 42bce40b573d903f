//! `counterfoil top`: a cluster at a glance, in a terminal. It asks by the client API alone.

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

use self::gather::Gatherer;
use self::picture::Picture;
use super::args::Connection;
use super::process::Ending;
use super::{CliError, block_on};

/// Keys and pictures that wait to be seen to.
const WAITING_MAX: usize = 16;

/// How wide a picture is that goes to no terminal.
const PRINTED_WIDTH: u16 = 140;

const KEYS: &str = "q quit   ↑ ↓ markets";

/// Show a cluster in the terminal: what needs attention, the nodes, the markets
#[derive(Debug, clap::Args)]
#[command(after_help = "q, Esc or Ctrl-C ends it. Where the output is no terminal, it prints one picture and ends.")]
pub struct Args {
    #[command(flatten)]
    connection: Connection,
    /// Seconds between two looks
    #[arg(long, default_value_t = 1.0, value_name = "SECONDS", value_parser = seconds)]
    every: f64,
    /// Show this market alone; can be given more than once
    #[arg(long, value_name = "SYMBOL")]
    market: Vec<String>,
}

fn seconds(text: &str) -> Result<f64, String> {
    let seconds = text.parse().ok().filter(|seconds| (0.2..=3_600.0).contains(seconds));
    seconds.ok_or_else(|| "not between 0.2 and 3600 seconds".to_owned())
}

pub fn run(args: Args) -> Result<(), CliError> {
    let every = Duration::from_secs_f64(args.every);
    block_on(async {
        let mut gatherer = Gatherer::new(args.connection, args.market)?;
        gatherer.check_symbols().await?;
        if std::io::stdout().is_terminal() { watch(gatherer, every).await } else { print(gatherer, every).await }
    })
}

/// Prints one picture. Rates take two looks.
async fn print(mut gatherer: Gatherer, every: Duration) -> Result<(), CliError> {
    gatherer.look().await?;
    sleep(every).await;
    let picture = gatherer.look().await?;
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

/// The terminal, which is as it was once this is dropped, also after a panic.
struct Screen(DefaultTerminal);

impl Screen {
    fn open() -> Result<Self, CliError> {
        Ok(Self(ratatui::try_init()?))
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        ratatui::restore();
    }
}

/// What a key asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Act {
    Quit,
    /// Down the list of markets, or up.
    Move(isize),
    /// A whole screen of them.
    Page(isize),
    Redraw,
}

fn act(event: &Event) -> Option<Act> {
    let Event::Key(KeyEvent { code, modifiers, kind: KeyEventKind::Press | KeyEventKind::Repeat, .. }) = event else {
        return matches!(event, Event::Resize(..)).then_some(Act::Redraw);
    };
    match code {
        KeyCode::Char('c') if modifiers.contains(KeyModifiers::CONTROL) => Some(Act::Quit),
        KeyCode::Char('q' | 'Q') | KeyCode::Esc => Some(Act::Quit),
        KeyCode::Down | KeyCode::Char('j') => Some(Act::Move(1)),
        KeyCode::Up | KeyCode::Char('k') => Some(Act::Move(-1)),
        KeyCode::PageDown | KeyCode::Char(' ') => Some(Act::Page(1)),
        KeyCode::PageUp => Some(Act::Page(-1)),
        KeyCode::Home => Some(Act::Move(isize::MIN)),
        KeyCode::End => Some(Act::Move(isize::MAX)),
        _ => None,
    }
}

/// Keys, as long as somebody wants them. The thread that reads them ends with the process.
fn keys() -> mpsc::Receiver<Act> {
    let (sender, keys) = mpsc::channel(WAITING_MAX);
    std::thread::spawn(move || {
        while let Ok(event) = event::read() {
            if act(&event).is_some_and(|act| sender.blocking_send(act).is_err()) {
                return;
            }
        }
    });
    keys
}

async fn watch(mut gatherer: Gatherer, every: Duration) -> Result<(), CliError> {
    let mut ending = Ending::listen()?;
    let mut screen = Screen::open()?;
    let (sender, mut pictures) = mpsc::channel(1);
    let looking = async move {
        let mut tick = interval(every);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tick.tick().await;
            // Nodes that do not answer hold up the next picture, and never a key.
            if sender.send(gatherer.look().await).await.is_err() {
                return;
            }
        }
    };
    tokio::pin!(looking);
    let (mut keys, mut picture, mut first, mut room) = (keys(), Picture::default(), 0_usize, 1_usize);
    loop {
        screen.0.draw(|frame| {
            let area = frame.area();
            room = draw::draw(&picture, first, KEYS, area, frame.buffer_mut()).max(1);
        })?;
        let last = picture.markets.len().saturating_sub(room);
        tokio::select! {
            Some(look) = pictures.recv() => picture = look?,
            act = keys.recv() => match act {
                Some(Act::Quit) | None => return Ok(()),
                Some(Act::Move(by)) => first = first.saturating_add_signed(by).min(last),
                Some(Act::Page(by)) => first = first.saturating_add_signed(by * room as isize).min(last),
                Some(Act::Redraw) => {}
            },
            () = ending.told() => return Ok(()),
            () = &mut looking => return Ok(()),
        }
    }
}
