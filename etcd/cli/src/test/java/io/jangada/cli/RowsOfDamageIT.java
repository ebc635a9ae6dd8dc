// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.EtcdServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The rows of docs/server/troubleshooting.md in which the files of a member are damaged, lost or copied. */
@Tag("program")
class RowsOfDamageIT {
    private static final String VOTES_AGAIN = "member has caught up and votes again";

    @Row("the log is damaged, and this member is alone")
    void damagedLogAlone(Scene scene) throws Exception {
        Cluster cluster = scene.processes(1).start();
        MemberProcess member = cluster.members().getFirst();
        Map<String, String> acknowledged = write(cluster, 2, 500);
        member.kill();
        LogSegment segment = LogSegment.last(member);
        segment.flipABit();
        byte[] damaged = Files.readAllBytes(segment.file());

        member.start();

        assertThat(member.awaitExit()).as(member.lastLogged()).isOne();
        assertThat(member.logged().strip().lines().toList().getLast())
                .contains(segment.file().toString(), "restore a backup")
                .containsPattern("at byte \\d+");
        scene.assertRefused(scene.hostOf(member));
        assertThat(segment.file()).hasBinaryContent(damaged);

        segment.flipABit();
        assertThat(cluster.start().assertEqualData()).containsAllEntriesOf(acknowledged);
    }

    @Row("the log is damaged, and this member is alone")
    void damagedLogOfTheOnlyVoter(Scene scene) throws Exception {
        Host host = scene.cluster(1).getFirst();
        host.announce(scene.host("m2"), "--learner");

        scene.assertRefused(host.damage("member/wal", ".wal", Host.VALUE));
    }

    /** While clients write, one follower loses a part of its log. After its repair, the other follower loses its whole directory. */
    @Row("the log was damaged and is set aside")
    void damagedLogAndDeletedDirectory(Scene scene) throws Exception {
        Cluster cluster = scene
                .processes(3, "--snapshot-count=500", "--snapshot-catchup-entries=100").start();
        Writers writers = scene.own(new Writers(cluster.members(), 4));
        writers.awaitMore(2_000);

        List<MemberProcess> followers = followers(cluster);
        MemberProcess damaged = followers.getFirst();
        damaged.kill();
        LogSegment.last(damaged).flipABit();
        assertThat(scene.doctorServer(scene.hostOf(damaged)).output())
                .containsPattern("warning +data +the log is corrupt");
        startAndAwaitRepair(cluster, damaged);
        writers.awaitMore(500);

        MemberProcess wiped = followers.getLast();
        wiped.kill();
        Folders.delete(wiped.dataDir());
        startAndAwaitRepair(cluster, wiped);
        writers.awaitMore(500);

        writers.stop();
        assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        scene.assertDiagnosed(wiped.clientEndpoint());
        damaged.kill();
        assertThat(scene.doctorServer(scene.hostOf(damaged)).output()).containsPattern("ok +data");
    }

