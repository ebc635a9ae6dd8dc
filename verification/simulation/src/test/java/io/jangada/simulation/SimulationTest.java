// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Some seeds, and those that have found something, by name: the world has changed since some of them did, so that tests
 * of units stand for what they found. The thorough test runs the seeds from {@code -Djangada.seed} on, {@code -Djangada.seeds} of them.
 * Fresh seeds are for {@code ./jangada simulate}, which draws them.
 */
class SimulationTest {
    private static final long FIRST_SEED = Long.getLong("jangada.seed", 9);
    private static final int SEEDS = Integer.getInteger("jangada.seeds", 24);
    private static final Duration SPAN = Duration.ofSeconds(60);
    /** Of which the seeds by name were chosen. */
    private static final Set<Fault> FIRST = EnumSet.range(Fault.CRASH, Fault.TRANSFER);

    @Test
    void everyPromiseIsKept() {
        areKept(1, 8);
    }

    @Tag("thorough")
    @Test
    void everyPromiseIsKeptWithMoreSeeds() {
        areKept(FIRST_SEED, SEEDS);
    }

    private static void areKept(long firstSeed, int count) {
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            isKept(Scenario.of(seed, EnumSet.allOf(Fault.class), SPAN));
        }
    }

    /** A directory rolled back to a copy from before it was repaired must not name its new loss as the old one. */
    @Tag("thorough")
    @Test
    void aCopyFromBeforeTheRepairNamesItsLossAnew() {
        isKept(7, Scenario.of(9, FIRST, SPAN).with(Size.WATCHERS, 0));
    }

    /** A member that has lost its log and refuses every append must not be asked as fast as the network goes. */
    @Tag("thorough")
    @Test
    void aMemberThatDeniesWhatItHadIsAskedOnceAHeartbeat() {
        isKept(1, Scenario.of(1059, FIRST, SPAN).with(Size.WATCHERS, 0));
    }

    /** A member must not tell its peers of a term that is written and not forced: it would seem to have forgotten it. */
    @Test
    void aTermIsToldOnceItIsDurable() {
        isKept(4, Scenario.of(105, FIRST, SPAN));
    }

    /** A leader whose own disk has room again must not send itself what followers with full disks have missed. */
    @Test
    void aLeaderWithRoomAgainSendsItselfNothing() {
        isKept(Scenario.of(32, EnumSet.of(Fault.CRASH, Fault.PAUSE, Fault.DELAY, Fault.SLOW_DISK,
                Fault.FAILED_DISK, Fault.FULL_DISK, Fault.DAMAGE, Fault.WIPE, Fault.MEMBERSHIP,
                Fault.TRANSFER, Fault.LOST_WRITE, Fault.READ_ERROR, Fault.UPGRADE, Fault.LOST_FILE),
                Duration.ofSeconds(60)));
    }

    /** The simulator itself must not meet the failing calls that it has planned for a member. */
    @Test
    void aDiskIsDamagedWhileItsCallsFail() {
        isKept(Scenario.of(195, EnumSet.allOf(Fault.class), Duration.ofSeconds(30)));
    }

    /** All members restart right after a recovery, and another one has lost data: they must still know of the promotion. */
    @Test
    void aPromotionOutlastsARestartOfAllMembers() {
        isKept(Scenario.of(552, EnumSet.allOf(Fault.class), Duration.ofSeconds(30)));
    }

    /** A disk that cannot be read before anything is applied is a loss too: the member gets a new one. */
    @Test
    void aDiskThatIsBrokenBeforeTheFirstEntryIsReplaced() {
        isKept(2, Scenario.of(7_000_100, EnumSet.range(Fault.CRASH, Fault.READ_ERROR),
                Duration.ofSeconds(30)));
    }

    /** A directory that was rolled back may hold what never was committed, where its leader knows of other entries there. */
    @Tag("thorough")
    @Test
    void aRolledBackLogIsNotCommittedByAHeartbeat() {
        isKept(5, Scenario.of(1_002_354,
                EnumSet.of(Fault.CRASH, Fault.KILL, Fault.PAUSE, Fault.REPLAY, Fault.SLOW_DISK,
                        Fault.DAMAGE, Fault.ROLL_BACK, Fault.MEMBERSHIP, Fault.LOST_WRITE,
                        Fault.MISDIRECTED_WRITE, Fault.READ_ERROR, Fault.CHURN, Fault.RELAPSE),
                Duration.ofSeconds(30)));
    }

    /** A disk that cannot be read and is replaced tells of no loss: with nothing promised before, there is none. */
    @Test
    void aNewDiskForAMemberThatHadPromisedNothingIsNoLoss() {
        isKept(2, Scenario.of(1_001_500,
                EnumSet.of(Fault.KILL, Fault.PAUSE, Fault.PARTITION, Fault.LOSS, Fault.REPLAY,
                        Fault.DELAY, Fault.DRIFT, Fault.SLOW_DISK, Fault.FULL_DISK,
                        Fault.ROLL_BACK, Fault.LOST_WRITE, Fault.MISDIRECTED_WRITE,
                        Fault.READ_ERROR, Fault.CHURN),
                Duration.ofSeconds(30)));
    }

    /** Who knows of a run that is not this one, and has just heard it, cannot say more yet; a majority that knew nothing could. */
    @Test
    void aPeerThatHasJustHeardAnotherRunIsWaitedFor() {
        isKept(7, Scenario.of(1_002_874,
                EnumSet.complementOf(EnumSet.of(Fault.KILL, Fault.PAUSE, Fault.SLOW_DISK,
                        Fault.ROLL_BACK, Fault.RELAPSE)),
                Duration.ofSeconds(30)));
    }

    /** Who knew of the run that was wiped was heard, and did not hear: a majority that knew nothing had answered. */
    @Test
    void aPeerThatIsHeardAndKnowsAnotherRunIsWaitedFor() {
        isKept(1, Scenario.of(719_627_769_506L,
                EnumSet.of(Fault.CRASH, Fault.PAUSE, Fault.DELAY, Fault.SLOW_DISK,
                        Fault.FAILED_DISK, Fault.DAMAGE, Fault.WIPE, Fault.ROLL_BACK,
                        Fault.LOST_WRITE, Fault.READ_ERROR, Fault.CHURN, Fault.RELAPSE),
                Duration.ofSeconds(5)));
    }

    /** The membership in force and what a member says of it change together, or a read seems to be confirmed by too few. */
    @Test
    void aReadIsConfirmedByTheMembershipInForce() {
        isKept(Scenario.of(461_053_640_862L,
                EnumSet.of(Fault.CRASH, Fault.KILL, Fault.PARTITION, Fault.REPLAY, Fault.DELAY,
                        Fault.FAILED_DISK, Fault.FULL_DISK, Fault.DAMAGE, Fault.WIPE,
                        Fault.ROLL_BACK, Fault.MEMBERSHIP, Fault.RELAPSE, Fault.UPGRADE),
                Duration.ofMillis(8_722)).with(Size.VOTERS, 6));
    }

    /** A member that fails while it starts tells whoever asks only then. */
    @Test
    void aMemberThatStopsWhileItStartsIsNoticed() {
        isKept(Scenario.of(375_583_246_375L,
                EnumSet.of(Fault.CRASH, Fault.KILL, Fault.LOSS, Fault.DRIFT, Fault.SLOW_DISK,
                        Fault.FAILED_DISK, Fault.FULL_DISK, Fault.DAMAGE, Fault.WIPE,
                        Fault.TRANSFER, Fault.LOST_WRITE, Fault.READ_ERROR, Fault.CHURN,
                        Fault.RELAPSE, Fault.UPGRADE),
                Duration.ofSeconds(30)));
    }

    /** Its disk failed twice as it looked for its log, which nobody else has: it was set aside. */
    @Tag("thorough")
    @Test
    void aMemberAloneKeepsALogThatItCannotRead() {
        isKept(Scenario.of(70_031,
                EnumSet.of(Fault.CRASH, Fault.KILL, Fault.PAUSE, Fault.DRIFT, Fault.SLOW_DISK,
                        Fault.FAILED_DISK, Fault.FULL_DISK, Fault.DAMAGE, Fault.WIPE,
                        Fault.MEMBERSHIP, Fault.TRANSFER, Fault.MISDIRECTED_WRITE, Fault.CHURN,
                        Fault.RELAPSE, Fault.SUSPEND),
                Duration.ofSeconds(60)));
    }

    /** Members go on to the next version one by one, with crashes between, and together when all have it; some go back too late. */
    @Tag("thorough")
    @Test
    void aClusterIsUpgradedWhileItRuns() {
        Set<String> seen = new TreeSet<>();
        for (long seed = 1; seed <= 4; seed++) {
            seen.addAll(isKept(Scenario.of(seed, EnumSet.of(Fault.CRASH, Fault.KILL), SPAN)
                    .withFaults(EnumSet.of(Fault.CRASH, Fault.UPGRADE)).with(Size.VOTERS, 3)));
        }
        assertThat(seen).contains("version raised", "went back", "went back too late");
    }

    /** Each way to begin a new cluster is taken, and old members come back. */
    @Tag("thorough")
    @Test
    void clustersAreRestoredAndForced() {
        assertThat(marks(EnumSet.of(Fault.WIPE, Fault.CRASH), 1, 30)).contains(
                "restored from a backup", "restored from a survivor", "restored with a bump",
                "forced", "crash while forcing", "begun twice", "survivor with uncommitted entries",
                "old member refused", "old member superseded");
    }

    /** A member with an old state may propose what is too large by the time it is applied. */
    @Tag("thorough")
    @Test
    void smallMembersAreSparedBeforeAndAfterAProposal() {
        assertThat(marks(EnumSet.of(Fault.DELAY, Fault.PAUSE), 7, 26))
                .contains("too large to propose", "too large when applied");
    }

    /** Drifting clocks are the only fault, so each seed checks that its first leader stays. */
    @Tag("thorough")
    @Test
    void narrowLinksAndSlowStateMachinesDeposeNoLeader() {
        assertThat(marks(EnumSet.of(Fault.DRIFT), 1, 30)).contains("buffer full",
                "slow state machine", "links flap", "minority hears a false gone",
                "interrupt flag left");
    }

    @Tag("thorough")
    @Test
    void killedLeadersAreReplacedAtOnce() {
        assertThat(marks(EnumSet.of(Fault.KILL), 1, 9)).contains("killed leader replaced");
    }

    @Tag("thorough")
    @Test
    void logsAreReadBackAndRewrittenWhileMachinesCrash() {
        assertThat(marks(EnumSet.of(Fault.CRASH), 1, 30)).contains("entries read back",
                "log rewritten", "crash in a rewrite", "second group fails");
    }

    /** Runs the seeds from {@code first} to {@code last} with three voters and {@code faults}, and returns the rare points that they reach. */
    private static Set<String> marks(Set<Fault> faults, long first, long last) {
        Set<String> seen = new TreeSet<>();
        for (long seed = first; seed <= last; seed++) {
            seen.addAll(isKept(Scenario.of(seed, faults, Duration.ofSeconds(8)).withFaults(faults)
                    .with(Size.VOTERS, 3)));
        }
        return seen;
    }

    /** The same with so many clients, each by itself: as it was when the seed was chosen. */
    private static void isKept(int clients, Scenario chosen) {
        isKept(chosen.with(Size.CLIENTS, clients).with(Size.CROWD, 1));
    }

    private static Set<String> isKept(Scenario scenario) {
        Verdict verdict = Simulation.run(scenario);
        if (verdict instanceof Verdict.Broken broken) {
            Replay.timeline(broken).forEach(System.out::println);
            broken.cause().printStackTrace(System.out);
            System.out.println(Replay.test(broken));
        }
        assertThat(verdict).as(Replay.command(scenario)).isInstanceOf(Verdict.Kept.class);
        return verdict.marks().keySet();
    }
}
