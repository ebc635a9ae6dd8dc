// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows docs/library/state-machine-faults.md for an {@code apply} that throws on one member only. */
@Tag("slow")
class LocalFailureTest {
    @Test
    void othersKeepServingAndARestartCuresTheMember() throws IOException {
        Hosts hosts = new Hosts(3);
        hosts.begin(1, 1, 2, 3);
        hosts.write(1, 1, "before");
        hosts.awaitLines(3, 1, "before");
        hosts.journal(3, 1).whenNextApplied(() -> {
            throw new IllegalStateException("the database is unavailable");
        });

        hosts.write(1, 1, "fails on one");
        hosts.cluster.await(() -> hosts.node(3, 1).status().stopped(), "the stop");
        hosts.write(1, 1, "meanwhile");
        hosts.start(3, config(1, NEW, 1, 2, 3));

        hosts.awaitLines(3, 1, "before", "fails on one", "meanwhile");
        hosts.awaitVote(3, 1);
    }
}
