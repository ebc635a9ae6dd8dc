// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.jangada.console.JsonApi.base64;
import static io.jangada.console.JsonApi.post;
import static io.jangada.console.Pages.PICTURES;
import static io.jangada.console.Pages.SCRIPT;
import static io.jangada.console.Pages.button;
import static io.jangada.console.Pages.hasNoWordsOfJavaScript;
import static io.jangada.console.Pages.named;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.jangada.testkit.EtcdCluster;
import io.jangada.testkit.EtcdExtension;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The data view as a person has it, with one member behind it. In keys and values, each character stands for one byte. */
@Tag("thorough")
@Tag("browser")
class DataViewTest {
    private static final String POD = "k8s\0\n\t\n\2v1\22\3Pod\22\4\377\0\1\2";

    @RegisterExtension
    static final EtcdExtension ETCD = EtcdExtension
            .of(EtcdCluster.builder().options(Pages::editable));

    @RegisterExtension
    final Pages pages = new Pages();
    private final URI member = ETCD.cluster().leader().endpoint();
    private final Keys keys = new Keys(member);

    @AfterEach
    void clear() {
        keys.deleteAll();
        keys.close();
    }

    @ParameterizedTest
    @CsvSource({"1280, LIGHT", "390, DARK"})
    void fitsPhonesAndDesktops(int width, ColorScheme scheme) {
        keys.putAll(IntStream.range(0, 240).mapToObj(i -> "/registry/events/default/web." + i),
                POD);
        keys.putAll(IntStream.range(0, 3).mapToObj(i -> "/registry/pods/default/web-" + i), POD);
        keys.put("/config/shop", "{\"replicas\":3,\"image\":\"shop:1.4\",\"ports\":[80]}");
        keys.put("/config/shop", "{\"replicas\":5,\"image\":\"shop:1.4\",\"ports\":[80,443]}");
        Page page = pages.open(member, "data", width, scheme);
        for (String name : List.of("config/", "registry/", "pods/", "shop", "History", "Changes")) {
            button(page, name).click();
        }

        assertThat(page.locator(".diff del")).hasText(new String[]{"- \"replicas\": 3,", "- 80"});
        assertThat(page.locator(".diff ins"))
                .hasText(new String[]{"+ \"replicas\": 5,", "+ 80,", "+ 443"});
        assertThat(page.locator(".tree")).not().containsText("…");
        Pages.fits(page);
        hasNoWordsOfJavaScript(page);
        page.evaluate("scrollTo(0, 0)");
        page.screenshot(new Page.ScreenshotOptions().setFullPage(true).setClip(0, 0, width, 1_430)
                .setPath(PICTURES.resolve("console-data-" + width + ".png")));

        button(page, "web-0").click();
        assertThat(page.locator(".value")).containsText("Kubernetes Pod, v1, as protobuf");
        assertThat(page.locator("pre")).containsText("6b 38 73 00 0a 09");
        Pages.fits(page);
    }

    @Test
    void savingChangesOnlyTheBytesThatTheUserTyped() throws Exception {
        Map<String, String> values = Map.of("binary", POD + "\\x41\r", "crlf", "a\r\nb\r\n",
                "mixed", "a\r\nb\nc\r", "bom", "\357\273\277caf\303\251\n", "key\377\0", "\n");
        post(member, "lease/grant", "{'ID': 7, 'TTL': 3600}");
        values.forEach((key, value) -> keys.put(key, value, 7));
        Page page = open();

        values.forEach((key, value) -> {
            openKey(page, key.startsWith("key") ? "key\\xff\\x00" : key);
            button(page, "Save").click();
            assertThat(page.getByText("Nothing to save")).isVisible();
            page.getByLabel("New value").press("Control+End");
            page.keyboard().insertText("\n!");
            button(page, "Save").click();
            assertThat(page.getByText("Saved at revision")).isVisible();

            assertThat(keys.get(key)).contains(value + (key.equals("crlf") ? "\r\n!" : "\n!"));
            assertThat(keys.lease(key)).isEqualTo(7);
        });
        var saved = page.waitForDownload(() -> {
            openKey(page, "binary");
            button(page, "Download").click();
        });
        assertThat(saved.path())
                .hasBinaryContent(
                        keys.get("binary").orElseThrow().getBytes(StandardCharsets.ISO_8859_1));
        post(member, "lease/revoke", "{'ID': 7}");
    }

