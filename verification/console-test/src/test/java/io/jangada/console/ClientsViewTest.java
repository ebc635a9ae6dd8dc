// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.post;
import static io.jangada.console.Pages.SCRIPT;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.testkit.EtcdCluster;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The view of the heaviest clients, in a cluster with users. */
@Tag("thorough")
@Tag("browser")
class ClientsViewTest {
    @SuppressWarnings("NullAway.Init") // Set before all tests.
    private static EtcdCluster cluster;

    @RegisterExtension
    final Pages pages = new Pages();

    @BeforeAll
    static void start() throws Exception {
        cluster = EtcdCluster.builder().members(1).start();
        URI member = cluster.endpoints().getFirst();
        for (String user : List.of("root", SCRIPT)) {
            post(member, "auth/user/add", "{'name': '" + user + "', 'password': 'right'}");
        }
        post(member, "auth/user/grant", "{'user': 'root', 'role': 'root'}");
        post(member, "auth/enable", "{}");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void onlyRootSeesTheClientsAndTheirNamesStayText() {
        pages.excuse(".*status of 40[03].*");
        Page other = openAs(SCRIPT);
        assertThat(other.getByText("You need the root role to list the clients.")).isVisible();
        assertThat(other.locator("tbody tr")).hasCount(0);
        other.evaluate(
                "import('/console/api.js').then(api => setInterval(() => api.call('maintenance/status').catch(api.reason), 500))");

        Page page = openAs("root");
        page.waitForResponse("**/console/api/clients/memory", Pages.button(page, "Memory")::click);

        assertThat(page.locator("tbody")).containsText("user " + SCRIPT);
        assertThat(page.locator("main script")).hasCount(0);
        String name = cluster.members().getFirst().name();
        assertThat(page.locator("#standing")).hasText(name + ": leader");
        assertThat(page.locator(".lead")).containsText(name + " had");
        Pages.hasNoWordsOfJavaScript(page);
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(Pages.PICTURES.resolve("console-clients.png")));
        page.setViewportSize(390, 900);
        Pages.fits(page);
    }

    @Test
    void aReadOnlyOverviewOfOneMemberPlaysAClientsWrite() {
        pages.excuse(".*status of 400.*");
        Page page = openAs("root");
        assertThat(page.locator("h1")).hasText("Clients");
        Pages.visit(page, "Overview");
        assertThat(page.locator(".member .chip")).hasText("leader");
        assertThat(page.locator(".alone")).containsText("no Raft messages");
        assertThat(page.locator("main button:visible"))
                .hasText(new String[]{"Trace", "Play the next write"});
        Pages.screenshot(page, "overview-one");

        Pages.button(page, "Play the next write").click();
        assertThat(page.locator(".caption")).containsText("Waiting");
        page.evaluate("import('/console/api.js').then(api => api.call('kv/put', {key: 'YQ=='}))");

        assertThat(page.locator(".story .title")).containsText("Put");
        assertThat(page.locator(".step")).not().containsText("received");
    }

    private Page openAs(String user) {
        Page page = pages.open(cluster.endpoints().getFirst(), "clients", 1280, ColorScheme.LIGHT);
        Pages.logIn(page, user, "right");
        return page;
    }
}
