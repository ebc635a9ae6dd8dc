// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.post;
import static io.jangada.console.Pages.button;
import static io.jangada.console.Pages.logIn;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.testkit.EtcdExtension;
import io.jangada.testkit.EtcdMember;
import java.net.URI;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The login with a password, and the read-only console behind it, in a cluster of three members. */
@Tag("thorough")
@Tag("browser")
class LoginTest {
    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension.of(3);

    @RegisterExtension
    final Pages pages = new Pages();
    private final EtcdMember own = ETCD.cluster().members().getFirst();
    private final URI member = own.endpoint();

    @BeforeAll
    static void fill() throws Exception {
        URI any = ETCD.cluster().endpoints().getFirst();
        post(any, "lease/grant", "{'ID': 255, 'TTL': 3600}");
        JsonApi.put(any, "hidden", "");
    }

    @BeforeEach
    void enableUsers() throws Exception {
        pages.excuse("Failed to load resource: .* status of (40[01]|50[34]).*");
        JsonApi.enableUsers(member);
    }

    @AfterEach
    void disableUsers() throws Exception {
        ETCD.cluster().heal();
        ETCD.cluster().awaitReady();
        JsonApi.disableUsers(member);
    }

    @Test
    void readOnlyConsoleOffersNoChangeEvenToRoot() {
        Page page = pages.open(member, "data", 390, ColorScheme.LIGHT);
        logIn(page, "root", "wrong");
        assertThat(page.locator("main").getByRole(AriaRole.ALERT))
                .hasText("Could not log in: the user name or the password is wrong.");
        Pages.screenshot(page, "login-390");
        logIn(page, "root", "right");

        var verbs = Pattern.compile("New key|Save|Create|Delete|Revoke|Add|Grant|a put|Faults");
        var options = new Page.GetByRoleOptions().setName(verbs);
        Locator changes = page.getByRole(AriaRole.BUTTON, options);
        button(page, "hidden").click();
        assertThat(page.getByText("The value is empty.")).isVisible();
        assertThat(page.getByText("This console is read-only.")).isVisible();
        assertThat(page.locator("textarea").or(changes)).hasCount(0);
        button(page, "Leases").click();
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText("ff");
        assertThat(changes).hasCount(0);
        button(page, "Users and roles").click();
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText("root");
        assertThat(changes).hasCount(0);
        Pages.visit(page, "Overview");
        button(page, "Play the next write").click();
        assertThat(page.locator(".caption"))
                .containsText("etcdctl --endpoints=" + member + " --user=root put");
        Pages.passAMinute(page);
        assertThat(page.locator(".caption")).containsText("It must go to " + member);
        assertThat(changes).hasCount(0);

        page.locator("#leave").click();
        assertThat(page.getByLabel("Password")).isVisible();
        assertThat(page.locator("body")).not().containsText(own.name());
    }

    @Test
    void formClosesWhenAuthenticationIsDisabled() throws Exception {
        Page page = pages.open(member, "data", 1280, ColorScheme.LIGHT);
        assertThat(page.locator("h1")).hasText("Log in");

        JsonApi.disableUsers(member);
        assertThat(button(page, "hidden")).isVisible();

        JsonApi.enableUsers(member);
        assertThat(page.locator("h1")).hasText("Log in");
    }

    @Test
    void withoutAQuorumTheLoginAndTheKeysSayWhyAndRecover() {
        Page data = pages.open(member, "data", 1280, ColorScheme.LIGHT);
        logIn(data, "root", "right");
        assertThat(button(data, "hidden")).isVisible();

        ETCD.cluster().partition(own);
        assertThat(data.locator("#quorum")).containsText("Quorum lost");
        button(data, "Show").click();
        Page page = pages.open(member, "data", 1280, ColorScheme.LIGHT);
        assertThat(page.getByText("A login needs a quorum.")).isVisible();
        assertThat(page.locator("#quorum")).containsText("Quorum lost");
        assertThat(page.locator("#quorum a, .demo")).hasCount(0);
        logIn(page, "root", "right");
        assertThat(button(page, "Logging in …")).isDisabled();
        assertThat(page.locator("main").getByRole(AriaRole.ALERT))
                .hasText(Pattern.compile("^Could not log in: .*(quorum|no leader)"));
        assertThat(button(data, "Retry")).isVisible();
        assertThat(data.getByText("Reading …")).hasCount(0);

        ETCD.cluster().heal();
        assertThat(button(data, "hidden")).isVisible();
        assertThat(page.getByText("A login needs a quorum.")).isHidden();
        logIn(page, "root", "right");
        assertThat(button(page, "hidden")).isVisible();
    }
}
