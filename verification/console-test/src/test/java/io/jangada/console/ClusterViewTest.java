// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.Pages.screenshot;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.testkit.EtcdExtension;
import io.jangada.testkit.EtcdMember;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cluster view shows the members' judgement of themselves. */
@Tag("thorough")
@Tag("browser")
class ClusterViewTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>.corrupt";

    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension.of(3);

    @RegisterExtension
    final Pages pages = new Pages();

    @Test
    void findingsComeAndGoWithTheirCause() throws Exception {
        List<EtcdMember> members = ETCD.cluster().members();
        Page page = pages.open(members.getFirst().endpoint(), "cluster", 1280, ColorScheme.LIGHT);
        Locator sentence = page.locator(".lead:not(.warning)");
        Locator findings = page.locator(".findings");

        Path damaged = Files
                .createFile(members.getLast().dataDirectory().resolve("member").resolve(MARKUP));
        assertThat(findings).containsText(members.getLast().name() + " has set aside");
        assertThat(findings).containsText(MARKUP);
        assertThat(sentence).containsText(
                Pattern.compile(
                        "All 3 members are reachable; .+ is the leader. The members report .*warning"));
        Files.delete(damaged);
        assertThat(findings).not().containsText("has set aside");

        Locator heap = page.locator(".chart").last().locator("strong");
        assertThat(heap).containsText(new String[]{"iB", "iB", "iB"});
        members.get(1).kill();
        assertThat(heap).containsText(new String[]{"iB", "unreachable since", "iB"});
        assertThat(page.locator(".omitted")).containsText("leave out " + members.get(1).name());
        assertThat(page.locator("#quorum")).isEmpty();
        String downSince = heap.nth(1).innerText().replaceAll(".* ", "");
        members.get(2).kill();
        assertThat(sentence).containsText("1 of 3 members is reachable; that is not a quorum");
        assertThat(findings.locator("li").first()).containsText("After the loss of a majority");
        assertThat(findings).containsText("is not connected to " + members.getLast().name());
        assertThat(page.locator(".away").first()).containsText("Connection refused");
        assertThat(page.locator("main")).not().containsText("(..)");
        assertThat(page.locator(".events")).containsText("This member had no leader");
        screenshot(page, "cluster-trouble");

        page.reload();
        assertThat(page.locator(".away").first())
                .containsText(Pattern.compile("unreachable since .*" + downSince));
        everyPageShowsTheLostQuorum(page);
        ETCD.cluster().startAll();
        assertThat(page.locator("#quorum")).isEmpty();
    }

    private void everyPageShowsTheLostQuorum(Page page) {
        pages.excuse("Failed to load resource: .*");
        page.setViewportSize(1440, 900);
        Locator banner = page.locator("#quorum").getByText("Quorum lost");
        for (String view : List.of("Data", "Clients", "Cluster", "Overview", "Flow")) {
            Pages.visit(page, view);
            page.waitForResponse(Pattern.compile("/api/cluster$"), () -> {});
            assertThat(banner).isInViewport();
        }
        screenshot(page, "quorum-lost");
        Pages.needsNoScrolling(page);

        page.route("**/api/cluster", Route::abort);
        assertThat(page.locator("#standing")).hasText("No response");
        assertThat(banner).isHidden();
        page.unrouteAll();
        assertThat(banner).isInViewport();
    }

    @Test
    void flowIsLegibleOnEveryScreenWithAMemberDown() throws Exception {
        EtcdMember leader = ETCD.cluster().leader();
        EtcdMember own = ETCD.cluster().members().stream().filter(one -> !one.equals(leader))
                .findFirst().orElseThrow();
        Page page = pages.open(own.endpoint(), "flow", 1280, ColorScheme.LIGHT);
        JsonApi.put(own.endpoint(), "k", "v");
        assertThat(page.locator(".log:not(.old)")).hasCount(3);
        leader.kill();
        try {
            assertThat(page.locator(".absence")).containsText("unreachable since");
            assertThat(page.locator(".log .chip.main")).hasCount(1);
            for (int width : List.of(1280, 1000, 900, 390, 1440)) {
                page.setViewportSize(width, 800);
                for (EtcdMember shown : List.of(leader, own)) {
                    Pages.button(page, shown.name()).click();
                    screenshot(page, "flow-" + width + (shown.equals(leader) ? "-down" : ""));
                    Pages.flowIsLegible(page);
                    if (width >= 1280) {
                        Pages.needsNoScrolling(page);
                    }
                }
            }
        } finally {
            ETCD.cluster().startAll();
            ETCD.cluster().awaitReady();
        }
    }

    @Test
    void chartsShowWhatHappenedInOtherViewsAndHaveGapsWithoutSamples() throws Exception {
        URI member = ETCD.cluster().leader().endpoint();
        Page page = pages.open(member, "data", 1280, ColorScheme.LIGHT);
        page.evaluate(
                """
                        () => {
                          const Plot = uPlot, plots = [];
                          window.uPlot = function (...all) { return plots[plots.push(new Plot(...all)) - 1]; };
                          window.writes = () => plots[0]?.data[1].map(rate => rate === null ? '-' : rate > 0 ? 'w' : '0').join('') ?? '';
                        }""");
        // The test writes between two samples, however long the first poll takes.
        for (int i = 0; i < 3; i++) {
            page.waitForResponse("**/api/cluster", () -> {});
            JsonApi.put(member, "k", "v");
        }
        page.waitForResponse("**/api/cluster", () -> {});
        Pages.visit(page, "Cluster");
        page.waitForFunction("() => /w.*0$/.test(writes())");

        Pages.passAMinute(page);
        page.waitForFunction("() => /w.*0-+0+$/.test(writes())");
        assertThat(page.evaluate(
                """
                        async () => {
                          const {seen} = await import('/console/members.js'), {flows} = await import('/console/figures.js');
                          const cluster = await (await fetch('/console/api/cluster')).json(), old = cluster.members.find(one => one.self);
                          const rateAfter = (millis, changes) => {
                            const figures = {...old.figures, millis: old.figures.millis + millis, ...changes};
                            const [now, before] = seen(seen([], {members: [old]}), {members: [{...old, figures}]})[0].history;
                            return String(flows(before, now).writeRate);
                          };
                          return [rateAfter(1000), rateAfter(60_000), rateAfter(1000, {times: {}})].join();
                        }"""))
                .as("the rate after a second, a pause and a restart").isEqualTo("0,null,null");
    }

    @Test
    void chartsStayShadedWhereAPartitionHidMembers() throws Exception {
        List<EtcdMember> members = ETCD.cluster().members();
        Page page = pages.open(members.getFirst().endpoint(), "cluster", 1280, ColorScheme.LIGHT);
        Locator writes = page.locator(".chart strong").first();
        assertThat(writes).hasText("0/s");

        ETCD.cluster().partition(members.getFirst());
        try {
            assertThat(writes).hasText("0/s (partial)");
            assertThat(page.locator(".away")).hasCount(2);
        } finally {
            ETCD.cluster().heal();
            ETCD.cluster().awaitReady();
        }

        assertThat(writes).hasText("0/s");
        assertThat(page.locator(".omitted")).containsText(members.get(1).name());
        assertThat(page.locator(".omitted")).containsText(members.get(2).name());
        page.waitForFunction(
                """
                        () => [...document.querySelectorAll('.uplot canvas')].map(canvas => {
                          const row = canvas.getContext('2d').getImageData(0, 40, canvas.width, 1).data;
                          return row.some((red, at) => at % 4 === 0 && red > row[at + 1] + 60) ? 'shaded' : 'clear';
                        }).join() === 'shaded,shaded,clear,clear'""");
        screenshot(page, "cluster-healed");
    }

    /* The test kit cannot force a member, so the test edits the member's answer. */
    @Test
    void splitBrainHasABannerWhileTheMemberReportsIt() {
        Page page = pages.open(ETCD.cluster().leader().endpoint(), "cluster", 1280,
                ColorScheme.LIGHT);
        String health = """
                "health":[{"check":"origin","level":"problem","text":"two origins","advice":"Choose."}],"unknown":""";
        page.route("**/console/api/cluster",
                route -> route.fulfill(new Route.FulfillOptions().setContentType("application/json")
                        .setBody(route.fetch().text().replace("\"health\":", health))));

        assertThat(page.locator("#quorum")).containsText("Split brain");
        assertThat(page.locator(".findings")).containsText("two origins");
        page.unrouteAll();
        assertThat(page.locator("#quorum")).isEmpty();
    }

    /* The test kit has no TLS, so the test edits the member's answer. */
    @Test
    void cardsShowQuotaCertificatesAndMembersThatDoNotJudge() {
        Page page = pages.open(ETCD.cluster().leader().endpoint(), "cluster", 390,
                ColorScheme.DARK);
        Instant end = Instant.now().plus(Duration.ofHours(12 * 24 + 12));
        String certificates = """
                "certificates":[{"side":"peers","authority":true,"subject":"CN=ca","notAfter":"2001-01-01T00:00:00Z"},
                {"side":"clients","authority":false,"subject":"CN=m","notAfter":"%s"}]"""
                .formatted(end);
        page.route("**/console/api/cluster", route -> route.fulfill(new Route.FulfillOptions()
                .setContentType("application/json").setBody(route.fetch().text()
                        .replace("\"certificates\":[]", certificates)
                        .replaceFirst("\"health\":", "\"unknown\":")
                        .replaceAll("\"databaseBytes\":\\d+", "\"databaseBytes\":768")
                        .replaceAll("\"quotaBytes\":\\d+", "\"quotaBytes\":1024"))));

        Locator cards = page.locator(".members");
        assertThat(cards).containsText("75 % of 1.0 KiB");
        assertThat(cards).containsText("certificate for clients: 12 days left");
        assertThat(cards).containsText("CA for peers: expired");
        assertThat(cards).containsText("not reported");
        assertThat(page.locator(".lead:not(.warning)")).not().containsText("All checks pass");
        screenshot(page, "cluster-certificates");
        page.unrouteAll();
    }
}
