// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.withinPercentage;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.HostStatus;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the formulas for the costs of many groups with a {@link Fleet} of 20 hosts, and prints both figures. A count may deviate by a
 * fifth. The test does not measure CPU time. {@code verification/campaign scaling} also runs the larger fleets and the heap test, and
 * writes the results to {@code target/surefire-reports}.
 *
 * <p>The formulas give totals for all hosts, with groups placed at random. They assume small writes that go directly to the leaders, and
 * are spread over many groups. Concurrent writes to one group share messages, and a group that is never idle also exchanges 20 heartbeat
 * messages per second with each follower. The formulas leave out reads, snapshots, split votes, state machines, network buffers, and the
 * writes that a host missed while it was down.
 */
@Tag("thorough")
@Tag("seeds")
class ScalingTest {
    private static final int HOSTS = 20;
    private static final int HEARTBEATS_PER_SECOND = 4;
    private static final int ELECTION_TICKS = 10;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final long VICTIM = 1;

    private final SoftAssertions softly = new SoftAssertions();

    @AfterEach
    void reportDifferences() {
        softly.assertAll();
    }

    @Test
    void aSmallFleetFollowsTheFormulas() throws IOException {
        compareAllPhases(200, 3, 1_000);
    }

    @EnabledIfSystemProperty(named = "jangada.scale", matches = "full", disabledReason = "needs -Djangada.scale=full")
    @ParameterizedTest
    @CsvSource({"1000, 5, 2000", "4000, 3, 8000"})
    void largerFleetsFollowTheFormulas(int groups, int voters, int writesPerSecond)
            throws IOException {
        compareAllPhases(groups, voters, writesPerSecond);
    }

    @EnabledIfSystemProperty(named = "jangada.scale", matches = "full", disabledReason = "needs -Djangada.scale=full")
    @Test
    void theHeapFollowsMembersAndEntries() throws IOException {
        Bytes command = Bytes.utf8("x".repeat(4_000));
        double memberBytes = (heapBytes(3, 300, 0, command) - heapBytes(3, 0, 0, command)) / 900.0;
        System.out.printf(Locale.ROOT, "a member on 3 hosts takes %.0f bytes%n", memberBytes);
        long emptyBytes = heapBytes(HOSTS, 0, 0, command);
        for (int groups : List.of(300, 900)) {
            compare("heap of " + groups + " idle groups",
                    heapBytes(HOSTS, groups, 0, command) - emptyBytes, 3 * groups * memberBytes);
            int writes = 4 * groups;
            compare("heap after " + writes + " writes",
                    heapBytes(HOSTS, groups, writes, command) - emptyBytes,
                    3 * (groups * memberBytes + writes * command.size()));
        }
    }

    private void compareAllPhases(int groups, int voters, int writesPerSecond) throws IOException {
        System.out.println(groups + " groups of " + voters + " voters");
        Fleet fleet = new Fleet(HOSTS, groups, voters);
        double members = (double) groups * voters / HOSTS;
        double peers = (HOSTS - 1) * (1 - Math.pow(1 - (voters - 1.0) / (HOSTS - 1), members));
        compareStart(fleet, groups, voters);
        compareIdle(fleet, peers);
        compareLoad(fleet, voters, writesPerSecond, peers);
        compareLossAndReturn(fleet, voters);
    }

    /**
     * Each follower responds to a pre-vote, a vote request, the first entry and two heartbeats, and gets one commit index. Each member
     * reports its role in a row before and after the election. It stores its initial state, its vote and the first entry.
     */
    private void compareStart(Fleet fleet, int groups, int voters) throws IOException {
        fleet.start();
        Costs start = fleet.takeCosts();
        compare("start, messages", start.messages(), 11.0 * (voters - 1) * groups);
        compare("start, rows", start.rows(), 2.0 * voters * (voters - 1) * groups);
        compare("start, forces", start.forces(),
                3.0 * voters * groups / batch(3.0 * voters * Fleet.STARTS_PER_SECOND / HOSTS));
    }

