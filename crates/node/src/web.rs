//! The API as HTTP, and the console's pages beside it: what they are served with, and by which names.

use std::sync::Weak;

use counterfoil_console as console;
use counterfoil_http as http;
use counterfoil_net::Listener;
use counterfoil_net::tls::Guarded;
use counterfoil_replication::Replica;
use counterfoil_server::{Server, connection};
use tower::util::BoxCloneSyncService;

use crate::config::Config;
use crate::links::{Links, member_hosts};

/// Connections open at the same time; more wait. Each of a browser's pages takes a few.
const CONNECTIONS_MAX: usize = 512;

/// What serves the calls of this server until it is told to stop. Who asks shows the same as at the port for gRPC.
pub(crate) fn service<L: Listener, F: Future<Output = ()> + Send + 'static>(
    config: &Config,
    open_files: usize,
    links: &Links,
    (server, surveys): (&Server, console::Surveys),
    replica: Weak<Replica>,
    listener: L,
    stopping: F,
) -> impl Future<Output = ()> + Send + use<L, F> {
    let hosts = member_hosts(config, replica);
    let names: Box<http::Names> = Box::new(move || hosts().unwrap_or_default());
    let api = BoxCloneSyncService::new(server.api());
    let http = http::Config {
        pages: Some(console::pages(api.clone(), surveys, links.clients.is_some())),
        api,
        request_bytes_max: config.server.message_mib << 20,
        names: links.clients.is_none().then_some(names),
    };
    let listener = Guarded::new(listener, links.clients.clone()).for_web();
    let incoming = connection::incoming(listener, CONNECTIONS_MAX.min(open_files / 8));
    http::serve(http, incoming, stopping)
}