    @Test
    void conflictKeepsBothValuesUntilTheUserDecides() {
        keys.put("shared", "old");
        keys.put("other", "");
        Page page = open();
        openKey(page, "shared");
        page.getByLabel("New value").fill("mine");
        keys.put("shared", "theirs");

        button(page, "Save").click();
        assertThat(page.getByText("Nothing was saved. Another client changed")).isVisible();
        assertThat(page.locator(".conflict .value pre")).hasText("theirs");
        assertThat(pages.decline(button(page, "other"))).startsWith("Discard");
        page.getByRole(AriaRole.LINK, named("Cluster")).click();
        assertThat(page.getByLabel("New value")).hasCount(0);
        page.getByRole(AriaRole.LINK, named("Data")).click();
        assertThat(page.getByLabel("New value")).hasValue("mine");
        pages.decline(button(page, "Replace it with mine"));
        assertThat(keys.get("shared")).contains("theirs");

        keys.put("shared", "newest");
        pages.agree(button(page, "Replace it with mine"));
        assertThat(page.locator(".conflict .value pre")).hasText("newest");
        assertThat(keys.get("shared")).contains("newest");
        pages.agree(button(page, "Replace it with mine"));
        assertThat(page.getByText("Saved at revision")).isVisible();
        assertThat(keys.get("shared")).contains("mine");

        page.getByLabel("New value").fill("late");
        keys.deleteAll();
        assertThat(page.getByText("This key was deleted")).isVisible();
        button(page, "Save").click();
        assertThat(page.getByText("Another client deleted the key")).isVisible();
        assertThat(keys.get("shared")).isEmpty();
    }

    @Test
    void creatingAndDeletingSpareWhatTheUserHasNotSeen() {
        keys.put("taken", "first");
        Page page = open();
        button(page, "New key").click();
        Locator name = page.getByRole(AriaRole.TEXTBOX, named("Key"));
        name.fill("taken");
        page.getByLabel("New value").fill("mine");
        button(page, "Create").click();
        assertThat(page.getByText("This key already exists")).isVisible();
        assertThat(keys.get("taken")).contains("first");

        name.fill("free\\xff");
        page.getByLabel("Escapes").check();
        button(page, "Create").click();
        assertThat(button(page, "free\\xff")).isVisible();
        assertThat(keys.get("free\377")).contains("mine");

        openKey(page, "taken");
        assertThat(pages.decline(button(page, "Delete the key")))
                .isEqualTo("Delete the key taken?");
        keys.put("taken", "second");
        assertThat(button(page, "Open the new version")).isVisible();
        pages.agree(button(page, "Delete the key"));
        assertThat(page.getByText("Nothing was deleted")).isVisible();
        assertThat(keys.get("taken")).contains("second");
        button(page, "Open the stored version").click();
        pages.agree(button(page, "Delete the key"));
        assertThat(button(page, "taken")).hasCount(0);
        assertThat(keys.get("taken")).isEmpty();
    }

    @Test
    void everyChangeWithoutAResponseSaysSoAndCanBeRetried() throws Exception {
        post(member, "lease/grant", "{'ID': 9, 'TTL': 3600}");
        Page page = open();
        Locator unknown = page.getByText(
                "may or may not have happened: the connection to the member failed. It is safe to retry.");
        button(page, "New key").click();
        page.getByRole(AriaRole.TEXTBOX, named("Key")).fill("k");
        for (String action : List.of("Create", "Save")) {
            page.getByLabel("New value").fill(action);
            pages.loseResponse(page, "kv/txn");
            button(page, action).click();
            assertThat(unknown).isVisible();
            button(page, action).click();
            assertThat(page.locator(".news")).hasText("The key already has this value.");
            assertThat(page.locator(".value pre")).hasText(action);
        }
        pages.loseResponse(page, "kv/txn");
        pages.agree(button(page, "Delete the key"));
        assertThat(page.getByText("There are no keys.")).isVisible();

        button(page, "Leases").click();
        pages.loseResponse(page, "lease/revoke");
        pages.agree(button(page, "Revoke"));
        assertThat(unknown).isVisible();
        assertThat(page.getByText("There are no leases.")).isVisible();

        button(page, "Users and roles").click();
        page.getByRole(AriaRole.FORM, named("Add a role")).getByLabel("Name").fill("r");
        pages.loseResponse(page, "auth/role/add");
        button(page, "Add a role").click();
        assertThat(unknown).isVisible();
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText("r");
        post(member, "auth/role/delete", "{'role': 'r'}");
    }

