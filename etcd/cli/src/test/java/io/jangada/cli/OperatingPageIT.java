// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.PutRequest;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.cli.Recipes.Recipe;
import io.jangada.cli.demo.DemoMember;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the pages on operating with real processes. It reads each command from the page, and gives it to the shell of a {@link Machine}. A test
 * fails if it leaves out a command of its sections, and {@link RecipesTest} fails if a section has no test.
 */
@Tag("thorough")
@Tag("program")
class OperatingPageIT {
    private static final String INSTALLING = "Installing";
    private static final String STARTING = "Starting a cluster";
    private static final String CHECKING = "Checking a member or a cluster";
    private static final String LAGGING = "Which follower lags";
    private static final String LOAD = "Which client causes the load";
    private static final String SPACE = "What fills the quota";
    private static final String HEALTH_CHECKS = "Health checks";
    private static final String FINDING = "Finding the members by a registry or by DNS";
    private static final String DISKS = "When disks die";
    private static final String CHANGING = "Changing the members";
    private static final String MAJORITY = "After the loss of a majority";
    private static final String FORCING = "Forcing a new cluster";
    private static final String UPGRADING = "Upgrading a cluster";
    private static final String BACKUPS = "Single snapshots";
    private static final String CHAINS = "Which chain a restore uses";
    private static final String RESTORING = "Restoring";
    private static final String FROM_ETCD = "Importing the data directories";
    private static final String BY_SNAPSHOT = "By a snapshot";
    private static final String LOGS = "Logs";
    private static final String SLOW = "Why was this write slow?";

    private static final String READY = "ready to serve client requests";
    private static final String VOTES_AGAIN = "member has caught up and votes again";
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final Pattern LOG_END = Pattern.compile("term (\\d+), index (\\d+)");

    /** The sections whose commands a test runs, all of them. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Runs {
        String[] value();
    }

    /** The file of a survivor, and what the command has said about it. */
    private record Saved(Path file, long term, long index, long revision) {}

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    private final Recipes page = Recipes.ofOperatingPages();
    private final List<Machine> machines = new ArrayList<>();
    /** What the cluster has acknowledged. */
    private final Map<String, String> written = new TreeMap<>();

    OperatingPageIT() throws IOException {}

    @BeforeEach
    void makeMachines() throws IOException {
        assumeTrue(Program.isInstalled("curl"), "needs curl");
        List<DemoMember.Address> addresses = Cluster.freeAddresses(9);
        for (int number = 1; number <= addresses.size(); number++) {
            machines.add(new Machine(number, folder, addresses));
        }
    }

    @AfterEach
    void stopMachines() {
        machines.forEach(Machine::close);
    }

    @Test
    @Runs(CHAINS)
    void unwantedChainIsForgotten(TestInfo test) throws IOException {
        Path dest = Files.createDirectory(folder.resolve("backups"));
        for (int number = 1; number <= 2; number++) {
            machine(number).start("jangada server …");
            machine(number).awaitLogged(READY);
            machine(3).variable("ETCDCTL_ENDPOINTS", machine(number).endpoint())
                    .start("jangada backup run " + dest);
            machine(3).awaitLogged("saved a snapshot");
            machine(3).stop();
        }
        Machine operator = machine(3).with("DEST", dest).with("N", 2);
        String restore = "jangada backup restore DEST --to-file restored.db";
        assertThat(operator.attempt(restore).output()).contains("Choose a chain with --chain");

        assertThat(operator.run(command(CHAINS, "jangada backup forget")))
                .contains("deleted chain");

        assertThat(operator.run(restore)).containsPattern("of chain \\d+001");
        operator.run("jangada backup verify DEST");
        assertAllRan(test);
    }

    @Test
    @Runs(INSTALLING)
    void archiveIsInstalled(TestInfo test) throws IOException {
        Path archive = Path.of(System.getProperty("jangada.archive",
                "target/jangada-0.8.0-SNAPSHOT.tar.gz")).toAbsolutePath();
        String name = String.valueOf(archive.getFileName());
        Machine machine = machine(1).variable("PATH", "/usr/bin:/bin")
                .variable("JANGADA_PUTS", "1") // One round of the training's load is enough here.
                .with("VERSION", name.replaceAll("^jangada-|\\.tar\\.gz$", ""));
        Files.createSymbolicLink(machine.root().resolve(name), archive);

        machine.run(command(INSTALLING, "tar"));
        machine.run(command(INSTALLING, "/opt/jangada/bin/jangada train"));

        assertThat(machine.root().resolve("opt/jangada/lib"))
                .isDirectoryContaining("glob:**/server-*.{aot,jsa}");
        assertThat(machine.run(command(INSTALLING, "export") + "\njangada server --version"))
                .startsWith("etcd Version: ");
        assertAllRan(test);
    }

