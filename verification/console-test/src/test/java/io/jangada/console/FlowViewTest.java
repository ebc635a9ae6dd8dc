// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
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

/** The flow view of {@code jangada demo}, while its buttons harm the members. Each test leaves the cluster whole. */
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

    @ParameterizedTest
    @CsvSource({"1200, LIGHT", "1200, DARK", "390, LIGHT", "390, DARK"})
    void aPutPassesAllFlowsAndTheLogsConvergeAfterAnElection(int width, ColorScheme scheme)
            throws IOException {
        Page page = open(demo.url(), width, scheme);
        String name = width + "-" + scheme.name().toLowerCase(Locale.ROOT);
        Animation film = new Animation();
        boolean isFilmed = name.equals("1200-light");
        String leader = awaitWhole(page);
        showsEveryNameAndClass(page);

        Pages.button(page, "Send a put").click();
        assertThat(page.locator(".story .title")).containsText("Put");
        List<String> put = walk(page);
        assertThat(put).anyMatch(step -> step.matches("request m. proposed.*"))
                .anyMatch(step -> step.startsWith("sending " + leader + " sent"))
                .anyMatch(step -> step.startsWith("receiving " + leader + " acknowledged"))
                .anyMatch(step -> step.matches("applying (?!" + leader + ")m. fsync.*"))
                .anyMatch(step -> step.matches("applying m. applied.*"));
        if (isFilmed) {
            film(page, film, "proposed", "appended", "sent", "written", "fsync", "acknowledged",
                    "committed", "applying", "applied");
        }
        page.locator(".track [title=written]").first().click();
        screenshot(page, "put-" + name);

        Pages.button(page, "Close").click();
        Pages.button(page, "Kill " + leader).click();
        assertThat(log(page, leader)).hasClass(OLD);
        assertThat(page.locator(".heading .lead"))
                .hasText(Pattern.compile("^(?!" + leader + ")m. leads"));
        assertThat(page.locator(".log:not(.old) .progress").getByText("replicate")).hasCount(1);
        assertThat(log(page, leader)).containsText(Pattern.compile("no answer; \\d+ s old"));
        assertThat(log(page, leader).locator(".bar")).hasCSS("filter", "none");
        assertThat(log(page, leader).locator(".entry.committed").last()).hasCSS("background-image",
                Pattern.compile("^repeating"));
        showsOnlyWholeReadys(page);
        screenshot(page, "killed-" + name);
        if (isFilmed) {
            film.add(page, FRAME);
        }
        Pages.button(page, "The last election").click();
        assertThat(page.locator(".story .title")).containsText("is elected");
        assertThat(walk(page).stream().map(step -> step.replaceAll("^\\S+ \\S+ |\\..*", "")))
                .containsSubsequence("pre candidate", "pre vote granted", "candidate",
                        "vote granted", "leader", "follows");
        StepChecks.ofElection(page);
        screenshot(page, "election-" + name);
        if (isFilmed) {
            film(page, film, "pre candidate", "vote granted", "leader", "first commit");
        }

        Pages.button(page, "Close").click();
        Pages.button(page, "Restart " + leader).click();
        awaitWhole(page);
        assertThat(log(page, leader).locator(".entry.committed").last()).hasText(
                page.locator(".heading .lead").innerText().replaceAll(".* term |\\.", ""));
        screenshot(page, "converged-" + name);
        if (isFilmed) {
            film.add(page, FRAME.multipliedBy(2));
            film.write(Pages.PICTURES.resolve("console.gif"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachStepOfAPutShowsTheEntryWhereItWas(boolean isAtTheLeader) {
        Page ofDemo = open(demo.url(), 1200, ColorScheme.LIGHT);
        String leader = awaitWhole(ofDemo);
        String member = MEMBERS.stream().filter(one -> one.equals(leader) == isAtTheLeader)
                .findFirst().orElseThrow();
        Page page = open(clientUrl(ofDemo, member) + "/console", 1200, ColorScheme.LIGHT);
        long last = Long.parseLong(requireNonNull(log(page, leader).getAttribute("data-last")));
        Pages.button(page, "The next write").click();
        assertThat(page.locator(".caption")).containsText("waits a minute");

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

    private static void screenshot(Page page, String name) {
        Pages.fits(page);
        Pages.hasNoWordsOfJavaScript(page);
        page.screenshot(new Page.ScreenshotOptions().setFullPage(true)
                .setPath(Pages.PICTURES.resolve("console-" + name + ".png")));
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
                          const [picture, step, next] = ['.picture', '.step', '.story .main'].map(one => document.querySelector(one));
                          const steps = [];
                          for (let more = true; more; more = !next.disabled, next.click()) {
                            steps.push([picture.querySelector('.lit') && picture.dataset.flow, picture.dataset.member,
                              step.textContent.replace(/^.*?: /, '')].join(' '));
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
        Page page = open(demo.url(), 1200, ColorScheme.LIGHT);
        String leader = awaitWhole(page);
        List<String> followers = MEMBERS.stream().filter(one -> !one.equals(leader)).toList();
        String cut = followers.getFirst();
        String other = followers.getLast();
        Pages.button(page, leader).click();
        assertThat(answers(page, cut)).hasText(NUMBER);

        Pages.button(page, "Cut off " + cut).click();
        assertThat(answers(page, cut)).hasText("·");
        assertThat(log(page, cut)).hasClass(OLD);
        String behind = requireNonNull(log(page, cut).getAttribute("data-last"));
        Pages.button(page, "Send a put").click();
        Pages.button(page, "Close").click();
        assertThat(log(page, other)).not().hasAttribute("data-last", behind);
        Pages.button(page, leader).click();

        assertThat(answers(page, other)).hasText(NUMBER);
        assertThat(log(page, other)).not().hasClass(OLD);
        assertThat(log(page, other).locator(".progress")).containsText("replicate");
        assertThat(log(page, cut).locator(".progress")).containsText("match " + behind + ",");
        assertThat(page.locator(".trips [data-peer=" + cut + "]"))
                .hasText(Pattern.compile("away|–"));
        assertThat(page.locator(".trips [data-peer=" + other + "]")).containsText("ms");
        screenshot(page, "cut-off");
        Pages.button(page, "Reconnect " + cut).click();
        awaitWhole(page);
    }

    private static Locator answers(Page page, String peer) {
        return page.locator(
                "[data-type=MsgHeartbeatResp] [data-way=received][data-peer=" + peer + "]");
    }

    @Test
    void aSlowDiskShowsAtTheWalOfItsMember() throws Exception {
        Page page = open(demo.url(), 1200, ColorScheme.DARK);
        String leader = awaitWhole(page);
        String slow = leader.equals("m3") ? "m2" : "m3";
        Process strace = new ProcessBuilder("strace", "-o", "/dev/null", "-p", walThread(slow),
                "-e",
                "trace=fdatasync,fsync", "-e",
                "inject=fdatasync,fsync:delay_enter=" + SLOW_FORCE.toNanos() / 1000).start();
        try {
            String said = String.valueOf(strace.errorReader(StandardCharsets.UTF_8).readLine());
            assumeTrue(said.endsWith("attached"), "needs the right to attach strace: " + said);
            page.getByLabel("Steady puts").check();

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
            page.getByLabel("Steady puts").uncheck();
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
        } catch (IOException ended) {
            return "";
        }
    }

    @Test
    void thePageOfAFrozenMemberSaysThatItsFiguresAreOld() {
        Page ofDemo = open(demo.url(), 1200, ColorScheme.LIGHT);
        awaitWhole(ofDemo);
        Page own = open(clientUrl(ofDemo, "m2") + "/console#cluster", 390, ColorScheme.LIGHT);
        assertThat(own.locator("#standing")).hasText(Pattern.compile("m2: (leader|follower)"));
        assertThat(own.locator("#age")).hasText(Pattern.compile("figures \\d s old"));

        Pages.button(ofDemo, "Freeze m2").click();
        assertThat(own.locator(".lead:visible")).hasText(Pattern
                .compile(
                        "No answer for \\d+ s: the member did not answer within 3 s. The figures below are old."));
        assertThat(own.locator("#standing")).hasText("No answer");
        screenshot(own, "frozen");
        Pages.button(ofDemo, "Thaw m2").click();
        assertThat(own.locator("main")).not().hasClass(OLD);
        awaitWhole(ofDemo);
    }

    private Page open(String url, int width, ColorScheme scheme) {
        pages.excuse("Failed to load resource: .*503.*"); // Between two members, the demo has none to ask.
        return pages.open(url, new Browser.NewContextOptions().setColorScheme(scheme)
                .setViewportSize(width, width < 500 ? 844 : 1300)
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
                        null, new Page.WaitForFunctionOptions().setPollingInterval(100))
                .jsonValue());
    }
}