    @Test
    void everyReadThatFailsOffersARetry() {
        keys.putAll(List.of("a/1", "b").stream(), "v");
        pages.excuse("Failed to load resource: net::.*");
        Page page = open();
        assertThat(page.locator(".tree")).containsText("2 keys");
        assertThat(page.locator(".tree")).not().containsText("…");

        for (List<String> read : List.of(List.of("a/", "kv/range", "a/14 B14 B"),
                List.of("b", "kv/range", "Modified at"), List.of("Space", "space", "in use"),
                List.of("Leases", "lease/leases", "no leases"),
                List.of("Users and roles", "auth/status", "is disabled"),
                List.of("Keys", "kv/range", "2 keys"))) {
            String pattern = "**/v3/" + read.get(1);
            page.route(pattern, Route::abort);
            button(page, read.get(0)).click();
            assertThat(page.getByText("The connection to the member failed.").first()).isVisible();
            assertThat(page.locator("main")).not().containsText("Reading");
            assertThat(page.locator("main")).not().containsText(read.get(2));
            page.unroute(pattern);
            button(page, "Retry").last().click();
            assertThat(page.locator("main")).containsText(read.get(2));
        }
    }

    @Test
    void listAndOpenKeyFollowDeletions() throws Exception {
        post(member, "lease/grant", "{'ID': 8, 'TTL': 3600}");
        keys.put("hit leased", "", 8);
        keys.putAll(List.of("hit one", "hit two").stream(), "v");
        Page page = open();
        openKey(page, "hit leased");

        post(member, "lease/revoke", "{'ID': 8}");
        assertThat(page.locator(".news")).hasText("This key was deleted, or its lease has ended.");
        assertThat(page.locator(".heads")).containsText("2 keys");
        keys.put("other", "");
        button(page, "Refresh").click();
        assertThat(page.locator(".heads")).containsText("3 keys");

        page.getByLabel("Search text").fill("hit");
        button(page, "Show").click();
        assertThat(page.locator(".hits li")).hasCount(2);
        openKey(page, "hit one");
        pages.agree(button(page, "Delete the key"));
        assertThat(page.locator(".hits li")).hasText(new String[]{"hit two"});
        page.getByLabel("New value").fill("again");
        button(page, "Create").click();
        assertThat(page.locator(".hits li")).hasText(new String[]{"hit one", "hit two"});
    }

    @Test
    void newKeyKeepsItsNameAndItsBackslashes() {
        String path = "v/C:\\x64\\bin";
        Page page = open();
        button(page, "New key").click();
        Locator name = page.getByRole(AriaRole.TEXTBOX, named("Key"));
        name.fill(path);
        Pages.visit(page, "Clients");
        Pages.visit(page, "Data");
        assertThat(name).hasValue(path);

        page.getByLabel("New value").fill("a\\x00b");
        assertThat(page.locator(".notation")).containsText("a backslash is stored as typed");
        button(page, "Create").click();
        assertThat(page.getByText("Saved at revision")).isVisible();
        assertThat(keys.get(path)).contains("a\\x00b");

        button(page, "New key").click();
        name.fill(path);
        page.getByLabel("New value").fill("a\\x00b");
        page.getByLabel("Escapes").check();
        assertThat(page.locator(".notation")).containsText("\\xNN is one byte");
        button(page, "Create").click();
        assertThat(page.getByText("Saved at revision")).isVisible();
        assertThat(keys.get("v/C:d\\bin")).contains("a\0b");

        page.getByLabel("Key prefix").fill(path);
        assertThat(page.locator(".escapes")).containsText("this means v/C:d\\bin.");
    }

