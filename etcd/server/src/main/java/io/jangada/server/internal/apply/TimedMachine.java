// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Clock;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long a state machine takes, and logs batches that are too slow. The machine itself
 * must not depend on time. The wrapped machine's threading rules apply.
 *
 * @param machine applies the commands
 * @param clock for the measurements
 * @param expected a batch that takes longer is logged
 * @param times receives the measurements
 */
public record TimedMachine<R>(StateMachine<R> machine, Clock clock, Duration expected,
        MachineTimes<R> times) implements StateMachine<R> {

    private static final Logger LOGGER = LoggerFactory.getLogger(TimedMachine.class);
    private static final String TOO_LONG = "apply request took too long took={}ms expected-duration={}ms requests={} last-index={}";

    @Override
    public List<R> apply(List<Command> batch) {
        long startNanos = clock.nanos();
        List<R> results = machine.apply(batch);
        long nanos = clock.nanos() - startNanos;
        times.applied(batch, results, nanos);
        if (nanos > expected.toNanos()) {
            times.slow();
            Object[] details = {TimeUnit.NANOSECONDS.toMillis(nanos), expected.toMillis(),
                results.size(),
                batch.get(results.size() - 1).id().index()};
            if (times.isStarting()) {
                LOGGER.info(TOO_LONG, details);
            } else {
                LOGGER.warn(TOO_LONG, details);
            }
        }
        return results;
    }

    @Override
    public boolean isPersistent() {
        return machine.isPersistent();
    }

    @Override
    public AppliedState recover() throws IOException {
        return machine.recover();
    }

    @Override
    public void initialize(AppliedState first) throws IOException {
        machine.initialize(first);
    }

    @Override
    public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
        machine.applyConfChange(id, change, result);
    }

    @Override
    public StateSnapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(AppliedState at, InputStream in) throws IOException {
        times.restoring(true);
        try {
            machine.restore(at, in);
        } finally {
            times.restoring(false);
        }
    }
}