    /** One cluster goes through all that may happen to it. */
    @Test
    @Runs({STARTING, CHECKING, LAGGING, HEALTH_CHECKS, LOGS, SLOW, DISKS, CHANGING, BACKUPS,
        MAJORITY,
        RESTORING, FORCING, LOAD, SPACE})
    void clusterKeepsItsWritesThroughAllRecipes(TestInfo test) throws Exception {
        String start = command(STARTING, "jangada server --name m1");
        startsAndIsChecked(start);
        tracesRequests();
        getsANewDiskAndAnOlderCopy(start);
        replacesAMember();
        Path backup = isBackedUp();
        Map<String, String> inBackup = Map.copyOf(written);

        Path survivors = losesItsMajority(start);
        restores(survivors, "");
        assertEachHasAllWrites(1, 2, 3);

        long revision = range(machine(1)).getHeader().getRevision();
        for (Machine machine : machines(1, 2, 3)) {
            machine.stop();
            machine.with("N", 1_000);
        }
        restores(backup, page.quoted(RESTORING, "--bump-revision N --mark-compacted"));
        assertThat(contents(machine(1))).isEqualTo(inBackup);
        assertThat(range(machine(1)).getHeader().getRevision()).isGreaterThan(revision);

        written.keySet().retainAll(inBackup.keySet());
        isForcedOnOneSurvivor();
        assertAllRan(test);
    }

    private void startsAndIsChecked(String start) throws IOException {
        assertNoProblem(machine(1).with("FLAGS", start.substring("jangada server ".length()))
                .attempt(command(CHECKING, "jangada doctor server")));
        start(start, 1, 2, 3);
        write(machine(1), "started");
        assertNoProblem(machine(2).attempt(command(CHECKING, "jangada doctor")));
        assertThat(machine(1).run(command(LAGGING, "jangada endpoint status"))).contains(
                page.quoted(LAGGING, "RAFT APPLIED INDEX"), machine(2).id(), machine(3).id());
        assertThat(machine(1).run(command(LOAD, "jangada top")).lines())
                .filteredOn(line -> line.contains(page.quoted(LOAD, "REQUESTS/S"))).hasSize(3);
        assertThat(machine(1).run(command(SPACE, "jangada du")))
                .contains(page.quoted(SPACE, "HISTORY"));
        assertThat(machine(1).run(command(HEALTH_CHECKS, "curl"))).contains("\"certificates\"")
                .doesNotContain("problem");
        assertThat(machine(1).run(command(LOGS, "etcdctl member list"))).contains(machine(2).id());
        assertThat(machine(1).logged()).contains(machine(2).id());

        // The command has no flags, so the variables keep it away from the real default ports.
        Machine alone = machine(9);
        for (String kind : List.of("LISTEN_CLIENT", "ADVERTISE_CLIENT")) {
            alone.variable("ETCD_" + kind + "_URLS", alone.localized("http://10.0.0.9:2379"));
        }
        alone.variable("ETCD_LISTEN_PEER_URLS", alone.localized("http://10.0.0.9:2380"));
        start(command(STARTING, "jangada server"), 9);
        assertThat(alone.root().resolve(page.quoted(STARTING, "default.etcd"))).isDirectory();
        alone.close();
    }

    /* A test machine may deserve warnings, such as for a slow disk. */
    private static void assertNoProblem(Program.Result doctor) {
        assertThat(doctor.exitCode()).as(doctor.output()).isIn(0, 3);
    }

    private void tracesRequests() {
        Machine machine = machine(1).with("KEY", "traced").with("VALUE", "yes");
        Recipe shown = page.take(SLOW, "jangada trace put greeting");
        assertThat(machine.run(shown.command())).startsWith(shown.output().getFirst())
                .contains("received", "answered");
        assertThat(machine.run(command(SLOW, "jangada trace put KEY"))).contains("answered");
        assertThat(machine.run(command(SLOW, "jangada trace get"))).contains("index known");
        machine.run(command(SLOW, "jangada trace slow"));
        written.putAll(Map.of("greeting", "hello", "traced", "yes"));
    }

