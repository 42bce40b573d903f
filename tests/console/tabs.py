"""Browser helpers: checks page content, collects browser errors and takes screenshots."""

import io
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from playwright.sync_api import Browser, BrowserContext, Page, ViewportSize

# The timeout for a page to show an update, in milliseconds. An update takes one second on an idle machine.
TIMEOUT_MS = 30_000
DESKTOP: "ViewportSize" = {"width": 1200, "height": 800}
PHONE: "ViewportSize" = {"width": 375, "height": 760}
# Pages whose screenshot would duplicate another one.
UNPICTURED = (
    "market-of-a-script",
    "plant-by-its-number",
    "search-for-a-lot",
    "cluster",
    "account",
    "accounts-by-number",
    "amend",
)
# Pages that appear side by side in the phone screenshot.
ON_PHONES = ("failover", "market", "account", "production")
# The maximum height of a screenshot, in pixels.
HEIGHT_MAX = 1_150


class Tabs:
    """Open pages, each in its own browser context, and the errors that the browser reported for them."""

    def __init__(self, browser: "Browser") -> None:
        self.browser = browser
        self.contexts: list[BrowserContext] = []
        self.errors: list[str] = []

    def __enter__(self) -> "Tabs":
        return self

    def __exit__(self, *_: object) -> None:
        for context in self.contexts:
            context.close()

    def open(
        self, url: str, allow_errors: bool = False, status: int = 200, certificate: tuple[Path, Path] | None = None
    ) -> "Page":
        origin = "/".join(url.split("/")[:3])
        context = self.browser.new_context(
            viewport=DESKTOP,
            # The browser does not trust the CA that the test created.
            ignore_https_errors=True,
            client_certificates=[{"origin": origin, "certPath": certificate[0], "keyPath": certificate[1]}]
            if certificate
            else None,
        )
        self.contexts.append(context)
        page = context.new_page()
        if not allow_errors:
            page.on("console", lambda message: self.errors.append(f"{page.url}: {message.text}"))
            page.on("pageerror", lambda error: self.errors.append(f"{page.url}: {error}"))
        self.visit(page, url, status)
        return page

    def open_beside(self, other: "Page", url: str, is_hidden: bool = False) -> "Page":
        """Opens a page that shares its connections with `other`. Playwright has no background tabs, so they are simulated."""
        page = other.context.new_page()
        page.on("pageerror", lambda error: self.errors.append(f"{page.url}: {error}"))
        if is_hidden:
            page.add_init_script("window.isHidden = true; Object.defineProperty(document, 'hidden', { get: () => isHidden })")
        self.visit(page, url)
        return page

    def visit(self, page: "Page", url: str, status: int = 200) -> None:
        response = page.goto(url)
        found = response.status if response else None
        assert found == status, f"{url}: {found}"
        # A marker that a reload would clear.
        page.evaluate("window.kept = true")
        # The browser logs an error for the expected HTTP status; ignore it.
        expected = f"{url}: Failed to load resource: the server responded with a status of {status}"
        self.errors = [entry for entry in self.errors if not entry.startswith(expected)]


def shows(page: "Page", texts: list[str], part: str = "body") -> None:
    """Waits until the page shows all of `texts`, and checks that it did not reload."""
    for text in texts:
        wait = "([part, text]) => document.querySelector(part).innerText.replace(/\\s+/g, ' ').includes(text)"
        try:
            page.wait_for_function(wait, arg=[part, text], timeout=TIMEOUT_MS, polling=100)
        except Exception as error:
            raise AssertionError(f"{page.url} does not show {text!r}: {page.inner_text(part)}") from error
    assert page.evaluate("window.kept"), f"{page.url} was reloaded"
    # These tags occur only in the sample data, never in the console's own markup.
    assert page.locator("body script, body b").count() == 0, f"{page.url} rendered user input as markup"


class Pictures:
    """Checks page layouts at desktop and phone sizes, and saves screenshots if a directory is given."""

    def __init__(self, directory: Path | None) -> None:
        self.directory = directory
        self.phones: dict[str, bytes] = {}

    def check_layout(self, name: str, page: "Page") -> None:
        fits = "document.documentElement.scrollWidth <= innerWidth"
        is_cut = "[...document.querySelectorAll('.table')].some((table) => table.scrollWidth > table.clientWidth)"
        assert page.evaluate(fits), f"{name} is too wide"
        assert not page.evaluate(is_cut), f"{name} has a table that is cut off"
        if self.directory and name not in UNPICTURED:
            height = min(page.evaluate("document.querySelector('main').getBoundingClientRect().bottom + scrollY"), HEIGHT_MAX)
            self.keep(
                name, [page.screenshot(full_page=True, clip={"x": 0, "y": 0, "width": DESKTOP["width"], "height": height})]
            )
        page.set_viewport_size(PHONE)
        assert page.evaluate(fits), f"{name} is too wide for a phone"
        if self.directory and name in ON_PHONES:
            page.emulate_media(color_scheme="dark")
            self.phones[name] = page.screenshot()
            page.emulate_media(color_scheme="light")
        page.set_viewport_size(DESKTOP)

    def finish(self) -> None:
        if self.directory:
            self.keep("phones", [self.phones[name] for name in ON_PHONES])

    def keep(self, name: str, shots: list[bytes]) -> None:
        """Saves screenshots side by side as one image. A 64-colour palette cuts the file to a third of its size."""
        from PIL import Image

        assert self.directory
        images = [Image.open(io.BytesIO(shot)) for shot in shots]
        step = images[0].width + 12
        whole = Image.new("RGB", (step * len(images) - 12, images[0].height), "gray")
        for index, image in enumerate(images):
            whole.paste(image, (index * step, 0))
        few = whole.quantize(64, Image.Quantize.MAXCOVERAGE, kmeans=1, dither=Image.Dither.NONE)
        few.save(self.directory / f"{name}.png", optimize=True)