    /** An idle host sends each peer only its heartbeats and one introduction per second. */
    private void compareIdle(Fleet fleet, double peers) {
        fleet.run(SECOND); // The hosts report their last commits.
        fleet.takeCosts();
        fleet.run(SECOND);
        Costs idle = fleet.takeCosts();
        compare("idle, notes", idle.notes(), HOSTS * peers * (HEARTBEATS_PER_SECOND + 1));
        compare("idle, messages, rows and forces", idle.messages() + idle.rows() + idle.forces(),
                0);
    }

    /**
     * A write costs an append, a response and a commit index for each follower, and changes no role. Once a second, a busy host also
     * reports log positions to each peer, and gets a response.
     */
    private void compareLoad(Fleet fleet, int voters, int writes, double peers) {
        fleet.write(writes, SECOND, Bytes.utf8("x"));
        Costs load = fleet.takeCosts();
        double appends = (double) writes * voters / HOSTS;
        compare("load, messages", load.messages(), 3.0 * (voters - 1) * writes);
        compare("load, notes", load.notes(), HOSTS * peers * (HEARTBEATS_PER_SECOND + 3));
        compare("load, rows", load.rows(), 0);
        compare("load, forces", load.forces(), HOSTS * appends / batch(appends));
    }

    /**
     * Each new leader sends every peer a pre-vote, a vote request, an entry and a heartbeat. The surviving followers respond, and get the
     * commit index. Each survivor reports its role twice, and stores its vote and the entry. Campaigns in the same tick share an fsync.
     *
     * <p>When the host returns, each of its groups exchanges one round of heartbeats, and each new leader sends it one entry. The returning
     * member sends each peer two rows, and receives one.
     */
    private void compareLossAndReturn(Fleet fleet, int voters) throws IOException {
        HostStatus victim = fleet.status(VICTIM);
        double led = victim.leaders();
        fleet.crash(VICTIM);
        Costs loss = fleet.takeCosts();
        compare("loss, messages", loss.messages(), led * (4 * (voters - 1) + 5 * (voters - 2)));
        compare("loss, rows", loss.rows(), led * 2 * (voters - 1) * (voters - 2));
        double campaignsInATick = led / (HOSTS - 1) / ELECTION_TICKS;
        compare("loss, forces", loss.forces(),
                2 * led * (voters - 2 + (1 - Math.exp(-campaignsInATick)) / campaignsInATick));

        fleet.restart(VICTIM);
        Costs back = fleet.takeCosts();
        compare("return, messages", back.messages(),
                2.0 * (voters - 1) * victim.groups() + 2 * led);
        compare("return, rows", back.rows(), 3.0 * (voters - 1) * victim.groups());
    }

    /**
     * The mean number of appends that share an fsync, if they reach a host at random times. Appends that arrive during an fsync share the
     * next one, and an append that finds the disk idle gets its own. So more writes mean larger fsyncs, once the disk is busy.
     */
    private static double batch(double appendsPerSecond) {
        double duringAForce = appendsPerSecond * Fleet.FORCE.toNanos() / SECOND.toNanos();
        return duringAForce + Math.exp(-duringAForce);
    }

    private void compare(String what, long counted, double formula) {
        System.out.printf(Locale.ROOT, "%s: %d, by the formula %.0f%n", what, counted, formula);
        softly.assertThat((double) counted).as(what).isCloseTo(formula, withinPercentage(20));
    }

    /** The heap of a fleet with three voters in each group, without its simulated disks. */
    private static long heapBytes(int hosts, int groups, int writes, Bytes command)
            throws IOException {
        List<Fleet> held = new ArrayList<>(List.of(new Fleet(hosts, groups, 3)));
        held.getFirst().start();
        held.getFirst().write(writes, SECOND, command);
        List<MemoryDisk> disks = held.getFirst().detachDisks();
        long withHosts = usedBytes();
        held.clear();
        try {
            return withHosts - usedBytes();
        } finally {
            Reference.reachabilityFence(disks);
        }
    }

    private static long usedBytes() {
        for (int i = 0; i < 4; i++) { // The serial collector leaves some garbage in three of four collections.
            System.gc();
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
