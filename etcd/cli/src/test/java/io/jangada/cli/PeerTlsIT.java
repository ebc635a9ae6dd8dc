// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.etcd.PutRequest;
import io.jangada.harness.LoggedProcess;
import io.jangada.harness.MemberUrls;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the schemes of three members, as "Turning on peer TLS" in docs/server/security.md says, and upgrades members with wrong ones. */
@Tag("thorough")
@Tag("program")
class PeerTlsIT {
    private static final String WRONG_URL = "a peer URL has another scheme";
    private static final String WRONG_TRANSPORT = "does not speak TLS|speaks TLS, this member";

    private final Path folder;
    private final List<String> tlsFlags;
    private final List<Member> members = new ArrayList<>();
    private String initialCluster = "";

    PeerTlsIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        TestAuthority authority = new TestAuthority(folder, "ca");
        PeerTls keys = authority.mutual("peer", "127.0.0.1");
        tlsFlags = List.of("--peer-cert-file=" + keys.certificateFile(),
                "--peer-key-file=" + keys.keyFile(), "--peer-trusted-ca-file=" + authority.file());
        for (String name : List.of("m1", "m2", "m3")) {
            members.add(new Member(MemberUrls.free(name)));
        }
    }

    @AfterEach
    void stop() {
        members.forEach(Member::close);
    }

    @Test
    void clusterTurnsTlsOnAndOffUnderWrites() throws Exception {
        found(Release.THIS_BUILD, "http");
        try (Writer writer = new Writer()) {
            for (String scheme : List.of("https", "http")) {
                for (Member member : members) {
                    writer.avoid(member);
                    update(member, scheme);
                    member.stop();
                    writer.awaitWrites();
                    member.start(Release.THIS_BUILD, scheme).awaitReady();
                    assertEachCanLead(writer);
                }
            }
        }
        assertThat(logs()).doesNotContain(WRONG_URL);
    }

    @ParameterizedTest
    @CsvSource({"https, http, 0", "https, http, 1", "https, http, 3", "http, https, 3"})
    void upgradeAndRollbackChangeNoLink(String spoken, String stored, int wrongCount)
            throws Exception {
        found(Release.named("0.6.0"), spoken); // The last release that ignores the stored schemes.
        members.stream().limit(wrongCount).forEach(member -> update(member, stored));
        members.forEach(Member::put);
        members.forEach(Member::stop);
        found(Release.THIS_BUILD, spoken);
        try (Writer writer = new Writer()) {
            for (Release release : List.of(Release.last(), Release.THIS_BUILD)) {
                for (Member member : members) {
                    writer.avoid(member);
                    member.stop();
                    member.start(release, spoken).awaitReady();
                    writer.awaitWrites();
                }
                assertEachCanLead(writer);
            }
        }
        assertThat(logs()).doesNotContainPattern(WRONG_TRANSPORT);
        assertThat(members)
                .allMatch(one -> one.process.logged().contains(WRONG_URL) == wrongCount > 0);
    }

    @Test
    void membersStillTurnTlsOnAllAtOnce() throws Exception {
        found(Release.THIS_BUILD, "http");
        members.forEach(Member::stop);

        found(Release.THIS_BUILD, "https");

        assertThat(logs()).contains(WRONG_URL).doesNotContainPattern(WRONG_TRANSPORT);
    }

    @Test
    void restartOfAllAfterOneUpdateKeepsTheQuorum() throws Exception {
        found(Release.THIS_BUILD, "http");
        Member updated = members.getFirst();
        update(updated, "https");
        for (Member member : members) {
            awaitUrl(member, updated.peerUrl("https"));
        }
        members.forEach(Member::stop);

        found(Release.THIS_BUILD, "https");

        updated.process.says("a peer wants TLS although its URL is not https");
        members.subList(1, 3).forEach(member -> update(member, "https"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatHasMissedAllUpdatesServes(boolean getsTheFileOfAnother) throws Exception {
        found(Release.THIS_BUILD, "http");
        List<String> ids = members.stream().map(this::id).toList();
        Member late = members.getLast();
        late.stop();
        for (Member early : members.subList(0, 2)) {
            update(ids.get(members.indexOf(early)), early.peerUrl("https"));
            awaitUrl(members.getFirst(), early.peerUrl("https"));
            awaitUrl(members.get(1), early.peerUrl("https"));
            early.stop();
            early.start(Release.THIS_BUILD, "https").awaitReady();
        }

        if (getsTheFileOfAnother) {
            for (Path file : members.getFirst().urlFiles()) {
                Files.copy(file, late.dataDir().resolve("member").resolve(file.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }

        late.start(Release.THIS_BUILD, "http").awaitReady();
        late.put();
    }

    @Test
    void lateMemberKeepsTlsWhileTheOperatorCorrectsTheUrls() throws Exception {
        found(Release.THIS_BUILD, "http");
        Member late = members.getLast();
        String lateId = id(late);
        members.forEach(Member::stop);
        initialCluster = initialCluster.replace("http:", "https:");
        for (Member early : members.subList(0, 2)) {
            early.start(Release.THIS_BUILD, "https");
        }
        members.subList(0, 2).forEach(early -> early.process.awaitReady());
        update(lateId, late.peerUrl("https"));

        late.start(Release.THIS_BUILD, "https").awaitReady();
        late.stop();
        late.start(Release.THIS_BUILD, "https").awaitReady();

        assertThat(logs()).doesNotContainPattern(WRONG_TRANSPORT);
    }

    @Test
    void memberWithAnEmptyDiskJoinsAHalfConvertedCluster() throws Exception {
        found(Release.THIS_BUILD, "http");
        Member secure = members.getFirst();
        update(secure, "https");
        secure.stop();
        secure.start(Release.THIS_BUILD, "https").awaitReady();
        Member emptied = members.getLast();
        emptied.stop();
        Folders.delete(emptied.dataDir());

        initialCluster = initialCluster.replace("m1=http:", "m1=https:");
        emptied.start(Release.THIS_BUILD, "http", "--initial-cluster-state=existing").awaitReady();

        try (Writer writer = new Writer()) {
            assertEachCanLead(writer);
        }
    }

    private void found(Release release, String scheme) throws IOException {
        initialCluster = members.stream().map(one -> one.urls.name() + "=" + one.peerUrl(scheme))
                .collect(Collectors.joining(","));
        for (Member member : members) {
            member.start(release, scheme);
        }
        members.forEach(member -> member.process.awaitReady());
    }

    private void update(Member member, String scheme) {
        update(id(member), member.peerUrl(scheme));
        awaitUrl(member, member.peerUrl(scheme));
    }

    private static void awaitUrl(Member member, String peerUrl) {
        Cluster.await(peerUrl + " in the list of " + member.urls.name(), 120,
                () -> Program.here("--endpoints", member.urls.endpoint(), "member", "list").output()
                        .contains(peerUrl));
    }

    private void update(String id, String peerUrl) {
        Program.Result updated = Program.here("--endpoints", endpoints(), "--command-timeout=60s",
                "member", "update", id, "--peer-urls", peerUrl);
        assertThat(updated.exitCode()).as(updated.output()).isZero();
    }

    /* A leader needs a link in both directions to each follower that is to serve. */
    private void assertEachCanLead(Writer writer) {
        for (Member leader : members) {
            String id = id(leader);
            Cluster.await(leader.urls.name() + " as the leader", 120, () -> Program
                    .here("--endpoints", endpoints(), "move-leader", id).exitCode() == 0);
            members.forEach(Member::put);
            writer.awaitWrites();
        }
    }

    private String id(Member member) {
        return Program.here("--endpoints", endpoints(), "--command-timeout=60s", "member", "list")
                .output().lines().filter(line -> line.contains(", " + member.urls.name() + ", "))
                .findAny().orElseThrow().split(",", 2)[0];
    }

    private String endpoints() {
        return members.stream().map(one -> one.urls.endpoint()).collect(Collectors.joining(","));
    }

    private String logs() {
        return members.stream().map(one -> one.process.logged()).collect(Collectors.joining());
    }

    private final class Member implements AutoCloseable {
        private final MemberUrls urls;
        private final LoggedProcess process;
        private final ManagedChannel channel;

        Member(MemberUrls urls) {
            this.urls = urls;
            process = new LoggedProcess(folder.resolve(urls.name() + ".log"));
            channel = Transport.PLAIN.channel().apply(urls.endpoint());
        }

        String peerUrl(String scheme) {
            return urls.peerUrl().replace("http:", scheme + ":");
        }

        Path dataDir() {
            return folder.resolve(urls.name());
        }

        List<Path> urlFiles() throws IOException {
            try (Stream<Path> files = Files.list(dataDir().resolve("member"))) {
                return files.filter(file -> file.toString().contains("peer-urls")).toList();
            }
        }

        LoggedProcess start(Release release, String scheme, String... more) throws IOException {
            List<String> flags = new MemberUrls(urls.name(), urls.clientUrl(), peerUrl(scheme))
                    .flags(dataDir(), List.of());
            flags.add("--initial-cluster=" + initialCluster);
            flags.addAll(tlsFlags);
            flags.add(Cluster.STEADY);
            flags.addAll(List.of(more));
            return process.start(List.of(release.launcher().toString(), "server"), flags);
        }

        void stop() {
            assertThat(process.stop()).as(process::lastLogged).isZero();
        }

        void put() {
            var _ = KVGrpc.newBlockingStub(channel).withWaitForReady()
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
        }

        @Override
        public void close() {
            channel.shutdownNow();
            process.close();
        }
    }

    /** Writes without a pause or a retry, through a member that keeps running. Its first failure fails the test. */
    private final class Writer implements AutoCloseable {
        private final Lock turn = new ReentrantLock(true);
        private final CompletableFuture<Void> ended;
        private Member through = members.getFirst();
        private volatile long count;
        private volatile boolean isOver;

        Writer() {
            ended = CompletableFuture.runAsync(this::write, Thread::startVirtualThread);
        }

        private void write() {
            for (long done = 1; !isOver; done++) {
                turn.lock();
                try {
                    through.put();
                } finally {
                    turn.unlock();
                }
                count = done;
            }
        }

        void avoid(Member stopping) {
            turn.lock();
            try {
                through = members.get((members.indexOf(stopping) + 1) % members.size());
            } finally {
                turn.unlock();
            }
        }

        void awaitWrites() {
            long wanted = count + 10;
            Cluster.await("ten more writes", 120, () -> count >= wanted || ended.isDone());
            requireNoFailure();
        }

        @Override
        public void close() {
            isOver = true;
            Cluster.await("the last write", 120, ended::isDone);
            requireNoFailure();
        }

        private void requireNoFailure() {
            if (ended.isCompletedExceptionally()) {
                throw new AssertionError(
                        "a write through " + through.urls.name() + " failed:\n" + logs(),
                        ended.exceptionNow());
            }
        }
    }
}
