// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.put;
import static io.jangada.console.Pages.PICTURES;
import static io.jangada.console.Pages.SCRIPT;
import static io.jangada.console.Pages.hasNoWordsOfJavaScript;
import static io.jangada.console.Pages.named;
import static io.jangada.console.Pages.screenshot;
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
import io.jangada.server.internal.trace.RequestTrace;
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

    @Tag("gate")
    @Test
    void oneButtonPlaysEveryStepOfAPut() {
        Page page = pages.open(leader(), "overview", 390, ColorScheme.DARK);
        // The test fires the player's timer, which it recognizes by its delay.
        page.evaluate(
                """
                        () => {
                          const set = setTimeout, clear = clearTimeout;
                          window.setTimeout = (task, millis) => millis === 2500 ? (window.due = task, -1) : set(task, millis);
                          window.clearTimeout = id => id === -1 ? window.due = null : clear(id);
                        }""");
        assertThat(page.locator(".message.live")).hasCount(4);
        screenshot(page, "overview-390");
        Pages.button(page, "Play a put").press("Enter");
        List<String> recorded = stepsOf(page, "Put");
        assertThat(Pages.button(page, "Pause")).isFocused();
        page.keyboard().press("Enter");
        assertThat(page.evaluate("due === null")).isEqualTo(true);
        page.keyboard().press("Enter");

        Object played = page.evaluate(
                """
                        () => {
                          const current = () => document.querySelector('.track [aria-current=true]').title, names = [current()];
                          while (due) {
                            due();
                            names.push(current());
                          }
                          return names;
                        }""");

        assertThat(played).isEqualTo(recorded);
        assertThat(recorded).containsSubsequence("received", "fsync", "committed", "answered");
        screenshot(page, "overview-put-390");
        Pages.button(page, "Replay").click();
        assertThat(page.locator(".message")).hasCount(1);
        Pages.button(page, "Close").click();
        assertThat(page.evaluate("due === null")).isEqualTo(true);
    }

    /* The test adds a learner and a voter to the real response, as copies of a follower. */
    @Test
    void fiveMembersFitALaptopWithALearner() {
        Page page = pages.open(leader(), "overview", 1440, ColorScheme.DARK);
        page.evaluate(
                """
                        name => {
                          const parse = Response.prototype.json;
                          Response.prototype.json = async function () {
                            const body = await parse.call(this), follower = body.members?.find(one => one.figures?.role === 'FOLLOWER');
                            if (follower) {
                              body.members.push({...follower, self: false, id: 'a', name, learner: true,
                                  figures: {...follower.figures, release: name}},
                                {...follower, self: false, id: 'b', name: 'old',
                                  figures: {...follower.figures, release: '0.7.0'}});
                            }
                            return body;
                          };
                        }""",
                SCRIPT);

        assertThat(page.locator(".member")).hasCount(5);
        assertThat(page.locator(".member").first()).containsText(SCRIPT + " learner");
        assertThat(page.locator(".member[data-member=old]")).containsText("Jangada 0.7.0");
        assertThat(page.locator(".message.live")).hasCount(6); // Two for each follower, and the responses of each copy.
        assertThat(page.locator("main script")).hasCount(0);
        screenshot(page, "overview-five");
        Pages.needsNoScrolling(page);
        Pages.visit(page, "Flow");
        screenshot(page, "flow-five");
        Pages.needsNoScrolling(page);
    }

    @Test
    void aPartExplainsItselfByKeyboardAndAFlowLightsItsParts() {
        Page page = pages.open(leader(), "flow", 1280, ColorScheme.LIGHT);
        page.locator("[data-box=Storage] button").focus();
        page.keyboard().press("Enter");
        assertThat(page.locator(".caption")).containsText("raft only reads them");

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
        Pages.trace(page, "A read");
        assertThat(stepsOf(page, "Range")).containsSubsequence("received", "index asked",
                "quorum asked", "confirmed", "index known", "applied", "read", "answered");

        Pages.trace(page, "The next write");
        assertThat(page.locator(".caption")).containsText("--endpoints=" + follower + " put");
        put(follower, "clé d'un client", "v");
        assertThat(stepsOf(page, "clé d'un client")).containsSubsequence("received", "proposed",
                "forwarded", "appended", "sent", "appended", "fsync", "acknowledged", "committed",
                "applied", "answered");
    }

    @Test
    void aClickWaitsLongerForASlowMemberThanTheFiguresDo() {
        Page page = pages.open(leader(), "flow", 1280, ColorScheme.LIGHT);
        List<Route> held = new ArrayList<>();
        page.route("**/console/api/requests/*", held::add);
        Pages.trace(page, "A read");
        page.waitForCondition(() -> !held.isEmpty());

        page.route("**/console/api/unanswered", _ -> {});
        assertThat(page.evaluate(
                "import('/console/api.js').then(api => api.askBriefly('unanswered').catch(api.reason))"))
                .isEqualTo("the member did not respond within 3 s");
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
        Pages.button(page, "Trace").click();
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