    /* The second half is the section "Copies of disks". */
    private void getsANewDiskAndAnOlderCopy(String start) throws Exception {
        Machine third = machine(3);
        third.kill();
        Path copy = Files.move(third.dataDir(), folder.resolve("copy"));
        write(machine(1), "while the disk was dead");
        start(start, 3);
        third.awaitLogged(page.quoted(DISKS, VOTES_AGAIN));
        assertEachHasAllWrites(3);

        third.stop();
        Folders.delete(third.dataDir());
        Files.move(copy, third.dataDir());
        start(start, 3);
        third.awaitLogged(VOTES_AGAIN);
        assertEachHasAllWrites(3);
    }

    private void replacesAMember() throws Exception {
        addsTheFourthMember();
        machine(1).with("ID", machine(3).id()).run(command(CHANGING, "etcdctl member remove"));
        assertThat(machine(3).awaitExit()).isZero();
        Folders.delete(machine(3).dataDir());
        write(machine(1), "with other members");

        machine(4).kill();
        Folders.delete(machine(4).dataDir());
        start(command(DISKS, "jangada server"), 4);
        machine(4).awaitLogged(VOTES_AGAIN);
        assertEachHasAllWrites(4);
    }

    private void addsTheFourthMember() throws IOException {
        machine(1).run(command(CHANGING, "etcdctl member add"));
        machine(4).start(command(CHANGING, "jangada server"));
        machine(4).run(command(UPGRADING, "until curl"));
    }

    private Path isBackedUp() {
        Path file = folder.resolve("backup");
        Machine machine = machine(1).with("FILE", file);
        machine.run(command(BACKUPS, "jangada snapshot save"));
        assertThat(machine.run(command(BACKUPS, "jangada snapshot verify"))).contains("is sound");
        assertThat(machine.run(command(BACKUPS, "jangada snapshot status")))
                .contains(", " + range(machine).getHeader().getRevision() + ", ");
        return file;
    }

