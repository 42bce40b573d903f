//! The gateway's metrics.

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

macro_rules! session_metrics {
    ($($field:ident: $kind:ty, $name:literal, $help:literal;)*) => {
        /// The metrics of one session. Clones share their values.
        #[derive(Debug, Clone, Default)]
        pub struct SessionMetrics {
            $(#[doc = $help] pub $field: $kind,)*
        }

        impl SessionMetrics {
            /// Registers the metrics. Returns a function that adds the series of the session with a given CompID.
            pub fn register(registry: &mut Registry) -> impl Fn(&str) -> Self + use<> {
                $(
                    let $field = Family::<[(&str, String); 1], $kind>::default();
                    registry.register($name, $help, $field.clone());
                )*
                move |comp_id| Self { $($field: $field.get_or_create_owned(&[("session", comp_id.to_owned())]),)* }
            }
        }
    };
}

session_metrics! {
    connections: Gauge, "connections", "Authenticated connections of the session on this gateway";
    logons: Counter, "logons", "Accepted logons";
    errors: Counter, "session_errors", "Connections that ended with an error";
    received: Counter, "messages_received", "Messages received after the Logon";
    sent: Counter, "messages_sent", "Messages sent, including resent messages";
    resent: Counter, "messages_resent", "Stored messages that were resent";
    invalid: Counter, "messages_invalid", "Messages that were garbled or got a Reject";
    throttled: Counter, "messages_throttled", "Requests above the rate limit";
}
