// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.trace;

import io.jangada.raftnode.RaftMetrics;
import java.time.Duration;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Timespan;

/**
 * Events of Java Flight Recorder. The recorder requires them to extend its own class. Once the code
 * is compiled, disabled events are not even allocated.
 */
public final class FlightEvents {
    /** Records each measurement as an event. */
    static final RaftMetrics METRICS = new RaftMetrics() {
        @Override
        public void proposalEnded(long group, ProposalEnd end, Duration latency) {
            Proposal event = new Proposal();
            if (event.shouldCommit()) {
                event.group = group;
                event.end = end.name();
                event.latency = latency.toNanos();
                event.commit();
            }
        }

        @Override
        public void walForced(Duration duration) {
            WalForce event = new WalForce();
            if (event.shouldCommit()) {
                event.took = duration.toNanos();
                event.commit();
            }
        }

        @Override
        public void leaderChanged(long group, long leader, long term) {
            LeaderChange event = new LeaderChange();
            if (event.shouldCommit()) {
                event.group = group;
                event.leader = leader;
                event.term = term;
                event.commit();
            }
        }

        @Override
        public void snapshotTaken(long group, long index) {
            snapshot(group, index, false);
        }

        @Override
        public void snapshotInstalled(long group, long index) {
            snapshot(group, index, true);
        }
    };

    private FlightEvents() {}

    private static void snapshot(long group, long index, boolean installed) {
        Snapshot event = new Snapshot();
        if (event.shouldCommit()) {
            event.group = group;
            event.index = index;
            event.installed = installed;
            event.commit();
        }
    }

    /** A proposal has a result. */
    @Name("jangada.Proposal")
    @Label("Proposal")
    @Description("A proposal of this member completed or failed")
    @Category("Jangada")
    @StackTrace(false)
    static final class Proposal extends Event {
        @Label("Group")
        long group;

        @Label("End")
        String end = "";

        @Label("Latency")
        @Timespan(Timespan.NANOSECONDS)
        long latency;
    }

    /** The WAL loop has forced the log. */
    @Name("jangada.WalForce")
    @Label("WAL Force")
    @Description("The write-ahead log was written and fsynced")
    @Category("Jangada")
    @StackTrace(false)
    static final class WalForce extends Event {
        @Label("Took")
        @Timespan(Timespan.NANOSECONDS)
        long took;
    }

    /** The leader has changed. */
    @Name("jangada.LeaderChange")
    @Label("Leader Change")
    @Description("The leader has changed")
    @Category("Jangada")
    @StackTrace(false)
    static final class LeaderChange extends Event {
        @Label("Group")
        long group;

        @Label("Leader")
        long leader;

        @Label("Term")
        long term;
    }

    /** This member has taken a snapshot, or received one from the leader. */
    @Name("jangada.Snapshot")
    @Label("Snapshot")
    @Description("The state machine's state was saved to disk, or was replaced by a snapshot from the leader")
    @Category("Jangada")
    @StackTrace(false)
    static final class Snapshot extends Event {
        @Label("Group")
        long group;

        @Label("Index")
        long index;

        @Label("Installed")
        @Description("Whether the snapshot came from the leader")
        boolean installed;
    }
}
