// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.server.config.CorruptionConfig;
import io.jangada.server.config.ServerOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member on a new data directory waits for all initial members, unless a flag names that directory. */
@Tag("thorough")
class MissingFounderTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final Pattern FLAG = Pattern.compile("--bootstrap-with-majority=(\\w+)");
    private static final List<Integer> MAJORITY = List.of(0, 1);

    @Test
    void flagThatIsLeftBehindDoesNothingForLateVolumes(@TempDir Path folder) throws Exception {
        try (var members = new ThreeMembers(folder)) {
            Set<String> ids = awaitedIds(members, ServerOptions.DEFAULT);
            ServerOptions flag = ServerOptions.DEFAULT.withBootstrapWithMajority(ids);
            for (int member : MAJORITY) {
                members.start(member, flag);
            }
            members.server(0).ready().get();
            members.put(0, KEY, KEY);
            members.start(2, CorruptionConfig.DEFAULT).ready().get();
            members.stopAll();

            for (int member : MAJORITY) {
                Files.move(members.directory(member), folder.resolve("volume" + member));
            }
            assertThat(awaitedIds(members, flag)).doesNotContainAnyElementsOf(ids);

            for (int member : MAJORITY) {
                Files.move(members.directory(member), folder.resolve("root" + member));
                Files.move(folder.resolve("volume" + member), members.directory(member));
            }
            members.startAll(CorruptionConfig.DEFAULT);
            assertThat(members.get(1, KEY)).isEqualTo(KEY);
        }
    }

    /** Starts the majority, sees it wait for the third member, and stops it. Returns the IDs in its advice. */
    private static Set<String> awaitedIds(ThreeMembers members, ServerOptions options)
            throws Exception {
        for (int member : MAJORITY) {
            members.start(member, options);
        }
        Set<String> ids = new HashSet<>();
        try (HttpClient http = HttpClient.newHttpClient()) {
            // Each probe waits for a leader, up to the request timeout.
            var probes = MAJORITY.stream()
                    .map(member -> http.sendAsync(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:"
                                    + members.server(member).clientAddresses().getFirst().getPort()
                                    + "/readyz")).version(HttpClient.Version.HTTP_1_1).build(),
                            HttpResponse.BodyHandlers.ofString()))
                    .toList();
            for (var probe : probes) {
                String body = probe.get().body();
                assertThat(body).contains("[-]linearizable_read failed",
                        "has a new data directory", "m2 (" + members.peerUrl(2) + ")");
                Matcher flag = FLAG.matcher(body);
                assertThat(flag.find()).as(body).isTrue();
                ids.add(flag.group(1));
            }
        }
        members.stopAll();
        return ids;
    }
}