    @Test
    void aPrefixDoesNotSelectEscapes() {
        Page page = open();
        page.getByLabel("Key prefix").fill("v/C:\\x64\\");
        button(page, "New key").click();
        page.getByRole(AriaRole.TEXTBOX, named("Key")).press("End");
        page.keyboard().insertText("lib");
        page.getByLabel("New value").fill("D:\\x86\\tools");
        submit(page, "Create");

        assertThat(keys.get("v/C:\\x64\\lib")).contains("D:\\x86\\tools");
    }

    @Test
    void escapesConvertOnlyAnUneditedValue() {
        keys.put("text", "C:\\x64");
        keys.put("crlf", "\357\273\277a\r\n");
        keys.put("binary", "\0");
        Page page = open();
        Locator value = page.getByLabel("New value");
        Locator escapes = page.getByLabel("Escapes");

        openKey(page, "text");
        escapes.check();
        assertThat(value).hasValue("C:\\x5cx64");
        escapes.uncheck();
        assertThat(value).hasValue("C:\\x64");
        for (String key : List.of("text", "crlf")) {
            openKey(page, key);
            value.fill("a\\x00b\n");
            escapes.check();
            submit(page, "Save");
        }
        openKey(page, "binary");
        escapes.click();
        assertThat(escapes).isChecked();
        value.fill("D:\\x86");
        escapes.uncheck();
        submit(page, "Save");

        assertThat(keys.get("text")).contains("a\0b\n");
        assertThat(keys.get("crlf")).contains("\357\273\277a\0b\r\n");
        assertThat(keys.get("binary")).contains("D:\\x86");
    }

    @Test
    void aLostSaveIsNoConflictButALaterChangeIs() {
        keys.put("k", "1");
        Page page = open();
        openKey(page, "k");
        for (String next : List.of("1", "3")) {
            loseChange(page, "Save", "2");
            page.getByLabel("New value").fill(next);
            long revision = keys.put("other", "") + 1;
            button(page, "Save").click();
            assertThat(page.locator(".news")).hasText("Saved at revision " + revision + ".");
            assertThat(keys.get("k")).contains(next);
        }

        loseChange(page, "Save", "4");
        keys.put("k", "theirs");
        page.getByLabel("New value").fill("3");
        button(page, "Save").click();
        assertThat(page.getByText("Another client changed the key")).isVisible();
        assertThat(keys.get("k")).contains("theirs");
        pages.agree(button(page, "Replace it with mine"));
        assertThat(page.locator(".conflict > *")).hasCount(0);

        loseChange(page, "Save", "5");
        pages.agree(button(page, "Delete the key"));
        assertThat(page.locator(".news")).hasText("The key was deleted.");
        assertThat(keys.get("k")).isEmpty();
    }

    @Test
    void aLostCreateOrDeleteIsNotBlamedOnAnotherClient() {
        Page page = open();
        button(page, "New key").click();
        page.getByRole(AriaRole.TEXTBOX, named("Key")).fill("k");
        loseChange(page, "Create", "1");
        page.getByLabel("New value").fill("2");
        button(page, "Create").click();
        assertThat(page.getByText("Your earlier attempt has probably created")).isVisible();
        assertThat(keys.get("k")).contains("1");
        pages.agree(button(page, "Replace it with mine"));
        assertThat(page.getByText("Saved at revision")).isVisible();

        page.getByLabel("New value").fill("3");
        pages.loseResponse(page, "kv/txn");
        pages.agree(button(page, "Delete the key"));
        button(page, "Save").click();
        assertThat(page.getByText("Your earlier attempt has probably deleted")).isVisible();
        assertThat(keys.get("k")).isEmpty();
    }