    /** Without a majority, nobody repairs the member. So the doctor finds it before its repair. */
    @Row("member has lost data and does not vote until it has caught up as a learner")
    void emptyDirectoryWithoutAMajority(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        hosts.get(1).close();

        hosts.getLast().wipe().start();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("the state is damaged, and this member began alone")
    void damagedStateAlone(Scene scene) throws Exception {
        scene.assertRefused(scene.host("m1").serve().damage("member/db", "CURRENT", "MANIFEST"));
    }

    @Row("the log and the state do not match")
    void missingLog(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        Host lost = without("member/wal", hosts.getLast());
        assertThat(scene.doctorServer(lost).output())
                .containsPattern("warning +data +the log and the state do not match");
        Files.createFile(Files.createDirectory(lost.path("member/wal")).resolve("lost-data"));
        assertThat(scene.doctorServer(lost).output()).as("after an interrupted start")
                .containsPattern("warning +data +this member has lost data");

        Host alone = scene.host("alone").serve();
        scene.assertRefused(without("member/wal", alone));

        scene.assertRefused(without("member/db", alone));
    }

    @Row("the log and the state do not match")
    void adviceRescuesTheDatabaseOfAMemberWithoutItsLog(Scene scene) throws Exception {
        Host host = scene.cluster(1).getFirst();
        host.put("key", "kept");
        scene.assertRefused(without("member/wal", host));
        assertThat(host.refusal()).contains("snapshot save --data-dir").doesNotContain("*.marker");

        Files.createDirectories(host.path("member/wal"));
        Path snapshot = scene.folder().resolve("snapshot");
        Program.Result saved = Scene.run("snapshot", "save", "--data-dir=" + host.path(""),
                snapshot.toString());

        assertThat(saved.exitCode()).as(saved.output()).isZero();
        assertThat(host.restore(snapshot).serve().run("get", "key")).contains("kept");
    }

    /** Once the operator has given up the log, the member waits for its learner. Its state can still found a new cluster. */
    @Row("the log and the state do not match")
    void missingLogOfTheOnlyVoter(Scene scene) throws Exception {
        Host host = scene.cluster(1).getFirst();
        host.put("key", "kept");
        host.announce(scene.host("m2"), "--learner");
        scene.assertRefused(without("member/wal", host));
        assertThat(host.refusal()).contains("delete the files *.marker");
        delete(host, name -> name.endsWith(".marker"), "member/db", "member/snap");
        String before = scene.doctorServer(host).output();
        assertThat(before).containsPattern("warning +data +the log and the state do not match");
        scene.shows(before);
        scene.assertSays(before);

        assertThat(host.start().stopped()).isNotDone();
        host.close();

        assertThat(scene.doctorServer(host).output())
                .containsPattern("warning +data +this member has lost data");
        assertThat(host.set("--force-new-cluster=true").serve().run("get", "key")).contains("kept");
        host.close();
        assertThat(scene.doctorServer(host).output()).containsPattern("ok +data");
    }

    /** The founder's flags name it alone, and its old snapshot lists it as the only voter. */
    @Row("do not belong together")
    void missingLogAndStateOfAFounder(Scene scene) throws Exception {
        Host founder = scene.cluster(1).getFirst();
        Host second = scene.host("m2");
        founder.add(second);
        second.close();

        EtcdServer waiting = without("member/wal", without("member/db", founder)).start();

        scene.assertDiagnosed(founder);
        assertThat(waiting.ready()).isNotDone();
    }

    /** Their states are still empty. So they would pass for new members, and elect a leader without the writes. */
    @Row("member has lost data and does not vote until it has caught up as a learner")
    void missingLogsOfAMajority(Scene scene) throws Exception {
        Cluster cluster = scene.processes(3).start();
        Map<String, String> acknowledged = write(cluster, 1, 10);
        for (MemberProcess member : cluster.members()) {
            killWithAddressFile(member);
        }
        List<MemberProcess> majority = cluster.members().subList(0, 2);
        for (MemberProcess member : majority) {
            Files.move(wal(member), member.dataDir().resolve("away"));
            member.start();
        }

        scene.assertDiagnosed(majority.getFirst().clientEndpoint());

        for (MemberProcess member : majority) {
            Scene.await("the loss", () -> member.logged().contains("member has lost data"));
            member.kill();
            assertThat(member.logged()).contains("the WAL is missing", wal(member).toString());
            assertHasNothingToRescue(scene, member);
            Folders.delete(wal(member));
            Files.move(member.dataDir().resolve("away"), wal(member));
        }
        assertThat(cluster.start().assertEqualData()).containsAllEntriesOf(acknowledged);
    }

    @Row("the log and the state do not match")
    void missingDataDirectoryBesideItsLog(Scene scene) throws Exception {
        Host host = scene.host("m1").set("--wal-dir=" + scene.folder().resolve("log")).serve();

        scene.assertRefused(host.wipe());

        assertThat(scene.doctorServer(host.set("--initial-cluster-state=existing")).output())
                .containsPattern("warning +data .* has a log, but .* has no member");
    }

    /** A kill leaves the writes in the log alone. */
    @Row("the log and the state do not match")
    void missingLogBeforeTheFirstFlush(Scene scene) throws Exception {
        Cluster cluster = scene.processes(1).start();
        MemberProcess member = cluster.members().getFirst();
        Map<String, String> acknowledged = write(cluster, 1, 10);
        Host host = scene.hostOf(member);
        killWithAddressFile(member);
        Path away = Files.move(host.path("member/wal"), scene.folder().resolve("away"));

        assertThat(host.refusal()).contains("has run before");
        scene.assertRefused(host);

        Path log = Files.createDirectory(host.path("member/wal"));
        for (String name : List.of("old.wal.tgz", "0000000000000001.wal.damaged",
                "0000000000000000-0000000000000000.wal")) {
            Files.createFile(log.resolve(name));
        }
        Files.writeString(host.path("member/peers/host.peers"), "corrupt");
        scene.assertRefused(host);

        Folders.delete(log);
        Files.move(away, host.path("member/wal"));
        assertThat(cluster.start().assertEqualData()).containsAllEntriesOf(acknowledged);
    }

    /** The member has started anew on an empty directory, and then gets its old log back. */
    @Row("the log and the state do not match")
    void logOfAnotherHistory(Scene scene) throws Exception {
        Host host = scene.host("m1").serve();
        for (int i = 0; i < 10; i++) {
            host.put("old" + i, "value");
        }
        host.close();
        Path old = Files.move(host.path("member/wal"), scene.folder().resolve("old"));
        host.wipe().serve().close();
        host.serve().put("new", "kept");
        host.close();
        Path own = Files.move(host.path("member/wal"), scene.folder().resolve("own"));
        Files.move(old, host.path("member/wal"));

        scene.assertRefused(host);
        assertThat(Scene.run("snapshot", "save", "--data-dir=" + host.path(""),
                scene.folder().resolve("snapshot").toString()).output())
                .contains("do not belong together");
        assertThat(host.set("--force-new-cluster=true").refusal())
                .contains("do not belong together");

        Files.move(own, without("member/wal", host).path("member/wal"));
        assertThat(host.set("--force-new-cluster=false").serve().run("get", "", "--prefix"))
                .contains("kept").doesNotContain("old");
    }

    /** The log of a restored member starts after its state. */
    @Row("the log starts after entry")
    void missingState(Scene scene) throws Exception {
        Host host = scene.cluster(1).getFirst();
        host.restore(host.save());
        assertThat(scene.doctorServer(host).output()).containsPattern("ok +data");
        Path snapshot = host.serve().save();

        scene.assertRefused(withoutState(host));
        scene.assertRefused(withoutState(host.restore(snapshot)));
    }

    /** The second voter cannot elect a leader without this member. */
    @Row("the log starts after entry")
    void missingStateOfAFounderOfTwo(Scene scene) throws Exception {
        Host founder = scene.cluster(1).getFirst();
        founder.restore(founder.save()).serve().add(scene.host("m2"));
        founder.close();

        scene.assertRefused(withoutState(founder));
    }

    /** The outdated state lists one member, but the log knows of a second one. */
    @Row("the log starts after entry")
    void outdatedStateOfAFounder(Scene scene) throws Exception {
        Host founder = scene.cluster(1, "--snapshot-count=10", "--snapshot-catchup-entries=2")
                .getFirst();
        founder.close();
        Path outdated = Files.createDirectory(scene.folder().resolve("outdated"));
        try (Stream<Path> files = Files.list(founder.path("member/db"))) {
            for (Path file : files.toList()) {
                Files.copy(file, outdated.resolve(file.getFileName()));
            }
        }
        Host second = scene.host("m2");
        founder.serve().add(second);
        for (int i = 0; i < 40; i++) {
            founder.put("key", "value " + i);
        }
        second.close();
        Files.move(outdated, without("member/db", founder).path("member/db"));

        String report = scene.doctorServer(founder).output();

        assertThat(report).containsPattern("warning +data +the log and the state do not match");
        scene.shows(report);
        scene.assertSays(report);
        assertThat(founder.start().stopped()).isNotDone();

        founder.close();
        assertThat(scene.doctorServer(founder).output())
                .as("after a start that took the member for the only voter")
                .containsPattern("warning +data");
    }

    /** The markers stay, so the volumes are the right ones. */
    private static Host withoutState(Host host) throws IOException {
        host.close();
        delete(host, name -> !name.endsWith(".marker"), "member/db", "member/snap");
        return host;
    }

    private static void delete(Host host, Predicate<String> names, String... directories)
            throws IOException {
        for (String directory : directories) {
            try (Stream<Path> files = Files.list(host.path(directory))) {
                for (Path file : files.toList()) {
                    if (names.test(String.valueOf(file.getFileName()))) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    private static void assertHasNothingToRescue(Scene scene, MemberProcess member)
            throws IOException {
        assertThat(Scene.run("snapshot", "save", "--data-dir=" + member.dataDir(),
                scene.folder().resolve("snapshot").toString()).output())
                .contains("nothing to save");
        assertThat(scene.hostOf(member).set("--force-new-cluster=true").refusal())
                .contains("has no log");
    }

    private static void killWithAddressFile(MemberProcess member) throws InterruptedException {
        Scene.await("the address file",
                () -> Files.exists(member.dataDir().resolve("member/peers/host.peers")));
        member.kill();
    }

    /** Returns the acknowledged writes. */
    private static Map<String, String> write(Cluster cluster, int clientCount, int writeCount)
            throws Exception {
        try (var writers = new Writers(cluster.members(), clientCount)) {
            writers.awaitMore(writeCount);
            return writers.acknowledged();
        }
    }

    private static Path wal(MemberProcess member) {
        return member.dataDir().resolve("member/wal");
    }

    private static Host without(String directory, Host host) throws IOException {
        host.close();
        Folders.delete(host.path(directory));
        return host;
    }

    @Row("the state cannot be read")
    void damagedState(Scene scene) throws Exception {
        List<Host> hosts = scene.cluster(3);
        Host damaged = hosts.getLast().damage("member/db", "CURRENT", "MANIFEST");
        assertThat(scene.doctorServer(damaged).output())
                .containsPattern("warning +data +the state cannot be read");

        damaged.serve();

        scene.assertDiagnosed(hosts.getFirst());
    }

    @Row("is damaged, and so is its copy")
    void damagedIdentity(Scene scene) throws Exception {
        scene.assertRefused(scene.host("m1").serve().damage("member", "identity", "jangada")
                .damage("member", "identity.copy", "jangada"));
    }

    /** The original and its copy each have their own ports. The process that starts second stops, and says why. */
    @Row("another process runs as member …")
    void copiedDirectory(Scene scene) throws Exception {
        Cluster cluster = scene.processes(3).start();
        Writers writers = scene.own(new Writers(cluster.members(), 4));
        writers.awaitMore(500);
        MemberProcess original = followers(cluster).getFirst();

        MemberProcess late = killAndCopy(scene, original);
        original.start();
        cluster.awaitLeaderEverywhere();
        writers.awaitMore(500);
        assertStopsBeside(original, late);
        writers.awaitMore(500);

        MemberProcess early = killAndCopy(scene, original);
        early.start();
        Scene.await("both peers to hear the copy",
                () -> count("\"connected to a peer", early) >= 2);
        writers.awaitMore(500);
        assertStopsBeside(early, original);
        assertThat(early.leads()).isFalse();
        early.kill();
        writers.awaitMore(500);

        startAndAwaitRepair(cluster, original);
        writers.stop();
        assertThat(cluster.assertEqualData()).containsAllEntriesOf(writers.acknowledged());
        scene.assertDiagnosed(late.clientEndpoint());
    }

    private static MemberProcess killAndCopy(Scene scene, MemberProcess original) throws Exception {
        original.kill();
        Path folder = Files.createTempDirectory(scene.folder(), "copy");
        return scene.own(original.copy(Cluster.freeAddress("copy"), folder));
    }

    private static void assertStopsBeside(MemberProcess running, MemberProcess second)
            throws Exception {
        second.start();
        assertThat(second.awaitExit()).as(second.lastLogged()).isOne();
        assertThat(second.logged()).contains("another process runs as member",
                "Two copies of one data directory must not run");
        assertThat(running.isAlive()).as(running.lastLogged()).isTrue();
    }

    private static void startAndAwaitRepair(Cluster cluster, MemberProcess member)
            throws Exception {
        member.start();
        cluster.awaitLeaderEverywhere();
        Scene.await("the member to vote again", () -> count(VOTES_AGAIN, member) == 1);
    }

    private static List<MemberProcess> followers(Cluster cluster) {
        MemberProcess leader = cluster.awaitLeader();
        return cluster.members().stream().filter(member -> member != leader).toList();
    }

    private static long count(String text, MemberProcess member) {
        return member.logged().lines().filter(line -> line.contains(text)).count();
    }
}
