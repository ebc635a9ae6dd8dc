// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Opens the pages of one test, and closes them after it. The test fails if a page reports an error,
 * or shows a dialog that the test did not expect. All tests share one browser. For the test's thread.
 */
final class Pages implements BeforeEachCallback, AfterEachCallback {
    /** Where pictures go. The documents show copies of some of them. */
    static final Path PICTURES = Path
            .of(System.getProperty("jangada.screenshots", "target/screenshots"));
    /** A name, key or value that must stay text. */
    static final String SCRIPT = "<script>alert(1)</script>";
    private static final double PATIENCE_MILLIS = 60_000;

    private final List<BrowserContext> contexts = new ArrayList<>();
    private final List<String> complaints = new ArrayList<>();
    private final List<String> excuses = new ArrayList<>();
    private final List<String> questions = new ArrayList<>();
    private final List<Boolean> answers = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Browsers browsers;

    /** The options of a member with {@code --console=on}. */
    static ServerConfig.Builder editable(ServerConfig.Builder config) {
        return config.http(new HttpConfig(List.of(), List.of(), Set.of("*"), Set.of("*"), true,
                false, ConsoleMode.ON));
    }

    @Override
    public void beforeEach(ExtensionContext test) {
        browsers = test.getRoot().getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(Browsers.class, _ -> new Browsers(), Browsers.class);
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        contexts.forEach(BrowserContext::close);
        complaints.removeIf(line -> excuses.stream().anyMatch(line::matches));
        assertThat(complaints).isEmpty();
    }

    /** Opens {@code view} in the console of {@code member}, in a window of {@code width} pixels. */
    Page open(URI member, String view, int width, ColorScheme scheme) {
        return open(member + "/console#" + view,
                new Browser.NewContextOptions().setViewportSize(width, 900).setColorScheme(scheme));
    }

    /** Opens {@code address} in a window of its own. */
    Page open(String address, Browser.NewContextOptions options) {
        BrowserContext context = browsers.get().newContext(options);
        contexts.add(context);
        context.setDefaultTimeout(PATIENCE_MILLIS);
        Page page = context.newPage();
        page.onDialog(dialog -> {
            boolean isExpected = dialog.type().equals("confirm") && !answers.isEmpty();
            (isExpected ? questions : complaints).add(dialog.message());
            if (isExpected && answers.removeFirst()) {
                dialog.accept();
            } else {
                dialog.dismiss();
            }
        });
        page.onPageError(complaints::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error")) {
                complaints.add(message.text());
            }
        });
        page.navigate(address);
        return page;
    }

    /** Permits the errors that match {@code pattern}. The browser reports each request that fails. */
    void excuse(String pattern) {
        excuses.add(pattern);
    }

    /** Clicks {@code button}, agrees to the page's question, and returns that question. */
    String agree(Locator button) {
        return answer(button, true);
    }

    /** Clicks {@code button}, says no to the page's question, and returns that question. */
    String decline(Locator button) {
        return answer(button, false);
    }

    private String answer(Locator button, boolean agrees) {
        answers.add(agrees);
        button.click();
        button.page().waitForCondition(() -> !questions.isEmpty());
        return questions.removeFirst();
    }

    /** The button with exactly this name. */
    static Locator button(Page page, String name) {
        return page.getByRole(AriaRole.BUTTON, named(name));
    }

    /** Selects {@code item} in the menu <em>Trace</em>. */
    static void trace(Page page, String item) {
        button(page, "Trace").click();
        button(page, item).click();
    }

    /** Fills in the login form, and sends it. */
    static void logIn(Page page, String user, String password) {
        page.getByLabel("Username").fill(user);
        page.getByLabel("Password").fill(password);
        page.keyboard().press("Enter");
    }

    /** The member carries out the next call of {@code method}, but the page gets no response. */
    void loseResponse(Page page, String method) {
        excuse("Failed to load resource: net::.*");
        page.route("**/v3/" + method, route -> {
            route.fetch();
            route.abort();
        }, new Page.RouteOptions().setTimes(1));
    }

    /** Advances the page's clock, as if its tab had been hidden for a minute. */
    static void passAMinute(Page page) {
        page.evaluate("() => { const now = Date.now; Date.now = () => now() + 60_000; }");
    }

    /** Runs the script {@code name} of these tests in the page, and returns its result. */
    static Object run(Page page, String name, Object argument) {
        try (var script = requireNonNull(Pages.class.getResourceAsStream(name))) {
            String text = new String(script.readAllBytes(), StandardCharsets.UTF_8);
            return requireNonNull(page.evaluate(text, argument));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Checks that no text of the Flow view is smaller than 11 px, cut off or covered. */
    static void flowIsLegible(Page page) {
        assertThat(run(page, "flow-checks.js", 11)).isEqualTo(List.of());
    }

    /** Opens {@code view} without reloading the page. */
    static void visit(Page page, String view) {
        page.getByRole(AriaRole.LINK, named(view)).click();
        PlaywrightAssertions.assertThat(page.locator("h1")).hasText(view);
    }

    /** Checks the layout, and saves a picture of the whole page. */
    static void screenshot(Page page, String name) {
        page.screenshot(new Page.ScreenshotOptions().setFullPage(true)
                .setPath(PICTURES.resolve("console-" + name + ".png")));
        fits(page);
        hasNoWordsOfJavaScript(page);
    }

    /** Waits until the page is no taller than its window. */
    static void needsNoScrolling(Page page) {
        page.waitForCondition(() -> Boolean.TRUE
                .equals(page.evaluate("document.documentElement.scrollHeight <= innerHeight")));
    }

    static Page.GetByRoleOptions named(String name) {
        return new Page.GetByRoleOptions().setName(name).setExact(true);
    }

    static void hasNoWordsOfJavaScript(Page page) {
        assertThat(page.locator("main").innerText()).doesNotContain("null", "undefined", "false",
                "NaN");
    }

    /** Checks that the page is no wider than its window. */
    static void fits(Page page) {
        Object overflow = page.evaluate("document.documentElement.scrollWidth - innerWidth");
        assertThat(((Number) requireNonNull(overflow)).intValue()).isLessThanOrEqualTo(0);
    }
}
