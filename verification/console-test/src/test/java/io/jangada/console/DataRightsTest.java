// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.base64;
import static io.jangada.console.JsonApi.enableUsers;
import static io.jangada.console.JsonApi.post;
import static io.jangada.console.JsonApi.postAsRoot;
import static io.jangada.console.JsonApi.put;
import static io.jangada.console.Pages.button;
import static io.jangada.console.Pages.logIn;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ClientCertificate;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsSide;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The data view in a cluster with users: for a user with few rights, and for one who has only a certificate. */
@Tag("thorough")
@Tag("browser")
class DataRightsTest {
    @SuppressWarnings("NullAway.Init") // Set before all tests.
    private static TestAuthority authority;
    @SuppressWarnings("NullAway.Init") // Set before all tests.
    private static EtcdServer server;

    @RegisterExtension
    final Pages pages = new Pages();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        authority = new TestAuthority(folder, "authority");
        server = EtcdServer.start(Pages.editable(ServerConfig.builder("m", folder.resolve("m")))
                .listenClientUrls("http://127.0.0.1:0,https://127.0.0.1:0")
                .advertiseClientUrls("http://127.0.0.1:1").listenPeerUrls("http://127.0.0.1:0")
                .initialAdvertisePeerUrls("http://127.0.0.1:2")
                .tls(new TlsConfig(new TlsSide.Files(authority.mutual("server", "127.0.0.1")),
                        new TlsSide.Plain(), TlsConfig.CertificateUse.USER))
                .build(), ServerOptions.DEFAULT.withConsoleCertAuth(true));
        server.ready().get();
        for (String key : List.of("apps/bank/pin", "apps/motd", "apps/motd2", "apps/shop/price",
                "drop/box", "secret")) {
            put(plain(), key, "old");
        }
        post(plain(), "auth/role/add", "{'name': 'shop'}");
        allow("READWRITE", "apps/shop/", "apps/shop0");
        allow("READ", "apps/shop/p", "apps/shop/q");
        allow("READ", "apps/motd", "");
        allow("WRITE", "drop/", "drop0");
        post(plain(), "auth/user/add", "{'name': 'alice', 'options': {'no_password': true}}");
        post(plain(), "auth/user/grant", "{'user': 'alice', 'role': 'shop'}");
        enableUsers(plain());
    }

    private static void allow(String type, String key, String end) throws Exception {
        post(plain(), "auth/role/grant", "{'name': 'shop', 'perm': {'permType': '" + type
                + "', 'key': '" + base64(key) + "', 'range_end': '" + base64(end) + "'}}");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    /* The browser reports each refused request, so this also shows that the page asks for nothing forbidden. */
    @Test
    void userWithOnlyACertificateWorksWithinTheRoles() throws Exception {
        Page page = openAs("alice");
        assertThat(page.locator(".who"))
                .containsText("You are alice, authenticated by your client certificate.");
        assertThat(page.locator(".heads")).containsText("2 keys");
        assertThat(page.locator(".node button .key"))
                .hasText(new String[]{"apps/", "motd", "shop/"});
        button(page, "motd").click();
        assertThat(page.getByText("You do not have write permission for this key.")).isVisible();

        button(page, "Watch").click();
        assertThat(page.getByText("No changes yet.")).isVisible();
        button(page, "shop/").click();
        button(page, "price").click();
        page.getByLabel("New value").fill("new");
        button(page, "Save").click();
        assertThat(page.locator(".events li")).containsText("apps/shop/price = new");

        page.getByLabel("Search text").fill("o");
        button(page, "Show").click();
        assertThat(page.getByText("Found 2 results in all 2 keys.")).isVisible();
        button(page, "Users and roles").click();
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText(new String[]{"alice", "shop"});
        assertThat(button(page, "Delete")).hasCount(0);
    }

    @Test
    void pageOfAnotherOriginCannotUseTheCertificate() throws Exception {
        Page page = openAs("root");
        assertThat(button(page, "secret")).isVisible();
        pages.excuse("Failed to load resource: .*");
        page.navigate(plain() + "/version");
        for (String path : List.of("/console/v3/kv/deleterange", "/v3/kv/deleterange")) {
            page.evaluate("""
                    ([address, key]) => fetch(address, {method: "POST", mode: "no-cors",
                        credentials: "include", body: JSON.stringify({key})}).catch(() => {})""",
                    List.of(secure() + path, base64("secret")));
        }

        page.navigate(secure() + "/console#data");
        assertThat(button(page, "secret")).isVisible();
    }

    @Test
    void certificateOfNoUserLeavesThePassword() throws Exception {
        pages.excuse("Failed to load resource: .* status of 400.*");
        Page page = openAs("laptop");
        assertThat(page.getByText("You do not have read permission for any key.")).isVisible();

        button(page, "Log in with a password").click();
        logIn(page, "root", "right");
        assertThat(button(page, "secret")).isVisible();
    }

    @Test
    void certificateOpensEveryViewAndRootStays() throws Exception {
        pages.excuse("Failed to load resource: .* status of 400.*");
        Page page = openAs("root");
        button(page, "Users and roles").click();
        pages.agree(page.locator("tr:has-text('root') button"));
        assertThat(page.locator("main")).containsText("The root user and the root role must stay");

        Pages.visit(page, "Clients");
        assertThat(page.locator("main")).containsText("m had");
        Pages.visit(page, "Overview");
        button(page, "Play a put").click();
        assertThat(page.locator(".story .title")).containsText("Put");
        assertThat(page.locator(".story .title .problem")).hasCount(0);
        assertThat(page.locator("#leave")).isHidden();
    }

    @Test
    void revokedPermissionLeavesTheOtherKeys() throws Exception {
        pages.excuse("Failed to load resource: .* status of 403.*");
        Page page = openAs("alice");
        assertThat(page.locator(".heads")).containsText("2 keys");

        postAsRoot(plain(), "auth/role/revoke",
                "{'role': 'shop', 'key': '" + base64("apps/motd") + "'}");
        try {
            button(page, "Show").click();
            assertThat(page.locator(".heads")).containsText("1 key");
            assertThat(page.locator("main .problem:visible")).hasCount(0);
        } finally {
            postAsRoot(plain(), "auth/role/grant",
                    "{'name': 'shop', 'perm': {'key': '" + base64("apps/motd") + "'}}");
        }
    }

    private Page openAs(String commonName) throws Exception {
        PeerTls own = authority.mutual(commonName);
        return pages.open(secure() + "/console#data",
                new Browser.NewContextOptions().setIgnoreHTTPSErrors(true)
                        .setClientCertificates(List.of(new ClientCertificate(secure())
                                .setCertPath(own.certificateFile()).setKeyPath(own.keyFile()))));
    }

    private static URI plain() {
        return URI.create("http://127.0.0.1:" + server.clientAddresses().getFirst().getPort());
    }

    private static String secure() {
        return "https://127.0.0.1:" + server.clientAddresses().getLast().getPort();
    }
}
