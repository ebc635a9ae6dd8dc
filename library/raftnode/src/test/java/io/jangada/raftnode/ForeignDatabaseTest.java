// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static io.jangada.raftnode.GroupStart.NEW;
import static io.jangada.raftnode.Hosts.config;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.DataOutputStream;
import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine's own database has no marker. Still, a member neither serves nor replaces the database of another run. */
@Tag("slow")
class ForeignDatabaseTest {
    private final Hosts hosts = new Hosts(3);
    private long[] members = {1};

    ForeignDatabaseTest() throws IOException {}

    /** Both runs write the same number of entries, so only the terms tell the two databases apart. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void databaseOfATrialIsRefusedBesideTheTrueLog(int voters) throws IOException {
        members = LongStream.rangeClosed(1, voters).toArray();
        wipe();
        Journal ofTrial = run("trial");
        wipe();
        Journal own = run("true");
        hosts.open(1);

        assertRefuses(ofTrial, "They come from different histories");

        assertThat(ofTrial.lines()).containsExactly("trial");
        start(own);
        hosts.awaitLines(1, 1, "true");
    }

    @Test
    void snapshotOfATrialDoesNotReplaceTheTrueDatabase() throws IOException {
        wipe();
        Journal own = run("true");
        createAnew("import");
        run("trial");
        hosts.open(1);

        assertRefuses(own, "belongs to another history");

        assertThat(own.lines()).containsExactly("true");
        start(new Journal().keepState());
        hosts.awaitLines(1, 1, "import", "trial");
    }

    @Test
    void initialStateDoesNotReplaceADatabaseWithCommands() throws IOException {
        wipe();
        Journal own = run("true");
        createAnew("import");

        assertRefuses(own, "move that state away");

        assertThat(own.lines()).containsExactly("true");
    }

    @Test
    void initialStateReplacesThatOfAnEarlierCreation() throws IOException {
        createAnew("trial import");
        Journal database = run();
        createAnew("true import");

        start(database);

        hosts.write(1, 1, "later");
        hosts.awaitLines(1, 1, "true import", "later");
    }

    private void wipe() throws IOException {
        for (long id : members) {
            hosts.wipe(id);
        }
    }

    private void createAnew(String line) throws IOException {
        wipe();
        hosts.host(1).create(config(1, NEW, members), 0, out -> {
            var state = new DataOutputStream(out);
            state.writeInt(1);
            state.writeUTF(line);
        });
    }

    /** Starts the group with new databases, writes the lines, stops the hosts, and returns the first member's database. */
    private Journal run(String... lines) throws IOException {
        for (long id : members) {
            hosts.start(id, config(1, NEW, members), new Journal().keepState());
        }
        for (String line : lines) {
            hosts.write(1, 1, line);
        }
        hosts.pause();
        for (long id : members) {
            hosts.cluster.result(hosts.host(id).closeAsync());
        }
        return hosts.journal(1, 1);
    }

    private void start(Journal database) throws IOException {
        hosts.start(1, config(1, NEW, members), database);
    }

    private void assertRefuses(Journal database, String reason) {
        assertThatIOException().isThrownBy(() -> start(database)).withMessageContaining(reason);
    }
}
