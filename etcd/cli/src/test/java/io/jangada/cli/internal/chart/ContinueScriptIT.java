// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.cli.Program;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.server.EtcdServer;
import io.jangada.server.config.FlagArguments;
import io.jangada.server.config.FlagValues;
import io.jangada.server.config.ServerFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the chart's script for {@code restore.fromMember} with the built program. */
@Tag("thorough")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux")
class ContinueScriptIT {
    private static final Path SCRIPT = Path.of("../../packages/helm/jangada/scripts/continue.bash");
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final MemberUrls urls = MemberUrls.free("db-2");
    private final Path folder;
    private final Path data;

    ContinueScriptIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        data = folder.resolve("data");
    }

    @Test
    void aKilledMembersWriteSurvivesAnInterruptedRun() throws Exception {
        try (var member = new LoggedProcess(folder.resolve("log"))) {
            member.start(List.of(Program.path(), "server"), urls.flags(data, List.of()))
                    .awaitReady();
            call(kv -> kv.put(PutRequest.newBuilder().setKey(KEY).build()));
        }
        Map<Path, ByteString> before = contents(data);
        Files.createDirectories(data.resolve("next/member/unfinished"));

        assertThat(run("mv() { [ \"$1\" = member ] || exit 99; command mv \"$@\"; }").exitCode())
                .isEqualTo(99);
        assertThat(data.resolve("member")).doesNotExist();
        assertThat(run("")).returns(0, Program.Result::exitCode);

        try (var files = Files.list(data)) {
            List<Path> old = files.filter(file -> !file.endsWith("member")).toList();
            assertThat(old).singleElement().asString().contains("old-");
            assertThat(contents(old.getFirst())).isEqualTo(before);
        }
        try (EtcdServer member = start(urls.flags(data, List.of(urls, MemberUrls.free("db-0"))),
                "existing")) {
            member.ready().join();
            call(kv -> {
                RangeResponse found = kv.range(RangeRequest.newBuilder().setKey(KEY).build());
                assertThat(found.getCount()).isOne();
                assertThat(found.getHeader().getRevision()).isGreaterThan(1_000_000_000);
            });
        }
    }

    @Test
    void aMissingOrEmptyDirectoryIsRefused() throws IOException {
        assertRefused(data + " holds no member");
        assertThat(data).doesNotExist();
        Files.createDirectory(data);
        assertRefused(data + " holds no member");
        assertThat(data).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({"existing, could not be saved", "new, has never held a key"})
    void aMemberThatNeverGotTheLogIsRefused(String state, String reason) throws Exception {
        List<MemberUrls> all = List.of(MemberUrls.free("db-0"), MemberUrls.free("db-1"), urls,
                MemberUrls.free("db-3"));
        EtcdServer withoutQuorum = start(all.getFirst().flags(folder.resolve("other"), all), "new");
        try (withoutQuorum) {
            start(urls.flags(data, all), state).closeNow();
        }
        Map<Path, ByteString> before = contents(data);
        assertRefused(reason);
        assertThat(contents(data)).isEqualTo(before);
    }

    private void assertRefused(String reason) throws IOException {
        Program.Result result = run("");
        assertThat(result.output()).contains(reason);
        assertThat(result.exitCode()).isOne();
    }

    private Program.Result run(String prelude) throws IOException {
        return Program.run(
                Map.of("PATH", Path.of(Program.path()).getParent() + ":" + System.getenv("PATH"),
                        "TMPDIR", folder.toString(), "JANGADA_JAVA_OPTS",
                        LoggedProcess.JAVA_OPTIONS),
                List.of("bash", "-c", prelude + "\n" + Files.readString(SCRIPT), "continue",
                        data.toString(), "--name=db-2",
                        "--initial-advertise-peer-urls=" + urls.peerUrl(),
                        "--initial-cluster=db-2=" + urls.peerUrl()));
    }

    private static EtcdServer start(List<String> flags, String state) throws Exception {
        return EtcdServer.start(ServerFlags.config(FlagValues.of(FlagArguments.parse(flags),
                Map.of("ETCD_INITIAL_CLUSTER_STATE", state))));
    }

    private void call(Consumer<KVGrpc.KVBlockingStub> request) {
        ManagedChannel channel = Grpc
                .newChannelBuilder(urls.endpoint(), InsecureChannelCredentials.create()).build();
        try {
            request.accept(KVGrpc.newBlockingStub(channel));
        } finally {
            channel.shutdownNow();
        }
    }

    private static Map<Path, ByteString> contents(Path directory) throws IOException {
        Map<Path, ByteString> contents = new TreeMap<>();
        try (var files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(directory.relativize(file),
                        ByteString.copyFrom(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
