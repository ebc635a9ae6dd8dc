// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import example.coordinator.Command.Acquire;
import example.coordinator.Command.Proclaim;
import example.coordinator.Command.Release;
import example.coordinator.Command.Renew;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.CallException;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.TypedGroup;
import io.jangada.raftnode.WaitResult;
import io.jangada.testkit.raft.RaftCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The locks in virtual time. The test kit has only the test's thread, so a blocking call would never return: these tests use futures. */
class LocksTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L);

    private final RaftCluster<SessionAnswer<Optional<Lock>>, Locks> cluster = RaftCluster.start(3, 1, Locks::new, Locks::stateMachine,
            group -> group.snapshotCount(3).catchUpEntries(0));

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void lockExpiresOneTtlAfterItsLastRenewal() {
        Lock first = acquire("printer", "ann");
        cluster.runFor(TTL.dividedBy(2));
        assertEquals(Optional.of(first), call(new Renew("printer", first.token())));

        cluster.runFor(TTL.minusMillis(200));
        assertEquals(Optional.empty(), call(new Acquire("printer", "bob", TTL)));
        cluster.runFor(Duration.ofMillis(400));

        assertTrue(acquire("printer", "bob").token() > first.token());
    }

    @Test
    void lateCommandsLeaveALaterAcquisitionAlone() {
        long old = acquire("printer", "ann").token();
        call(new Release("printer", old));
        Lock later = acquire("printer", "ann");

        assertEquals(Optional.empty(), call(new Renew("printer", old)));
        assertEquals(Optional.empty(), call(new Release("printer", old)));
        assertEquals(List.of(later), find("printer"));
    }

    @Test
    void lockOutlastsAnOutageAndStillExpires() {
        Lock lock = acquire("printer", "ann");
        long leader = cluster.leader();
        MEMBERS.stream().filter(member -> member != leader).forEach(cluster::crash);
        cluster.runFor(TTL.multipliedBy(3));
        cluster.crash(leader);
        cluster.runFor(TTL.multipliedBy(3));
        MEMBERS.forEach(cluster::restart);

        assertEquals(List.of(lock), find("printer"));
        cluster.runFor(TTL.multipliedBy(2));
        assertEquals(List.of(), find("printer"));
    }

    @Test
    void listWakesItsWatcherOnlyWhenAMemberLeaves() {
        Lock ann = acquire("web/ann", "ann");
        Lock bob = acquire("web/bob", "bob");
        assertEquals(List.of(ann, bob), find("web/"));
        CompletableFuture<WaitResult> change = group().awaitAsync("web/", bob.token(), Duration.ofHours(1));

        cluster.runFor(TTL.dividedBy(2));
        call(new Renew(bob.name(), bob.token()));
        acquire("website", "eve");
        assertFalse(change.isDone());

        assertInstanceOf(WaitResult.MaybeChanged.class, cluster.await(change));
        assertEquals(List.of(bob), find("web/"));
    }

    @Test
    void proclaimNeedsVersion2OnAllMembers() {
        Duration hour = Duration.ofHours(1);
        var proclaim = new Proclaim("primary", call(new Acquire("primary", "old", hour)).orElseThrow().token(), "new");
        for (long member : MEMBERS) {
            var failure = assertThrows(CompletionException.class, () -> call(proclaim));
            assertTrue(assertInstanceOf(CallException.Refused.class, failure.getCause()).retry());
            cluster.stop(member);
            cluster.restart(member, 2);
        }

        assertEquals(Optional.of(new Lock("primary", "new", proclaim.token(), hour)), call(proclaim));
    }

    @Test
    void commandsKeepTheirFormatInTheLog() {
        assertEquals(new Acquire("a", "b", TTL), decode("{'@type':'acquire','name':'a','holder':'b','ttl':'PT10S'}"));
        assertEquals(new Renew("a", 1), decode("{'@type':'renew','name':'a','token':1}"));
        assertEquals(new Release("a", 1), decode("{'@type':'release','name':'a','token':1}"));
        assertEquals(new Proclaim("a", 1, "b"), decode("{'@type':'proclaim','name':'a','token':1,'holder':'b'}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "{'@type':'steal','name':'a'}", "{'@type':'renew'}", "{'@type':'acquire','holder':'b','ttl':'PT10S'}",
        "{'@type':'renew','name':'a','token':1,'force':true}", "{'@type':'renew','name':null,'token':1}",
        "{'@type':'acquire','name':'a','holder':'b'}",
        "{'@type':'acquire','name':'a','holder':'b','ttl':'PT-1S'}", "{'@type':'acquire','name':'a','holder':'b','ttl':'P9999D'}"})
    void memberRefusesToProposeAnInvalidCommand(String command) {
        var leader = cluster.node(cluster.leader());

        assertThrows(IllegalArgumentException.class, () -> cluster.await(leader.propose(json(command))));
    }

    private Lock acquire(String name, String holder) {
        return call(new Acquire(name, holder, TTL)).orElseThrow();
    }

    private Optional<Lock> call(Command command) {
        return cluster.await(group().callAsync(command));
    }

    private List<Lock> find(String name) {
        return cluster.await(group().readAsync(Consistency.LINEARIZABLE, name)).value();
    }

    private TypedGroup<Command, Optional<Lock>, String, List<Lock>> group() {
        long leader = cluster.leader();
        return TypedGroup.of(cluster.node(leader), Protocol.SCHEMA, cluster.state(leader)::find);
    }

    private static Command decode(String command) {
        return Protocol.SCHEMA.commands().decode(json(command));
    }

    private static Bytes json(String text) {
        return Bytes.utf8(text.replace('\'', '"'));
    }
}