    @Test
    void theBackgroundCheckIsSilentAndLeavesNoOldNews() {
        long revision = keys.put("k", "v");
        Page page = open();
        assertThat(page.locator(".as-of")).containsText(revision + " or later.");
        openKey(page, "k");
        List<Route> held = new ArrayList<>();
        page.route("**/v3/kv/range", held::add);
        keys.put("other", "");
        page.waitForCondition(() -> held.stream().map(one -> one.request().postData())
                .anyMatch(body -> body != null && body.contains("\"limit\":1,")));
        assertThat(page.locator(".opened").textContent()).doesNotContain("Reading");
        held.forEach(Route::resume);
        page.unrouteAll();

        keys.deleteAll();
        assertThat(page.getByText("This key was deleted")).isVisible();
        keys.put("k", "again");
        assertThat(page.getByText("This key has changed")).isVisible();
        assertThat(page.getByText("This key was deleted")).hasCount(0);
    }

    @Test
    void treeAndSearchReadFewKeysAndSaySo() {
        keys.putAll(IntStream.range(10_000, 40_000).mapToObj(i -> "flat/" + i), "12345");
        keys.putAll(IntStream.range(0, 6).mapToObj(i -> "large/" + i), "x".repeat(400_000));
        keys.putAll(List.of("small", "small/", "small/a", "small0").stream(), "needle");
        Page page = open();
        assertThat(page.locator(".heads")).containsText("30,010 keys");
        assertThat(row(page, "small/")).hasText("small/225 B");
        assertThat(row(page, "flat/")).containsText("30,000about 439 KiBbased on 100 keys");
        assertThat(row(page, "large/")).containsText("based on 1 key"); // Six exceed one answer.
        assertThat(page.locator(".node button .key"))
                .hasText(new String[]{"flat/", "large/", "small", "small/", "small0"});
        List<JsonObject> ranges = new ArrayList<>();
        page.onRequest(request -> {
            if (request.url().endsWith("kv/range")) {
                ranges.add(JsonParser.parseString(request.postData()).getAsJsonObject());
            }
        });

        row(page, "flat/").getByText("Measure").click();
        assertThat(row(page, "flat/")).hasText("flat/30,000439 KiB");
        button(page, "flat/").click();
        assertThat(page.locator(".inside li")).hasCount(50);
        button(page, "More").click();
        assertThat(page.locator(".inside li button").last()).hasText("10099");

        page.getByLabel("Search text").fill("9999");
        button(page, "Show").click();
        assertThat(button(page, "Search the rest")).isVisible();
        assertThat(page.getByText("Found 2 results in the first 21,300 of 30,010 keys."))
                .isVisible();
        button(page, "Search the rest").click();
        assertThat(page.getByText("Found 3 results in all 30,010 keys.")).isVisible();

        page.getByLabel("Search text").fill("flat/100");
        button(page, "Show").click();
        assertThat(page.getByText("Found 50 results in the first 50 of")).isVisible();
        button(page, "Search the rest").click();
        assertThat(page.locator(".hits li").nth(50)).hasText("flat/10050");

        page.getByLabel("Key prefix").fill("s");
        page.getByLabel("Search text").fill("needle");
        page.getByLabel("Search values too").check();
        button(page, "Show").click();
        assertThat(page.getByText("Found 4 results in all 4 keys.")).isVisible();
        assertThat(ranges).isNotEmpty().allMatch(
                range -> range.has("count_only") || range.get("limit").getAsInt() <= 5_000);
    }

    @Test
    void historyEndsWhereItWasCompacted() throws Exception {
        long first = keys.put("k", "a\n");
        long second = keys.put("k", "a\r\n");
        keys.put("k", "b");
        post(member, "kv/compaction", "{'revision': " + second + "}");
        pages.excuse("Failed to load resource: .* status of 400.*");
        Page page = open();
        openKey(page, "k");

        button(page, "History").click();
        assertThat(page.getByText("Older versions were compacted.")).isVisible();
        button(page, "Changes").click();
        assertThat(page.locator(".diff > *")).hasText(new String[]{"- a\\x0d", "+ b"});
        page.getByLabel("From revision").fill(String.valueOf(first));
        button(page, "Compare").click();
        assertThat(page.getByText("This revision was compacted.")).isVisible();
        assertThat(page.locator(".diff")).hasCount(0);
        page.getByLabel("From revision").fill("9".repeat(20));
        button(page, "Compare").click();
        assertThat(page.getByText("The store has not reached this revision yet.")).isVisible();
    }

