//! The HTTP routes: the API, the console's pages, and the probes.

use std::io::{Read as _, Write as _};
use std::net::{Ipv4Addr, TcpStream};

use serde_json::Value;

use super::{Names, assert_none_removed};

/// The distances from the client port of a `dev` node to its other ports.
const METRICS_OFFSET: u16 = 200;
const HTTP_OFFSET: u16 = 300;

/// Returns the body of a GET request, which must succeed.
fn get(port: u16, path: &str) -> String {
    let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).expect("the node listens");
    write!(stream, "GET {path} HTTP/1.0\r\nHost: 127.0.0.1:{port}\r\n\r\n").expect("the request is sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).expect("a response");
    let (head, body) = response.split_once("\r\n\r\n").expect("headers and a body");
    assert_eq!(head.split(' ').nth(1), Some("200"), "GET {path}: {head}");
    body.to_owned()
}

/// Checks the routes of the `dev` node with this client port. `pages` has one console path on each line.
pub fn assert_routes(port: u16, pages: &str) {
    for path in ["/metrics", "/livez", "/readyz"] {
        get(port + METRICS_OFFSET, path);
    }
    for path in pages.lines() {
        get(port + HTTP_OFFSET, path);
    }
    // The OpenAPI document and the router are built from the same table.
    let document: Value = serde_json::from_str(&get(port + HTTP_OFFSET, "/v1/openapi.json")).expect("JSON");
    let mut routes = Names::new();
    for (path, methods) in document["paths"].as_object().expect("paths") {
        routes.extend(
            methods.as_object().expect("methods").keys().map(|method| format!("{} {path}", method.to_uppercase())),
        );
    }
    assert_none_removed("http-api.txt", &routes, |route| route.rsplit('/').next().unwrap_or(route));
}
