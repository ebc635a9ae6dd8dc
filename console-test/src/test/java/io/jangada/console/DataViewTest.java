// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.base64;
import static io.jangada.console.JsonApi.post;
import static io.jangada.console.JsonApi.put;
import static io.jangada.console.Pages.PICTURES;
import static io.jangada.console.Pages.SCRIPT;
import static io.jangada.console.Pages.hasNoWordsOfJavaScript;
import static io.jangada.console.Pages.named;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdExtension;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The data view as a person has it, with one member behind it. */
@Tag("thorough")
class DataViewTest {
    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension
            .of(EtcdCluster.builder().options(Pages::editable));

    @RegisterExtension
    final Pages pages = new Pages();

    @Test
    void keysAndValuesStayText() throws Exception {
        put(leader(), SCRIPT, SCRIPT);
        Page page = pages.open(leader(), "data", 1280, ColorScheme.LIGHT);
        page.getByLabel("Keys that begin with").fill("<");
        page.getByRole(AriaRole.BUTTON, named("Watch")).click();
        assertThat(page.getByText("Live changes")).isVisible();
        page.getByRole(AriaRole.BUTTON, named("Show")).click();
        page.getByRole(AriaRole.BUTTON, named(SCRIPT)).click();
        assertThat(page.locator("pre").first()).hasText(SCRIPT);
        page.getByRole(AriaRole.BUTTON, named("History")).click();
        assertThat(page.locator("td pre").first()).hasText(SCRIPT);
        put(leader(), SCRIPT, "2" + SCRIPT);
        assertThat(page.locator(".events li").first()).containsText(SCRIPT + " = 2" + SCRIPT);
        assertThat(page.locator("main script")).hasCount(0);
    }

    @Test
    void keysOfLeasesAndNamesOfUsersStayText() throws Exception {
        Page page = pages.open(leader(), "data", 390, ColorScheme.LIGHT);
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
            Page page = pages.open(member, "data", 390, ColorScheme.LIGHT);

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
            pages.excuse("Failed to load resource: .* status of 40[01].*");
        }
    }

    private static void logIn(Page page, String password) {
        page.getByLabel("Name").fill("root");
        page.getByLabel("Password").fill(password);
        page.keyboard().press("Enter");
    }

    @Test
    void bytesThatAreNoTextAreNotOfferedForEditing() throws Exception {
        put(leader(), "binary", "a\0b");
        Page page = pages.open(leader(), "data", 1280, ColorScheme.LIGHT);
        page.getByRole(AriaRole.BUTTON, named("binary")).click();
        assertThat(page.locator("pre").first()).hasText("a\\x00b");
        assertThat(page.getByLabel("New value")).hasValue("");
    }

    @Test
    void savesANewValue() throws Exception {
        put(leader(), "edited", "old");
        Page page = pages.open(leader(), "data", 390, ColorScheme.LIGHT);
        page.getByRole(AriaRole.BUTTON, named("edited")).click();
        page.getByLabel("New value").fill("new");
        page.getByRole(AriaRole.BUTTON, named("Save")).click();
        assertThat(page.locator("pre").first()).hasText("new");
    }

    private static URI leader() {
        return ETCD.cluster().leader().endpoint();
    }
}
