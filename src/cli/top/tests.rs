//! Tests of the dashboard as rendered in a terminal.

use std::time::Duration;

use ratatui::Terminal;
use ratatui::backend::TestBackend;

use super::*;
use crate::cli::top::picture::{StatusSample, StatusSamples};
use crate::client::api;

/// Returns the responses of a three-node cluster led by node 1, after `seconds` at 1,000 commands per second.
fn samples(seconds: u64) -> StatusSamples {
    let member = |node_id| api::Member {
        node_id,
        client_endpoint: format!("10.0.0.{node_id}:7400"),
        voter: true,
        silence_ms: (node_id != 1).then_some(40),
        ..api::Member::default()
    };
    let sample = |node_id| {
        let leads = node_id == 1;
        let within = |up_to_us, count| api::TimesWithin { up_to_us, count };
        let load = api::Load {
            commands: if leads { 1_000 * seconds } else { 0 },
            rejections: if leads { 20 * seconds } else { 0 },
            command_times: vec![within(1_000, 0), within(2_000, 900 * seconds), within(0, 0)],
            calls: 1_500 * seconds,
            sessions: 3,
            queued_commands_max: 262_144,
            disk_free_bytes: Some(80 << 30),
            ..api::Load::default()
        };
        let status = api::GetStatusResponse {
            node_id,
            role: if leads { api::NodeRole::Leader } else { api::NodeRole::Follower }.into(),
            term: 4,
            leader_id: 1,
            last_log_index: 100,
            applied_index: 101 - node_id,
            state_digest: node_id.to_string(),
            members: (1..=3).map(member).collect(),
            version: "0.1.0".to_owned(),
            commit: "0123456789ab".to_owned(),
            feature_level: 3,
            feature_level_known: 3,
            figures: Some(api::Figures { copies_in_sync: 3, copies_wanted: 3, ..api::Figures::default() }),
            load: Some(load),
            ..api::GetStatusResponse::default()
        };
        (node_id, StatusSample { at: Duration::from_secs(seconds), status })
    };
    (1..=3).map(sample).collect()
}

/// Gives each status the conditions that its node would report.
fn report(samples: &mut StatusSamples) {
    for StatusSample { status, .. } in samples.values_mut() {
        let conditions = crate::client::conditions::evaluate(status, None, None);
        status.health = Some(api::Health { conditions });
    }
}

fn with_markets(picture: Picture, count: usize) -> Picture {
    let market = |number| Market {
        symbol: format!("M{number}/USD"),
        bid: "187.20".to_owned(),
        ask: "187.30".to_owned(),
        last: "187.23".to_owned(),
        change: "+0.42%".to_owned(),
        volume: "12000".to_owned(),
        trades: "31".to_owned(),
        ..Market::default()
    };
    Picture { markets: (1..=count).map(market).collect(), ..picture }
}

/// Renders the dashboard on a screen of the given size and returns its lines.
fn screen(picture: &Picture, first: usize, (width, height): (u16, u16)) -> Vec<String> {
    let mut terminal = Terminal::new(TestBackend::new(width, height)).expect("a terminal");
    let drawn = terminal.draw(|frame| {
        draw(picture, first, "keys", frame.area(), frame.buffer_mut());
    });
    drawn.expect("drawn");
    let cells = terminal.backend().buffer().content();
    let line = |cells: &[ratatui::buffer::Cell]| cells.iter().map(ratatui::buffer::Cell::symbol).collect::<String>();
    cells.chunks(usize::from(width)).map(|cells| line(cells).trim_end().to_owned()).collect()
}

#[test]
fn a_healthy_cluster_fits_a_small_terminal() {
    let picture = Picture { time: 9_000 * 1_000_000_000, ..Picture::of(&samples(12), &samples(10), None) };
    let picture = with_markets(picture, 20);
    let lines = screen(&picture, 0, (80, 24));
    let expected = [
        "Counterfoil  leader: node 1, term 4                                 02:30:00 UTC",
        "1,000 commands/s, 2.0% rejected   p50 1.5 ms, p99 2.0 ms",
        "● healthy",
        "",
        "node role          lag contact  calls/s sessions   conns   fsync disk free",
        "   1 leader          0            1,500        3       0            80 GiB",
        "   2 follower        1   40 ms    1,500        3       0            80 GiB",
        "   3 follower        2   40 ms    1,500        3       0            80 GiB",
        "",
        "market                bid         ask        last    change       volume  trades",
        "M1/USD             187.20      187.30      187.23    +0.42%        12000      31",
    ];
    assert_eq!(lines[..expected.len()], expected, "{lines:#?}");
    assert_eq!(lines[23], format!("{:<59}{:>21}", "keys", "markets 1 to 13 of 20").trim_end(), "{lines:#?}");
    let end = screen(&picture, 19, (80, 24));
    assert!(end[22].starts_with("M20/USD") && end[10].starts_with("M8/USD"), "the last screen is full: {end:#?}");
}

