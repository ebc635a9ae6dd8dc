// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.Pages.screenshot;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The overview and the flow view of {@code jangada demo}, while its buttons harm the members. Each test leaves the cluster whole. */
@Tag("thorough")
@Tag("browser")
class FlowViewTest {
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
    private static final List<String> NAMES = List.of("client", "state machine", "network",
            "raftNode", "WAL", "Storage", "Node", "propc", "recvc", "readyc", "advancec", "raft",
            "Step", "raftLog", "unstable", "Propose", "append", "Ready", "Advance");
    private static final Pattern NUMBER = Pattern.compile("^[1-9]");
    private static final Pattern OLD = Pattern.compile("\\bold\\b");
    private static final Duration FRAME = Duration.ofSeconds(2);
    /** On an overloaded machine, a member's JVM can take over a minute to start. */
    private static final double RESTART_MILLIS_MAX = 180_000;
    private static final Duration SLOW_FORCE = Duration.ofMillis(700);
    /** The bucket of the histogram that has {@link #SLOW_FORCE}, or the next one. */
    private static final Pattern SLOW = Pattern.compile("^([5-9]\\d\\d ms|\\d\\.\\d s)$");

    @SuppressWarnings("NullAway.Init") // Set before all tests.
    private static DemoProcess demo;

    @RegisterExtension
    final Pages pages = new Pages();

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        demo = new DemoProcess(folder);
    }

    @AfterAll
    static void stop() {
        demo.close();
    }

    /* Also records the README's animation. */
    @Test
    void theFirstScreenShowsMessagesAPutAndAFailover() throws IOException {
        Page page = open(demo.url(), 1280, ColorScheme.LIGHT);
        page.setViewportSize(1280, 860);
        Animation film = new Animation();
        String leader = awaitWhole(page);
        assertThat(page.locator("main :is(button, input):visible")).hasCount(6);
        assertThat(
                page.locator(".release").getByText(Pattern.compile("^Jangada \\d+\\.\\d+\\.\\d+")))
                .hasCount(3);
        assertThat(page.locator(".message[data-from=" + leader + "] b:text-is('MsgHeartbeat')"))
                .hasCount(2);
        assertThat(page.locator(".message[data-to=" + leader + "] b:text-is('MsgHeartbeatResp')"))
                .hasCount(2);
        screenshot(page, "overview");
        film.add(page, FRAME);

        Pages.button(page, "Play a put").click();
        Pages.button(page, "Pause").click();
        film(page, film, "appended", "sent", "fsync", "acknowledged", "committed", "answered");
        assertThat(page.locator(".message b").allTextContents()).containsSubsequence("Request",
                "MsgApp", "MsgAppResp", "Response");
        screenshot(page, "overview-put");
        Pages.visit(page, "Flow");
        Pages.button(page, "Play a put").click();
        Pages.button(page, "Pause").click();
        film(page, film, "proposed", "sent", "fsync", "applied");

        Pages.visit(page, "Overview");
        fault(page, "Kill", leader);
        assertThat(log(page, leader))
                .containsText(Pattern.compile("Jangada \\d.*unreachable since"));
        assertThat(
                page.locator(".message.dropped[data-to=" + leader + "] b"))
                .hasText(new String[]{"MsgHeartbeat"});
        assertThat(page.locator(".message[data-from=" + leader + "]")).hasCount(0);
        screenshot(page, "overview-killed");
        film.add(page, FRAME.multipliedBy(2));
        fault(page, "Restart", leader);
        awaitWhole(page);
        assertThat(page.locator(".member a").getByText("peers")).hasCount(0);
        assertThat(page.locator(".message.live")).hasCount(4);
        film.add(page, FRAME);
        film.write(Pages.PICTURES.resolve("console.gif"));
    }

    @Test
    void theFaultMenusWorkByKeyboardEvenIfNoMemberResponds() {
        Page page = open(demo.url(), 1440, ColorScheme.DARK);
        page.route("**/console/api/cluster",
                route -> route.fulfill(new Route.FulfillOptions().setStatus(503)));
        page.reload();
        assertThat(page.locator("main")).hasClass(OLD);

        Pages.button(page, "Faults for m2").press("Enter");
        page.keyboard().press("Tab");
        assertThat(Pages.button(page, "Kill m2")).isFocused();
        screenshot(page, "faults");
        page.keyboard().press("Escape");
        assertThat(Pages.button(page, "Faults for m2")).isFocused();
        assertThat(Pages.button(page, "Kill m2")).isHidden();
    }

    @Test
    void theLoginHasTheFaultMenusAndSaysWhyTheBackgroundWritesFail() throws Exception {
        pages.excuse("Failed to load resource: .*400.*");
        Page page = open(demo.url(), 1280, ColorScheme.LIGHT);
        awaitWhole(page);
        URI member = URI.create(clientUrl(page, "m1").toString());
        page.getByLabel("Background writes").check();
        Pages.visit(page, "Clients");
        assertThat(page.locator("tbody")).containsText("127.0.0.2 (background writes)");

        JsonApi.enableUsers(member);
        try {
            assertThat(page.locator(".login")).containsText(
                    "The background writes are failing: authentication is enabled");
            fault(page, "Partition", "m2");
            fault(page, "Freeze", "m3");
            page.reload();
            assertThat(page.getByText("A login needs a quorum.")).isVisible();
            screenshot(page, "login-demo");
            fault(page, "Reconnect", "m2");
            fault(page, "Resume", "m3");
            assertThat(page.getByText("A login needs a quorum.")).isHidden();
            Pages.logIn(page, "root", "right");
            Pages.visit(page, "Overview");
            page.getByLabel("Background writes").uncheck();
            awaitWhole(page);
        } finally {
            JsonApi.disableUsers(member);
        }
    }

    @ParameterizedTest
    @CsvSource({"1280, LIGHT", "1440, LIGHT", "1440, DARK", "390, LIGHT", "390, DARK"})
    void aPutPassesAllFlowsAndTheLogsConvergeAfterAnElection(int width, ColorScheme scheme) {
        Page page = open(demo.url() + "#flow", width, scheme);
        String name = width + "-" + scheme.name().toLowerCase(Locale.ROOT);
        String leader = awaitWhole(page);
        showsEveryNameAndClass(page);

        Pages.button(page, "Play a put").click();
        assertThat(page.locator(".story .title")).containsText("Put");
        List<String> put = walk(page);
        assertThat(put).anyMatch(step -> step.matches("request m. proposed.*"))
                .anyMatch(step -> step.startsWith("sending " + leader + " sent"))
                .anyMatch(step -> step.startsWith("receiving " + leader + " acknowledged"))
                .anyMatch(step -> step.matches("applying (?!" + leader + ")m. fsync.*"))
                .anyMatch(step -> step.matches("applying m. applied.*"));
        page.locator(".track [title=written]").first().click();
        screenshot(page, "put-" + name);
        Pages.flowIsLegible(page);

        Pages.button(page, "Close").click();
        fault(page, "Kill", leader);
        assertThat(log(page, leader)).hasClass(OLD);
        assertThat(page.locator(".heading .lead"))
                .hasText(Pattern.compile("^(?!" + leader + ")m. is the leader"));
        assertThat(page.locator(".log:not(.old) .progress").getByText("replicate")).hasCount(1);
        assertThat(log(page, leader))
                .containsText(Pattern.compile("unreachable since .*\\d\\d:\\d\\d"));
        assertThat(log(page, leader).locator(".body")).hasCSS("filter", "none");
        assertThat(log(page, leader).locator(".entry.committed").last()).hasCSS("background-image",
                Pattern.compile("^repeating"));
        showsOnlyWholeReadys(page);
        screenshot(page, "killed-" + name);
        Pages.flowIsLegible(page);
        Pages.trace(page, "The last election");
        assertThat(page.locator(".story .title")).containsText("is elected");
        assertThat(walk(page).stream().map(step -> step.replaceAll("^\\S+ \\S+ |\\..*", "")))
                .containsSubsequence("pre candidate", "pre vote granted", "candidate",
                        "vote granted", "leader", "follows");
        StepChecks.ofElection(page);
        screenshot(page, "election-" + name);

        Pages.button(page, "Close").click();
        fault(page, "Restart", leader);
        awaitWhole(page);
        assertThat(log(page, leader).locator(".entry.committed").last()).hasAttribute("data-term",
                page.locator(".heading .lead").innerText().replaceAll(".* term |\\..*", ""));
        screenshot(page, "converged-" + name);
        Pages.flowIsLegible(page);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachStepOfAPutShowsTheEntryWhereItWas(boolean isAtTheLeader) {
        Page ofDemo = open(demo.url() + "#flow", 1440, ColorScheme.LIGHT);
        String leader = awaitWhole(ofDemo);
        String member = MEMBERS.stream().filter(one -> one.equals(leader) == isAtTheLeader)
                .findFirst().orElseThrow();
        Page page = open(clientUrl(ofDemo, member) + "/console#flow", 1440, ColorScheme.LIGHT);
        long last = Long.parseLong(requireNonNull(log(page, leader).getAttribute("data-last")));
        Pages.trace(page, "The next write");
        assertThat(page.locator(".caption")).containsText("Waiting up to a minute");

        put(page);
        assertThat(page.locator(".story .title")).containsText("Put");
        put(page); // The live figures move on, and the steps must not.
        page.waitForResponse("**/api/cluster", () -> {});

        StepChecks.ofPut(page, last + 1);
        Pages.button(page, "Close").click();
        assertThat(page.locator(".followed")).hasCount(0);
        assertThat(log(page, leader)).hasAttribute("data-last", Long.toString(last + 2));
    }

    private static void put(Page page) {
        assertThat(page.evaluate(
                "fetch('/v3/kv/put', {method: 'POST', body: JSON.stringify({key: 'YQ=='})}).then(answer => answer.ok)"))
                .isEqualTo(true);
    }

    private static Object clientUrl(Page ofDemo, String member) {
        return requireNonNull(ofDemo.evaluate(
                "name => fetch('/console/api/cluster').then(answer => answer.json())"
                        + ".then(cluster => cluster.members.find(one => one.name === name).clientUrls[0])",
                member));
    }

    private static void showsOnlyWholeReadys(Page page) {
        assertThat(page.evaluate(
                """
                        [...new Set([...document.querySelectorAll('.ready')].flatMap(ready => {
                          const own = ready.getBoundingClientRect(), box = ready.parentNode.getBoundingClientRect();
                          return own.left >= box.right ? [] : own.bottom <= box.bottom + 1 ? 'whole' : 'cut';
                        }))].join()"""))
                .isEqualTo("whole");
    }

    private static void fault(Page page, String action, String member) {
        Pages.button(page, "Faults for " + member).click();
        Pages.button(page, action + " " + member).click();
    }

    private static void showsEveryNameAndClass(Page page) {
        Locator names = page.locator(".picture .box > button strong");
        assertThat(names.allInnerTexts()).containsAll(NAMES);
        assertThat(page.evaluate(
                """
                        [...document.querySelectorAll('.picture .box > button')].filter(name => {
                          const own = name.getBoundingClientRect(), box = name.parentNode.getBoundingClientRect();
                          return own.width === 0 || own.right > box.right + 1 || own.bottom > box.bottom + 1;
                        }).map(name => name.textContent).join()"""))
                .as("names that are cut off").isEqualTo("");
    }

    /** Goes through all steps. Returns the lit flow, the member in the picture, and the sentence of each. */
    private static List<String> walk(Page page) {
        Object told = page.evaluate(
                """
                        () => {
                          const [picture, step, next] = ['.picture', '.step', '.story .next'].map(one => document.querySelector(one));
                          const steps = [];
                          document.querySelector('.track [data-at="0"]').click();
                          for (let more = true; more; more = !next.disabled, next.click()) {
                            steps.push([picture.querySelector('.lit') && picture.dataset.flow, picture.dataset.member,
                              step.textContent.replace(/^.*?: /, '')].join(' '));
                            if (innerWidth >= 1280 && document.documentElement.scrollHeight > innerHeight) {
                              throw new Error('the page scrolls at ' + step.textContent);
                            }
                          }
                          return steps.join('|');
                        }""");
        List<String> steps = List.of(requireNonNull(told).toString().split("\\|", -1));
        assertThat(steps).as("steps with a flow and a sentence")
                .allMatch(step -> step.matches("[a-z]+ m. [a-z ]+\\. (?!m.:).*"));
        return steps;
    }

    /** Shows the first of the steps with each of these names, in the order in which they happened. */
    private static void film(Page page, Animation film, String... names) {
        Stream.of(names).map(name -> page.locator(".track [title='" + name + "']").all().stream()
                .map(dot -> Integer.valueOf(dot.getAttribute("data-at"))).min(Integer::compare)
                .orElseThrow())
                .sorted().forEach(at -> {
                    page.locator(".track [data-at='" + at + "']").click();
                    film.add(page, FRAME);
                });
    }

    @Test
    void onlyTheFiguresOfAFollowerThatIsCutOffChange() {
        Page page = open(demo.url() + "#flow", 1440, ColorScheme.LIGHT);
        String leader = awaitWhole(page);
        List<String> followers = MEMBERS.stream().filter(one -> !one.equals(leader)).toList();
        String cut = followers.getFirst();
        String other = followers.getLast();
        Pages.button(page, leader).click();
        assertThat(answers(page, cut)).hasText(NUMBER);

        fault(page, "Partition", cut);
        assertThat(answers(page, cut)).hasText("·");
        assertThat(log(page, cut)).hasClass(OLD);
        String behind = requireNonNull(log(page, cut).getAttribute("data-last"));
        Pages.button(page, "Play a put").click();
        Pages.button(page, "Close").click();
        assertThat(log(page, other)).not().hasAttribute("data-last", behind);
        Pages.button(page, leader).click();

        assertThat(answers(page, other)).hasText(NUMBER);
        assertThat(log(page, other)).not().hasClass(OLD);
        assertThat(log(page, other).locator(".progress")).containsText("replicate");
        assertThat(log(page, cut).locator(".progress")).containsText("match " + behind + ",");
        assertThat(page.locator(".trips [data-peer=" + cut + "]"))
                .hasText(Pattern.compile("no link|–"));
        assertThat(page.locator(".trips [data-peer=" + other + "]")).containsText("ms");
        screenshot(page, "cut-off");
        fault(page, "Reconnect", cut);
        awaitWhole(page);
    }

    private static Locator answers(Page page, String peer) {
        return page.locator(
                "[data-type=MsgHeartbeatResp] [data-way=received][data-peer=" + peer + "]");
    }

    @Test
    void aSlowDiskShowsAtTheWalOfItsMember() throws Exception {
        Page page = open(demo.url() + "#flow", 1440, ColorScheme.DARK);
        String leader = awaitWhole(page);
        String slow = leader.equals("m3") ? "m2" : "m3";
        Process strace = new ProcessBuilder("strace", "-o", "/dev/null", "-p", walThread(slow),
                "-e",
                "trace=fdatasync,fsync", "-e",
                "inject=fdatasync,fsync:delay_enter=" + SLOW_FORCE.toNanos() / 1000).start();
        try {
            String said = String.valueOf(strace.errorReader(StandardCharsets.UTF_8).readLine());
            assumeTrue(said.endsWith("attached"), "needs the right to attach strace: " + said);
            page.getByLabel("Background writes").check();

            Pages.button(page, slow).click();
            assertThat(page.locator("[data-box=WAL] .force")).hasText(SLOW);
            assertThat(log(page, slow).locator(".entry.unstable").first()).isVisible();
            assertThat(log(page, slow).getByRole(AriaRole.LINK)).containsText("fsync");
            screenshot(page, "slow-disk");
            Pages.button(page, leader).click();
            assertThat(page.locator("[data-box=WAL] .force"))
                    .hasText(Pattern.compile("^\\d\\d?(\\.\\d+)? ms$"));
        } finally {
            strace.destroy();
            strace.waitFor();
            page.getByLabel("Background writes").uncheck();
        }
        awaitWhole(page);
    }

    /** The ID of the member's thread {@code wal-*}; see proc_pid_task(5). */
    private static String walThread(String member) throws IOException {
        Path process = ProcessHandle.current().descendants()
                .map(one -> Path.of("/proc", Long.toString(one.pid())))
                .filter(one -> commandLine(one).contains("--name\0" + member)).findFirst()
                .orElseThrow();
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).startsWith("wal-")) {
                    return String.valueOf(thread.getFileName());
                }
            }
        }
        throw new AssertionError(member + " has no thread wal-*");
    }

    /* ProcessHandle cuts off a long one. */
    private static String commandLine(Path process) {
        try {
            return Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }

    @Test
    void thePageOfAFrozenMemberSaysThatItsFiguresAreOld() {
        Page ofDemo = open(demo.url() + "#flow", 1440, ColorScheme.LIGHT);
        awaitWhole(ofDemo);
        Page own = open(clientUrl(ofDemo, "m2") + "/console#cluster", 390, ColorScheme.LIGHT);
        assertThat(own.locator("#standing")).hasText(Pattern.compile("m2: (leader|follower)"));
        assertThat(own.locator("#age")).hasText(Pattern.compile("updated \\d s ago"));

        fault(ofDemo, "Freeze", "m2");
        assertThat(own.locator(".lead:visible")).hasText(Pattern
                .compile(
                        "No response for \\d+ s: the member did not respond within 3 s. The data below is stale."));
        assertThat(own.locator("#standing")).hasText("No response");
        assertThat(own.locator("#quorum")).isEmpty();
        screenshot(own, "frozen");
        fault(ofDemo, "Resume", "m2");
        assertThat(own.locator("main")).not().hasClass(OLD);
        awaitWhole(ofDemo);
    }

    private Page open(String url, int width, ColorScheme scheme) {
        pages.excuse("Failed to load resource: .*503.*"); // Between two members, the demo has none to ask.
        return pages.open(url, new Browser.NewContextOptions().setColorScheme(scheme)
                .setViewportSize(width, width < 500 ? 844 : width * 10 / 16)
                .setReducedMotion(ReducedMotion.REDUCE));
    }

    private static Locator log(Page page, String member) {
        return page.locator(".log[data-member=" + member + "]");
    }

    /** Waits until all members answer, and have applied the same log. Returns the leader. */
    private static String awaitWhole(Page page) {
        return (String) requireNonNull(page
                .waitForFunction(
                        """
                                () => {
                                  const logs = [...document.querySelectorAll('.log:not(.old)')];
                                  const ends = new Set(logs.flatMap(log => [log.dataset.last, log.dataset.applied]));
                                  const states = [...document.querySelectorAll('.demo-member')].map(one => one.dataset.state);
                                  return logs.length === 3 && ends.size === 1 && states.join() === 'running,running,running'
                                    && logs.find(log => log.querySelector('.chip.main'))?.dataset.member;
                                }""",
                        null,
                        new Page.WaitForFunctionOptions().setPollingInterval(100)
                                .setTimeout(RESTART_MILLIS_MAX))
                .jsonValue());
    }
}
