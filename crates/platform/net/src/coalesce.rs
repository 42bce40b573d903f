//! Write coalescing.
//!
//! HTTP/2 writes as soon as it has data: a request's headers, then its body, then the next response. Each write costs a
//! system call, a packet and a wakeup of the reader, although other ready tasks often add more data a moment later. So
//! before the first small write of each read-write cycle, the connection's task yields to those tasks, and then sends
//! their data in the same write.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tonic::transport::server::Connected;

/// Writes of at least this many bytes are sent immediately.
const IMMEDIATE_WRITE_BYTES: usize = 1_024;

/// A connection that yields to other ready tasks before a small write, once per read-write cycle of its task.
#[derive(Debug)]
pub struct Coalescing<S> {
    stream: S,
    turn: Turn,
}

/// The position of the connection's task in its cycle, which starts with a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Turn {
    /// Coalescing is disabled.
    Disabled,
    /// Nothing has been written in this cycle.
    Begun,
    /// The task has yielded; its next write is sent.
    Waited,
    /// A write was sent; further writes in this cycle are sent immediately.
    Written,
}

impl<S> Coalescing<S> {
    /// Wraps a connection and coalesces its writes.
    pub fn new(stream: S) -> Self {
        Self { stream, turn: Turn::Begun }
    }

    /// Disables coalescing, so that all writes are sent immediately.
    pub fn disabled(self) -> Self {
        Self { turn: Turn::Disabled, ..self }
    }
}

impl<S: AsyncWrite + Unpin> Coalescing<S> {
    fn poll_coalesced(
        &mut self,
        context: &mut Context<'_>,
        bytes: usize,
        write: impl FnOnce(Pin<&mut S>, &mut Context<'_>) -> Poll<io::Result<usize>>,
    ) -> Poll<io::Result<usize>> {
        if self.turn == Turn::Begun && bytes < IMMEDIATE_WRITE_BYTES {
            self.turn = Turn::Waited;
            // A task that wakes itself is scheduled after the tasks that are already ready.
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        let written = ready!(write(Pin::new(&mut self.stream), context));
        if self.turn != Turn::Disabled {
            self.turn = Turn::Written;
        }
        Poll::Ready(written)
    }
}

impl<S: Connected> Connected for Coalescing<S> {
    type ConnectInfo = S::ConnectInfo;

    fn connect_info(&self) -> S::ConnectInfo {
        self.stream.connect_info()
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Coalescing<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.turn == Turn::Written {
            self.turn = Turn::Begun;
        }
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Coalescing<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_coalesced(context, bytes.len(), |stream, context| stream.poll_write(context, bytes))
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let bytes = parts.iter().map(|part| part.len()).sum();
        self.poll_coalesced(context, bytes, |stream, context| stream.poll_write_vectored(context, parts))
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;
    use std::sync::{Arc, Mutex};

    use tokio::io::{AsyncWriteExt, duplex};

    use super::*;

    #[tokio::test]
    async fn small_write_yields_and_large_write_does_not() {
        for (bytes, expected) in
            [(5, ["the other task", "written"]), (IMMEDIATE_WRITE_BYTES, ["written", "the other task"])]
        {
            let (near, _far) = duplex(4 * IMMEDIATE_WRITE_BYTES);
            let mut near = Coalescing::new(near);
            let order = Arc::new(Mutex::new(Vec::new()));
            let note = |what| {
                let order = order.clone();
                move || order.lock().expect("not poisoned").push(what)
            };
            let (other, mine) = (note("the other task"), note("written"));
            let task = tokio::spawn(async move { other() });
            near.write_all(&vec![1; bytes]).await.expect("there is room");
            mine();
            task.await.expect("it ran");
            assert_eq!(*order.lock().expect("not poisoned"), expected, "{bytes} bytes");
        }
    }

    #[tokio::test]
    async fn writes_in_one_cycle_yield_once() {
        let (near, _far) = duplex(IMMEDIATE_WRITE_BYTES);
        let mut near = Coalescing::new(near);
        let mut waits = 0;
        for _ in 0..2 {
            let mut written = 0;
            // Like HTTP/2: read what is available, then write what is available.
            poll_fn(|context| {
                let mut bytes = [0; 8];
                assert!(Pin::new(&mut near).poll_read(context, &mut ReadBuf::new(&mut bytes)).is_pending());
                while written < 3 {
                    if Pin::new(&mut near).poll_write(context, b"small").is_pending() {
                        waits += 1;
                        return Poll::Pending;
                    }
                    written += 1;
                }
                Poll::Ready(())
            })
            .await;
        }
        assert_eq!(waits, 2);
    }
}
