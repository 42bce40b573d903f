//! Sets up the HTTP API and the web console, including the host names that they accept.

use std::sync::Weak;

use counterfoil_console as console;
use counterfoil_http as http;
use counterfoil_net::Listener;
use counterfoil_net::tls::TlsListener;
use counterfoil_replication::Replica;
use counterfoil_server::load::Pool;
use counterfoil_server::{Server, connection};
use tower::util::BoxCloneSyncService;

use crate::config::Config;
use crate::links::{Links, member_hosts};

/// Maximum number of concurrent connections. Each browser tab uses several.
const CONNECTIONS_MAX: usize = 512;

/// Returns a future that serves HTTP until `stopping` completes. Authentication is the same as on the gRPC port.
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
    let configured = config.console.hosts.clone();
    let names: Box<http::Names> = Box::new(move || [hosts().unwrap_or_default(), configured.clone()].concat());
    let api = BoxCloneSyncService::new(server.api());
    let http = http::Config {
        pages: Some(console::pages(api.clone(), surveys, links.clients.is_some())),
        api,
        request_bytes_max: config.server.message_mib << 20,
        names: links.clients.is_none().then_some(names),
    };
    let listener = TlsListener::new(listener, links.clients.clone()).for_web();
    let incoming = connection::incoming("HTTP", listener, Pool::new(CONNECTIONS_MAX.min(open_files / 8)), None);
    http::serve(http, incoming, stopping)
}
