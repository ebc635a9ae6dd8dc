// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;

/** A state machine for SOFAJRaft that counts commands, and knows its member's role. */
public final class JraftCount extends StateMachineAdapter {
    /* Written by the applying thread, read by any thread. */
    private volatile long commands;
    private volatile boolean leads;
    private volatile boolean follows;

    @Override
    public void onApply(Iterator committed) {
        while (committed.hasNext()) {
            long counted = commands + 1;
            commands = counted;
            Closure done = committed.done();
            if (done != null) {
                done.run(Status.OK());
            }
            committed.next();
        }
    }

    @Override
    public void onLeaderStart(long term) {
        leads = true;
    }

    @Override
    public void onLeaderStop(Status status) {
        leads = false;
    }

    @Override
    public void onStartFollowing(LeaderChangeContext change) {
        follows = true;
    }

    @Override
    public void onStopFollowing(LeaderChangeContext change) {
        follows = false;
    }

    public boolean leads() {
        return leads;
    }

    public boolean follows() {
        return follows;
    }

    public long commands() {
        return commands;
    }
}