    /**
     * Leaves two survivors, and returns the file that the page chooses. The old leader has the higher revision, from writes that it could
     * not commit, unless it stepped down before they came. The other survivor has the only copy of a later write, and dies right after that was acknowledged.
     */
    private Path losesItsMajority(String start) throws Exception {
        List<Machine> others = new ArrayList<>(machines(1, 2, 4));
        Machine stale = leader(others);
        others.remove(stale);
        for (Machine other : others) {
            other.kill();
        }
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> stale.kv().withDeadlineAfter(50, TimeUnit.MILLISECONDS)
                    .put(put("never acknowledged"))).isInstanceOf(StatusRuntimeException.class);
        }
        stale.kill();
        for (Machine other : others) {
            other.start(other == machine(4) ? command(DISKS, "jangada server") : start);
        }
        others.forEach(other -> other.awaitLogged(READY));
        Machine leader = leader(others);
        others.remove(leader);
        write(leader, "just before the end");
        leader.kill();
        others.getFirst().kill();
        Folders.delete(leader.dataDir());

        List<Saved> saved = List.of(save(stale), save(others.getFirst()));
        System.out.println("the old leader and the other survivor: " + saved);
        return saved.stream()
                .max(Comparator.comparingLong(Saved::term).thenComparingLong(Saved::index))
                .orElseThrow().file();
    }

    private Saved save(Machine survivor) {
        Path file = survivor.root().resolve("survivor.db");
        Recipe save = page.take(MAJORITY, "jangada snapshot save");
        String said = survivor.with("FILE", file).run(save.command());
        assertThat(said.replace(file.toString(), "FILE").replaceAll("\\d+", "0").lines())
                .containsSubsequence(
                        save.output().stream().map(line -> line.replaceAll("\\d+", "0")).toList());
        Matcher end = LOG_END.matcher(said);
        assertThat(end.find()).isTrue();
        String status = Program.here("snapshot", "status", file.toString()).output();
        return new Saved(file, Long.parseLong(end.group(1)), Long.parseLong(end.group(2)),
                Long.parseLong(status.split(", ", -1)[1]));
    }

    private void restores(Path file, String flags) throws IOException {
        for (Machine machine : machines(1, 2, 3)) {
            machine.with("FILE", file).with("OLD", "before-" + file.getFileName());
            if (Files.exists(machine.dataDir())) {
                Files.createDirectories(machine.dataDir().resolve("lost+found"));
                machine.run(command(RESTORING, "mkdir"));
            }
            machine.run(command(RESTORING, "jangada snapshot restore") + " " + flags);
        }
        start(command(RESTORING, "jangada server"), 1, 2, 3);
    }

    private void isForcedOnOneSurvivor() throws Exception {
        Machine survivor = machine(1);
        write(survivor, "before the force");
        for (Machine machine : machines(1, 2, 3)) {
            machine.kill();
        }
        String withoutFlag = command(RESTORING, "jangada server");

        start(command(FORCING, "jangada server"), 1);
        survivor.awaitLogged(page.quoted(FORCING, "forced a new cluster with this member alone"));
        assertThat(survivor.logged()).contains(page.quoted(FORCING, "kept-uncommitted-entries"));
        survivor.stop();
        start(withoutFlag, 1);
        Folders.delete(machine(4).dataDir());
        addsTheFourthMember();
        machine(2).start(withoutFlag);

        assertThat(machine(2).awaitExit())
                .as(() -> "an old member that returns:\n" + machine(2).logged()).isZero();
        write(survivor, "after the force");
        assertEachHasAllWrites(1, 4);
    }

    @Test
    @Runs(FINDING)
    void membersFindEachOtherInARegistry(TestInfo test) throws IOException {
        machines.forEach(machine -> machine.with("TOKEN", "orders"));
        start(command(RESTORING, "jangada server"), 9);
        machine(9).run(command(FINDING, "etcdctl put"));

        start(command(FINDING, "jangada server"), 1, 2, 3);

        write(machine(1), "found");
        assertEachHasAllWrites(2, 3);
        assertAllRan(test);
    }

    @Test
    @Tag("older-upgrades")
    @Runs(UPGRADING)
    @Timeout(value = 1, unit = TimeUnit.HOURS) // It may have to build the release.
    void clusterOfTheLastReleaseIsUpgraded(TestInfo test) throws Exception {
        Release older = Release.last();
        String start = command(STARTING, "jangada server --name m1");
        machines.forEach(machine -> machine.install(older.launcher()));
        start(start, 1, 2, 3);

        machine(1).with("FILE", folder.resolve("backup"))
                .run(command(UPGRADING, "jangada snapshot save"));
        assertThat(folder.resolve("backup")).isNotEmptyFile();
        restartWith(Release.THIS_BUILD, machine(1), start);
        restartWith(older, machine(1), start);
        for (Machine machine : machines(1, 2, 3)) {
            restartWith(Release.THIS_BUILD, machine, start);
        }

        assertEachHasAllWrites(1, 2, 3);
        assertAllRan(test);
    }

    private void restartWith(Release release, Machine machine, String start) throws Exception {
        machine.stop();
        machine.install(release.launcher()).start(start);
        assertThat(machine.run(command(UPGRADING, "until curl"))).startsWith("ok");
        write(machine, "step " + written.size());
    }

    /** etcd 3.7.1 wrote the directory, and was killed. */
    @Test
    @Runs(FROM_ETCD)
    void directoryOfEtcdIsImportedAndGivenBack(TestInfo test) throws Exception {
        Machine machine = machine(1).with("FLAGS", "--name m1 …");
        Map<Path, byte[]> ofEtcd = new TreeMap<>();
        try (ZipFile zip = new ZipFile("../server/src/test/resources/etcd/killed.zip")) {
            for (ZipEntry entry : zip.stream().toList()) {
                Path file = machine.dataDir().resolve(entry.getName());
                ofEtcd.put(file, zip.getInputStream(entry).readAllBytes());
                Files.createDirectories(file.resolveSibling(""));
                Files.write(file, ofEtcd.get(file));
            }
        }
        machine(2).with("FILE", machine.dataDir().resolve("member/snap/db"))
                .run(command(RESTORING, "jangada snapshot restore") + " "
                        + page.quoted(RESTORING, "--skip-hash-check"));
        String start = command(FROM_ETCD, "jangada server");
        start(start, 1);
        assertThat(contents(machine)).containsEntry("k1", "tail");
        write(machine, "after the import");
        machine.stop();

        machine.run(command(FROM_ETCD, "jangada back-to-etcd") + " "
                + page.quoted(FROM_ETCD, "--discard-writes"));
        ofEtcd.forEach((file, bytes) -> assertThat(file).hasBinaryContent(bytes));

        start(start, 1);
        machine.run(command(FROM_ETCD, "rm"));
        machine.stop();
        start(start, 1);
        assertThat(contents(machine)).containsEntry("k1", "tail")
                .doesNotContainKey("after the import");
        assertAllRan(test);
    }

    /** With {@code -Djangada.etcd=PROGRAM}, etcd 3.7 and the etcdutl beside it take part. Otherwise Jangada's stand in for these two. */
    @Test
    @Runs(BY_SNAPSHOT)
    void snapshotsGoFromEtcdToJangadaAndBack(TestInfo test) throws Exception {
        assumeTrue(EtcdProcess.isInstalled(),
                "needs etcd (Debian: etcd-server and etcd-client)");
        for (int number = 1; number <= 4; number++) {
            machine(number).with("FILE", folder.resolve("snapshot")).with("FLAGS",
                    "--name m1 --data-dir /var/lib/jangada --initial-cluster m" + number
                            + "=http://10.0.0.1:2380 --initial-advertise-peer-urls http://10.0.0.1:2380");
        }
        Machine first = machine(1).variable("PATH", System.getenv("PATH"));
        Machine jangada = machine(2);
        Machine older = machine(3).variable("PATH", System.getenv("PATH"));
        Machine newer = machine(4)
                .install(Path.of(System.getProperty("jangada.etcd", Program.path())));
        String hash = command(BY_SNAPSHOT, "etcdctl endpoint hashkv");

        startEtcd(first, "--initial-cluster m1=http://10.0.0.1:2380");
        write(first, "in etcd");
        first.run(command(BY_SNAPSHOT, "etcdctl snapshot save"));
        jangada.run(command(BY_SNAPSHOT, "jangada snapshot restore"));
        start(command(RESTORING, "jangada server"), 2);
        assertThat(hash(jangada.run(hash))).isEqualTo(hash(first.run(hash)));

        write(jangada, "in Jangada");
        jangada.run(command(BY_SNAPSHOT, "jangada snapshot save --for-older-etcd"));
        older.run(command(BY_SNAPSHOT, "etcdctl snapshot restore"));
        jangada.run(command(BY_SNAPSHOT, "jangada snapshot save FILE"));
        newer.run(command(BY_SNAPSHOT, "etcdutl snapshot restore"));
        for (Machine etcd : List.of(older, newer)) {
            startEtcd(etcd, "");
            assertThat(contents(etcd)).isEqualTo(written);
            assertThat(hash(etcd.run(hash))).isEqualTo(hash(jangada.run(hash)));
        }
        assertAllRan(test);
    }

    private static void startEtcd(Machine machine, String flags) throws IOException {
        machine.start("etcd --name m1 … " + flags);
        machine.awaitLogged(READY);
    }

    private static String hash(String line) {
        return line.strip().split(", ", -1)[1];
    }

    private String command(String section, String beginning) {
        return page.take(section, beginning).command();
    }

    private void assertAllRan(TestInfo test) {
        for (String section : test.getTestMethod().orElseThrow().getAnnotation(Runs.class)
                .value()) {
            assertThat(page.left(section)).as("commands of \"%s\" that did not run", section)
                    .isEmpty();
        }
    }

    private void start(String command, Integer... numbers) throws IOException {
        for (Machine machine : machines(numbers)) {
            machine.start(command);
        }
        machines(numbers).forEach(machine -> machine.awaitLogged(page.quoted(STARTING, READY)));
    }

    private Machine machine(int number) {
        return machines.get(number - 1);
    }

    private List<Machine> machines(Integer... numbers) {
        return List.of(numbers).stream().map(this::machine).toList();
    }

    private static Machine leader(List<Machine> members) {
        List<Machine> found = new ArrayList<>();
        Cluster.await("a leader", 120,
                () -> found.addAll(members.stream().filter(Machine::leads).toList()));
        return found.getFirst();
    }

    /* Repeats the put, since the leader may just have changed. */
    private void write(Machine machine, String key) {
        Cluster.await("a put", 120, () -> {
            try {
                return machine.kv().put(put(key)).hasHeader();
            } catch (StatusRuntimeException _) {
                return false;
            }
        });
        written.put(key, "yes");
    }

    private static PutRequest put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("yes")).build();
    }

    private void assertEachHasAllWrites(Integer... numbers) {
        machines(numbers).forEach(machine -> assertThat(contents(machine)).isEqualTo(written));
    }

    private static Map<String, String> contents(Machine machine) {
        Map<String, String> contents = new TreeMap<>();
        range(machine).getKvsList().forEach(
                pair -> contents.put(pair.getKey().toStringUtf8(), pair.getValue().toStringUtf8()));
        return contents;
    }

    private static RangeResponse range(Machine machine) {
        return machine.kv().range(RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
    }
}
