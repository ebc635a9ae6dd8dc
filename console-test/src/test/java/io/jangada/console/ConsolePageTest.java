// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.config.ConsoleMode;
import io.jangada.server.config.HttpConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.trace.RequestTrace;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page as a person has it, with a cluster of three members behind it. */
@Tag("thorough")
class ConsolePageTest {
    /** Where pictures go; {@code -Djangada.screenshots=../docs/images} renews those of the documents. */
    private static final Path PICTURES = Path
            .of(System.getProperty("jangada.screenshots", "target/screenshots"));
    private static final double PATIENCE_MILLIS = 60_000;
    private static final String SCRIPT = "<script>alert(1)</script>";

    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension
            .of(EtcdCluster.builder().members(3).options(ConsolePageTest::editable));

    @SuppressWarnings("NullAway.Init") // Set before all tests.
    private static Browsers browsers;
    private final List<BrowserContext> contexts = new ArrayList<>();
    private final List<String> complaints = new ArrayList<>();

    private static ServerConfig.Builder editable(
            ServerConfig.Builder config) {
        return config.http(new HttpConfig(List.of(), List.of(), Set.of("*"), Set.of("*"), true,
                false, ConsoleMode.ON));
    }

    @BeforeAll
    static void open() {
        browsers = new Browsers();
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
    }

    @AfterAll
    static void close() {
        browsers.close();
    }