#[test]
fn findings_come_first_in_order_of_severity() {
    let mut now = samples(12);
    now.remove(&3);
    for sample in now.values_mut() {
        sample.status.leader_id = 0;
        sample.status.members[2].silence_ms = Some(12_300);
        sample.status.load.as_mut().expect("load is set").disk_free_bytes = Some(3 << 30);
        sample.status.absent =
            vec![api::AbsentNode { node_id: 4, raft_endpoint: "d:1".to_owned(), reason: "timed out".to_owned() }];
    }
    report(&mut now);
    let lines = screen(&Picture::of(&now, &samples(10), None), 0, (80, 24));
    let expected = [
        "✖ node 1 knows of no leader: commands cannot be processed",
        "✖ node 3 is not responding, last contact 12 s ago",
        "✖ node 1 has only 3.0 GiB of free disk space",
        "✖ node 2 has only 3.0 GiB of free disk space",
        "▲ node 4 at d:1 is missing: timed out",
    ];
    assert_eq!(lines[2..7], expected, "{lines:#?}");
    assert_eq!(lines[11], "   3 no reply             12 s", "{lines:#?}");
}

#[test]
fn diverged_states_are_reported() {
    let mut now = samples(12);
    now.get_mut(&3).expect("node 3 responded").status.applied_index = 99;
    let picture = Picture::of(&now, &StatusSamples::new(), None);
    let message = "the states of nodes 2 and 3 have diverged at log index 99".to_owned();
    assert_eq!(picture.health_findings, [Finding { severity: Severity::Critical, message }]);
    assert_eq!(Picture::of(&StatusSamples::new(), &now, None).health_findings[0].message, "no node is responding");
}

#[test]
fn any_size_can_be_drawn_and_a_wide_one_shows_more() {
    let picture = with_markets(Picture::of(&samples(12), &samples(10), None), 5);
    for width in [0, 1, 7, 79, 200] {
        for height in [0, 1, 2, 5, 9, 12, 60] {
            assert_eq!(screen(&picture, 3, (width.max(1), height)).len(), usize::from(height));
        }
    }
    let wide = screen(&picture, 0, (140, 30)).join("\n");
    for more in ["version", "0.1.0    0123456         3 ", "10.0.0.2:7400", "term", "high"] {
        assert!(wide.contains(more), "{more}\n{wide}");
    }
}

#[test]
fn long_cells_are_complete_or_have_an_ellipsis() {
    let mut picture = with_markets(Picture::of(&samples(12), &samples(10), None), 1);
    picture.markets[0].symbol = "STEEL-PLATE-10MM/USD".to_owned();
    picture.markets[0].bid = "104250.12345678".to_owned();
    picture.markets[0].trades = "7654321".to_owned();
    let wide = screen(&picture, 0, (140, 24)).swap_remove(10);
    assert!(wide.starts_with("STEEL-PLATE-10MM/USD 104250.12345678") && wide.ends_with("7654321"), "{wide}");
    let narrow = screen(&picture, 0, (80, 24)).swap_remove(10);
    assert!(narrow.starts_with("STEEL-PLATE-… 104250.12345678") && narrow.ends_with(" …"), "{narrow}");
}

#[test]
fn charts_show_the_history_if_there_is_room() {
    let mut picture = with_markets(Picture::of(&samples(12), &samples(10), None), 5);
    for (seconds, commands) in [(0, 0), (1, 1_000), (2, 1_000), (3, 1_500)] {
        let mut now = samples(seconds);
        let leader = &mut now.get_mut(&1).expect("node 1 responded").status;
        leader.load.get_or_insert_default().commands = commands;
        leader.members.iter_mut().for_each(|member| member.matched_index = 100 - seconds);
        picture.history.observe(Duration::from_secs(seconds), &now);
    }
    let lines = screen(&picture, 0, (32, 24));
    let expected = [
        "last 10 s                   peak",
        "commands/s        █▁▅      1,000",
        "p99               ███     2.0 ms",
        "lag               ▄▆█          3",
    ];
    assert_eq!(lines[9..13], expected, "{lines:#?}");
    for size in [(80, 16), (22, 24)] {
        assert!(!screen(&picture, 0, size).iter().any(|line| line.contains("peak")), "{size:?}");
    }
}

#[test]
fn unconfigured_backups_and_unstable_leadership_are_reported() {
    let mut now = samples(12);
    now.get_mut(&2).expect("node 2 responded").status.figures.get_or_insert_default().leaderless_last_hour = 48;
    report(&mut now);
    let picture = Picture::of(&now, &samples(10), Some(&api::GetBackupStatusResponse::default()));
    let lines = screen(&picture, 0, (80, 24));
    assert!(lines[2].starts_with("▲ node 2 was without a leader 48 times in the last hour"), "{lines:#?}");
    assert!(lines[3].starts_with("▲ backups are not configured"), "{lines:#?}");
}