    @Test
    void keysAndValuesStayText() {
        String key = "<img src=x onerror=alert(1)>";
        keys.put(key, SCRIPT);
        Page page = open();
        button(page, "Watch").click();
        assertThat(page.getByText("No changes yet.")).isVisible();
        openKey(page, key);
        assertThat(page.locator("pre")).hasText(SCRIPT);
        button(page, "History").click();
        button(page, "Value").click();
        assertThat(page.locator(".history pre")).hasText(SCRIPT);
        keys.put(SCRIPT, "2" + SCRIPT);
        assertThat(page.locator(".events li")).containsText(SCRIPT + " = 2" + SCRIPT);
        assertThat(page.locator("main script, main img")).hasCount(0);
    }

    @Test
    void leasesUsersAndRolesGoOnlyAfterAQuestion() throws Exception {
        post(member, "lease/grant", "{'ID': 255, 'TTL': 3600}");
        keys.put(SCRIPT, "", 255);
        post(member, "auth/role/add", "{'name': '" + SCRIPT + "'}");
        post(member, "auth/role/grant",
                "{'name': '" + SCRIPT + "', 'perm': {'permType': 'READWRITE',"
                        + " 'key': '" + base64("a/") + "', 'range_end': '" + base64("a0") + "'}}");
        post(member, "auth/user/add", "{'name': 'u', 'options': {'no_password': true}}");
        Page page = pages.open(member, "data", 390, ColorScheme.LIGHT);

        button(page, "Leases").click();
        button(page, "Show keys").click();
        assertThat(page.getByRole(AriaRole.LISTITEM)).hasText(SCRIPT);
        assertThat(pages.decline(button(page, "Revoke"))).contains("lease ff", "1 key");
        assertThat(keys.get(SCRIPT)).isPresent();
        pages.agree(button(page, "Revoke"));
        assertThat(page.getByText("There are no leases.")).isVisible();

        button(page, "Users and roles").click();
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText(new String[]{"u", SCRIPT});
        hasNoWordsOfJavaScript(page);
        Pages.fits(page);
        Locator grant = page.getByRole(AriaRole.FORM, named("Grant permission"));
        grant.getByLabel("Role").fill(SCRIPT);
        assertThat(pages.decline(button(page, "Grant permission"))).endsWith("read all keys?");
        grant.getByLabel("Key prefix").fill("a/");
        assertThat(pages.decline(button(page, "Grant permission"))).contains("Replace");
        assertThat(pages.decline(button(page, "Delete").first())).isEqualTo("Delete the user u?");
        assertThat(pages.decline(button(page, "Delete").last())).startsWith("Delete the role");
        pages.agree(button(page, "Delete").first());
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasText(new String[]{SCRIPT});
        assertThat(page.getByRole(AriaRole.LISTITEM))
                .hasText("read and write keys with the prefix a/");
        pages.agree(button(page, "Delete"));
        assertThat(page.getByRole(AriaRole.ROWHEADER)).hasCount(0);
    }

    /** The checks are in a script, because they call the page's functions thousands of times. */
    @Test
    void bytesFormatsAndDifferencesAreExact() {
        int seed = Integer.getInteger("jangada.seed", 1);
        System.out.println("seed " + seed);
        assertThat(Pages.run(open(), "data-checks.js", seed)).isEqualTo(List.of());
    }

    private Page open() {
        return pages.open(member, "data", 1280, ColorScheme.LIGHT);
    }

    /** Stores {@code value} with the button {@code action}, but the page gets no response. */
    private void loseChange(Page page, String action, String value) {
        page.getByLabel("New value").fill(value);
        pages.loseResponse(page, "kv/txn");
        button(page, action).click();
        assertThat(page.getByText("may or may not have happened")).isVisible();
    }

    private static void submit(Page page, String action) {
        button(page, action).click();
        assertThat(page.getByText("Saved at revision")).isVisible();
    }

    private static void openKey(Page page, String name) {
        button(page, name).click();
        assertThat(page.locator("h2").last()).hasText(name);
    }

    private static Locator row(Page page, String name) {
        return page.locator(".node").filter(new Locator.FilterOptions().setHas(button(page, name)));
    }
}