    @AfterEach
    void hasNothingToComplainAbout() {
        contexts.forEach(BrowserContext::close);
        assertThat(complaints).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"flow, 1280, LIGHT", "flow, 390, DARK", "cluster, 1280, DARK",
        "cluster, 390, LIGHT", "data, 1280, LIGHT", "data, 390, DARK"})
    void fitsPhonesAndDesktops(String view, int width, ColorScheme scheme) throws Exception {
        Page page = page(view, width, scheme);
        for (int i = 0; i < 40; i++) {
            put("orders/" + i, "value " + i);
        }
        Locator shown = switch (view) {
            case "flow" -> page.locator(".rate").first();
            case "cluster" -> page.locator(".chart strong").first();
            default -> page.getByText("orders/1", new Page.GetByTextOptions().setExact(true));
        };
        assertThat(shown).not().isEmpty();
        for (int i = 0; view.equals("flow") && i < 2_000
                && shown.textContent().equals("0/s"); i++) {
            put("orders/" + i % 40, "value " + i); // A picture of a member at work.
        }
        Object overflow = page.evaluate("document.documentElement.scrollWidth - innerWidth");
        assertThat(((Number) overflow).intValue()).isLessThanOrEqualTo(0);
        hasNoWordsOfJavaScript(page);
        page.screenshot(new Page.ScreenshotOptions().setFullPage(view.equals("cluster"))
                .setPath(PICTURES.resolve("console-" + view + "-" + width + ".png")));
    }

    @Test
    void aBoxOpensByKeyboard() {
        Page page = page("flow", 1280, ColorScheme.LIGHT);
        Locator raft = page.locator("[data-box=raft]");
        raft.focus();
        page.keyboard().press("Enter");
        assertThat(raft).hasAttribute("aria-pressed", "true");
        assertThat(page.getByText("Committed up to")).isVisible();
    }

    @Test
    void keysAndValuesStayText() throws Exception {
        put(SCRIPT, SCRIPT);
        Page page = page("data", 1280, ColorScheme.LIGHT);
        page.getByLabel("Keys that begin with").fill("<");
        page.getByRole(AriaRole.BUTTON, named("Watch")).click();
        assertThat(page.getByText("Live changes")).isVisible();
        page.getByRole(AriaRole.BUTTON, named("Show")).click();
        page.getByRole(AriaRole.BUTTON, named(SCRIPT)).click();
        assertThat(page.locator("pre").first()).hasText(SCRIPT);
        page.getByRole(AriaRole.BUTTON, named("History")).click();
        assertThat(page.locator("td pre").first()).hasText(SCRIPT);
        put(SCRIPT, "2" + SCRIPT);
        assertThat(page.locator(".events li").first()).containsText(SCRIPT + " = 2" + SCRIPT);
        assertThat(page.locator("main script")).hasCount(0);
    }

    @Test
    void aTracedRequestStaysTextOnItsWayThroughThePicture() throws Exception {
        ManagedChannel channel = Grpc
                .newChannelBuilder(leader().getAuthority(), InsecureChannelCredentials.create())
                .build();
        try {
            Metadata wanted = new Metadata();
            wanted.put(RequestTrace.WANTED, "true");
            KVGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(wanted))
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(SCRIPT)).build());
        } finally {
            channel.shutdownNow();
        }
        Page page = page("flow", 390, ColorScheme.LIGHT);
        page.locator(".requests button").filter(new Locator.FilterOptions().setHasText(SCRIPT))
                .first().click();
        assertThat(page.locator("pre")).containsText(SCRIPT);
        assertThat(page.locator(".step")).containsText("received");
        page.getByRole(AriaRole.BUTTON, named("Next step")).click();
        assertThat(page.locator(".step")).containsText("proposed");
        assertThat(page.locator("main script")).hasCount(0);
    }

    @Test
    void keysOfLeasesAndNamesOfUsersStayText() throws Exception {
        Page page = page("data", 390, ColorScheme.LIGHT);
        page.getByRole(AriaRole.BUTTON, named("Users and roles")).click();
        assertThat(page.getByText("Users are not in force")).isVisible();
        hasNoWordsOfJavaScript(page);

        post(leader(), "lease/grant", "{'ID': 255, 'TTL': 3600}");
        post(leader(), "kv/put", "{'key': '" + base64("leased" + SCRIPT) + "', 'lease': 255}");
        page.getByRole(AriaRole.BUTTON, named("Leases")).click();
        assertThat(page.getByRole(AriaRole.LISTITEM)
                .filter(new Locator.FilterOptions().setHasText("leased")))
                .hasText("leased" + SCRIPT);

        post(leader(), "auth/role/add", "{'name': '" + SCRIPT + "'}");
        page.getByRole(AriaRole.BUTTON, named("Users and roles")).click();
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText(SCRIPT);
        assertThat(page.locator("main script")).hasCount(0);
    }

    @Test
    void withUsersThePageAsksForAPassword() throws Exception {
        try (EtcdCluster alone = EtcdCluster.of(1)) {
            URI member = alone.leader().endpoint();
            post(member, "kv/put", "{'key': '" + base64("hidden") + "'}");
            post(member, "auth/user/add", "{'name': 'root', 'password': 'right'}");
            post(member, "auth/user/grant", "{'user': 'root', 'role': 'root'}");
            post(member, "auth/enable", "{}");
            Page page = page(member, "data", 390, ColorScheme.LIGHT);

            logIn(page, "wrong");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("invalid user ID or password");
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(PICTURES.resolve("console-login-390.png")));
            logIn(page, "right");
            assertThat(page.getByRole(AriaRole.BUTTON, named("hidden"))).isVisible();
            assertThat(page.getByText("This console only reads.")).isVisible();
            page.locator("#leave").click();
            assertThat(page.getByLabel("Password")).isVisible();
            assertThat(page.getByRole(AriaRole.BUTTON, named("hidden"))).hasCount(0);
            page.close();
            complaints.removeIf(
                    line -> line.matches("Failed to load resource: .* status of 40[01].*"));
        }
    }

    private static void logIn(Page page, String password) {
        page.getByLabel("Name").fill("root");
        page.getByLabel("Password").fill(password);
        page.keyboard().press("Enter");
    }

    @Test
    void bytesThatAreNoTextAreNotOfferedForEditing() throws Exception {
        put("binary", "a\0b");
        Page page = page("data", 1280, ColorScheme.LIGHT);
        page.getByRole(AriaRole.BUTTON, named("binary")).click();
        assertThat(page.locator("pre").first()).hasText("a\\x00b");
        assertThat(page.getByLabel("New value")).hasValue("");
    }

    private static void hasNoWordsOfJavaScript(Page page) {
        assertThat(page.locator("main").innerText()).doesNotContain("null", "undefined", "false",
                "NaN");
    }

    @Test
    void savesANewValue() throws Exception {
        put("edited", "old");
        Page page = page("data", 390, ColorScheme.LIGHT);
        page.getByRole(AriaRole.BUTTON, named("edited")).click();
        page.getByLabel("New value").fill("new");
        page.getByRole(AriaRole.BUTTON, named("Save")).click();
        assertThat(page.locator("pre").first()).hasText("new");
    }

    private static Page.GetByRoleOptions named(String name) {
        return new Page.GetByRoleOptions().setName(name).setExact(true);
    }

    private Page page(String view, int width, ColorScheme scheme) {
        return page(leader(), view, width, scheme);
    }

    private Page page(URI member, String view, int width, ColorScheme scheme) {
        BrowserContext context = browsers.get().newContext(new Browser.NewContextOptions()
                .setViewportSize(width, 900).setColorScheme(scheme));
        contexts.add(context);
        context.setDefaultTimeout(PATIENCE_MILLIS);
        Page page = context.newPage();
        page.onDialog(dialog -> complaints.add("a script ran: " + dialog.message()));
        page.onPageError(complaints::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error")) {
                complaints.add(message.text());
            }
        });
        page.navigate(member + "/console#" + view);
        return page;
    }

    private static URI leader() {
        return ETCD.cluster().leader().endpoint();
    }

    private static void put(String key, String value) throws Exception {
        post(leader(), "kv/put",
                "{'key': '" + base64(key) + "', 'value': '" + base64(value) + "'}");
    }

    /** {@code json} has single quotes in place of double ones. */
    private static void post(URI member, String method, String json) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create(member + "/v3/" + method))
                            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
