// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.put;
import static io.jangada.console.Pages.PICTURES;
import static io.jangada.console.Pages.SCRIPT;
import static io.jangada.console.Pages.hasNoWordsOfJavaScript;
import static io.jangada.console.Pages.named;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.server.trace.RequestTrace;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdExtension;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The page as a person has it, with a cluster of three members behind it. */
@Tag("thorough")
@Tag("browser")
class ConsolePageTest {
    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension
            .of(EtcdCluster.builder().members(3).options(Pages::editable));

    @RegisterExtension
    final Pages pages = new Pages();

    @ParameterizedTest
    @CsvSource({"1280, DARK", "390, LIGHT"})
    void theClusterViewFitsPhonesAndDesktops(int width, ColorScheme scheme) throws Exception {
        Page page = pages.open(leader(), "cluster", width, scheme);
        for (int i = 0; i < 40; i++) {
            put(leader(), "orders/" + i, "value " + i);
        }
        assertThat(page.locator(".chart strong").first()).not().isEmpty();
        Pages.fits(page);
        hasNoWordsOfJavaScript(page);
        page.screenshot(new Page.ScreenshotOptions().setFullPage(true)
                .setPath(PICTURES.resolve("console-cluster-" + width + ".png")));
    }

    @Test
    void aPartExplainsItselfByKeyboardAndAFlowLightsItsParts() {
        Page page = pages.open(leader(), "flow", 1280, ColorScheme.LIGHT);
        page.locator("[data-box=Storage] button").focus();
        page.keyboard().press("Enter");
        assertThat(page.locator(".caption")).containsText("raft only reads it");

        Pages.button(page, "Request").click();
        assertThat(page.locator(".box.lit strong")).hasText(
                new String[]{"client", "Propose", "propc", "Step", "append", "unstable"});
        assertThat(page.locator(".arrow.lit")).hasCount(5);
        assertThat(page.locator(".demo")).hasCount(0);
    }

    @Test
    void thePageFollowsAReadAndAnotherClientsWriteThroughAFollower() throws Exception {
        URI follower = ETCD.cluster().endpoints().stream().filter(one -> !one.equals(leader()))
                .findFirst().orElseThrow();
        Page page = pages.open(follower, "flow", 1280, ColorScheme.LIGHT);
        Pages.button(page, "A read").click();
        assertThat(stepsOf(page, "Range")).containsSubsequence("received", "index asked",
                "quorum asked", "confirmed", "index known", "applied", "read", "answered");

        Pages.button(page, "The next write").click();
        assertThat(page.locator(".caption")).containsText("waits a minute");
        put(follower, "of another client", "v");
        assertThat(stepsOf(page, "of another client")).containsSubsequence("received", "proposed",
                "forwarded", "appended", "sent", "appended", "fsync", "acknowledged", "committed",
                "applied", "answered");
    }

    @Test
    void aClickWaitsLongerForASlowMemberThanTheFiguresDo() {
        Page page = pages.open(leader(), "flow", 1280, ColorScheme.LIGHT);
        List<Route> held = new ArrayList<>();
        page.route("**/console/api/requests/*", held::add);
        Pages.button(page, "A read").click();
        page.waitForCondition(() -> !held.isEmpty());

        page.route("**/console/api/unanswered", ignored -> {});
        assertThat(page.evaluate(
                "import('/console/api.js').then(api => api.askBriefly('unanswered').catch(api.reason))"))
                .isEqualTo("the member did not answer within 3 s");
        held.getFirst().resume();

        assertThat(stepsOf(page, "Range")).contains("answered");
    }

    @Test
    void aLeaderOfAnEarlierTermDoesNotCount() {
        Page page = pages.open(leader(), "flow", 1280, ColorScheme.LIGHT);
        String leaderBesideTerm = """
                async term => (await import('/console/members.js')).leaderOf(
                  [{id: 'a', role: 'LEADER', term: 4}, {id: 'b', role: 'FOLLOWER', term}]
                    .map(figures => ({id: figures.id, answers: true, history: [figures]})))?.id ?? 'none'""";

        assertThat(page.evaluate(leaderBesideTerm, 4)).isEqualTo("a");
        assertThat(page.evaluate(leaderBesideTerm, 5)).isEqualTo("none");
    }

    private static List<String> stepsOf(Page page, String title) {
        assertThat(page.locator(".story .title")).containsText(title);
        Object names = page.locator(".track button").evaluateAll(
                "dots => dots.sort((one, other) => one.dataset.at - other.dataset.at).map(dot => dot.title).join()");
        return List.of(requireNonNull(names).toString().split(",", -1));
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
        Page page = pages.open(leader(), "flow", 390, ColorScheme.LIGHT);
        page.locator(".requests button").filter(new Locator.FilterOptions().setHasText(SCRIPT))
                .first().click();
        assertThat(page.locator(".story code")).containsText(SCRIPT);
        assertThat(page.locator(".step")).containsText("received");
        page.getByRole(AriaRole.BUTTON, named("Next step")).click();
        assertThat(page.locator(".step")).containsText("proposed");
        assertThat(page.locator("main script")).hasCount(0);
    }

    private static URI leader() {
        return ETCD.cluster().leader().endpoint();
    }
}
