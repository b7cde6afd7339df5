//! Scans: large ranges, page by page.

use std::cell::Cell;
use std::fmt;
use std::iter::FusedIterator;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use futures_core::Stream;

use super::{GetOptions, GetResponse, Kv};
use crate::api::output::FromValue;
use crate::api::owned::Owned;
use crate::api::values::to_i64;
use crate::api::{Call, Client, Error, Pending, Result, pending};
use crate::client::kv;
use crate::common::error::Result as RawResult;
use crate::types::kv::response::PageClaim;
use crate::types::value::Value;

impl Kv<'_> {
    /// Creates a scan of the keys that [`get_with`](Kv::get_with) would return. Sends nothing. A limit holds for the
    /// whole scan.
    ///
    /// # Errors
    ///
    /// The options have `sort` or `count_only`, a get would refuse them, or the client is closed.
    pub fn scan(self, key: impl AsRef<[u8]>, options: &GetOptions) -> Result<Scan> {
        self.scan_in_pages(key, options, 0)
    }

    /// Like [`scan`](Kv::scan), with at most `page_len` keys in a page. 0 lets the library choose.
    ///
    /// # Errors
    ///
    /// As for `scan`.
    pub fn scan_in_pages(self, key: impl AsRef<[u8]>, options: &GetOptions, page_len: usize) -> Result<Scan> {
        self.new_scan(key.as_ref(), options, to_i64(page_len)).map_err(Error)
    }

    pub(crate) fn new_scan(self, key: &[u8], options: &GetOptions, page_len: i64) -> RawResult<Scan> {
        let object = self.client.call(|core| kv::Scan::new(core, &options.get(key)?, page_len))?;
        let owned = Owned { client: self.client.clone(), object: Arc::new(object) };
        Ok(Scan { owned, running: None, has_ended: false })
    }
}

/// Reads a range of any size page by page, at one revision, in the order of keys. Keeps its client alive.
///
/// It is a [`Stream`] of pages, and a `for` loop blocks for each. Both end after an error.
///
/// ```
/// # let Some(client) = etcd_client::testing::example_client() else { return Ok(()) };
/// use etcd_client::kv::GetOptions;
///
/// client.kv().put_many((0..300).map(|number| (format!("job/{number}"), "new"))).wait()?;
/// let mut jobs = 0;
/// for page in client.kv().scan("job/", &GetOptions::new().prefix(true))? {
///     jobs += page?.kvs.len();
/// }
/// assert_eq!(jobs, 300);
/// # Ok::<(), etcd_client::Error>(())
/// ```
pub struct Scan {
    owned: Owned<kv::Scan>,
    /// The call that the stream has started.
    running: Option<Pending<Option<GetResponse>>>,
    has_ended: bool,
}

impl Scan {
    /// Reads the next page, or `None` after the last. No page is empty. After an error, or if the call is dropped, the
    /// next call goes on at the same key.
    #[expect(clippy::should_implement_trait, reason = "it returns a call, and `IntoIterator` gives the iterator")]
    pub fn next(&mut self) -> Call<Option<GetResponse>> {
        self.running = None;
        self.next_call()
    }

    pub(crate) fn next_call(&self) -> Call<Option<GetResponse>> {
        next_page(&self.owned)
    }

    pub(crate) fn client(&self) -> &Client {
        &self.owned.client
    }

    fn item(&mut self, result: Result<Option<GetResponse>>) -> Option<Result<GetResponse>> {
        self.has_ended = !matches!(result, Ok(Some(_)));
        result.transpose()
    }
}

fn next_page(scan: &Owned<kv::Scan>) -> Call<Option<GetResponse>> {
    Call::new(&scan.client, c"kv_scan_next", |_| Ok(scan.object.clone().next()))
}

impl FromValue for Option<GetResponse> {
    type Raw = PageClaim;

    fn from_value(value: Value, _: &Client) -> RawResult<Option<GetResponse>> {
        let taken = Cell::new(None);
        PageClaim::try_from(value)?.take(&|page| {
            taken.set(Some(GetResponse::of(page, &page.root)?));
            Ok(())
        })?;
        Ok(taken.into_inner())
    }
}

impl Stream for Scan {
    type Item = Result<GetResponse>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<GetResponse>>> {
        let scan = self.get_mut();
        if scan.has_ended {
            return Poll::Ready(None);
        }
        let result = ready!(pending::poll_next(&mut scan.running, context, || next_page(&scan.owned)));
        Poll::Ready(scan.item(result))
    }
}

impl fmt::Debug for Scan {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Scan").finish_non_exhaustive()
    }
}

impl IntoIterator for Scan {
    type Item = Result<GetResponse>;
    type IntoIter = Pages;

    fn into_iter(self) -> Pages {
        Pages(self)
    }
}

/// The pages of a [`Scan`], as an iterator that blocks.
#[derive(Debug)]
pub struct Pages(Scan);

impl Iterator for Pages {
    type Item = Result<GetResponse>;

    fn next(&mut self) -> Option<Result<GetResponse>> {
        if self.0.has_ended {
            return None;
        }
        let result = self.0.next().wait();
        self.0.item(result)
    }
}

impl FusedIterator for Pages {}
