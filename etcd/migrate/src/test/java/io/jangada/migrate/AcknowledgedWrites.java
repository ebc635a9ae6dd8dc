// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Calls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Knows which acknowledged writes a cluster has: those that led to its keys and its revision. Keys that no series of writes led to are a
 * mix of two histories, and fail the test. For one thread, while no command makes a call.
 */
final class AcknowledgedWrites {
    private final Map<Content, Set<Integer>> leadingTo = new HashMap<>(
            Map.of(new Content(1, List.of().hashCode()), Set.of()));
    private final Map<OneMember, Set<Integer>> lastSeen = new HashMap<>();
    private final List<OneMember> both;

    /** The writes that the test itself has not destroyed. */
    private final Set<Integer> owed = new TreeSet<>();

    private int count;

    private record Content(long revision, int hash) {
        static Content of(OneMember member) {
            RangeResponse all = member.keys();
            return new Content(all.getHeader().getRevision(), all.getKvsList().hashCode());
        }
    }

    AcknowledgedWrites(List<OneMember> both) {
        this.both = both;
    }

    /** While a cluster is down or is being filled, what it had before. */
    Set<Integer> at(OneMember member) {
        if (member.isUp()) {
            Calls.unless(Status.Code.UNAVAILABLE, () -> Content.of(member))
                    .ifPresent(content -> lastSeen.put(member,
                            Objects.requireNonNull(leadingTo.get(content),
                                    () -> "no client has written " + content + " of " + member)));
        }
        return lastSeen.getOrDefault(member, Set.of());
    }

    /** Sends a request, and returns whether the cluster has accepted it. */
    boolean send(OneMember member, Runnable request) {
        try {
            Content before = Content.of(member);
            Set<Integer> earlier = at(member);
            request.run();
            if (!Content.of(member).equals(before)) {
                owed.add(++count);
                has(member, Sets.union(earlier, Set.of(count)));
            }
            return true;
        } catch (StatusRuntimeException refused) {
            assertThat(refused.getMessage()).containsAnyOf("corrupt cluster", "standby",
                    "permission denied", "not found", "compacted");
            return false;
        }
    }

    private void has(OneMember member, Set<Integer> writes) {
        leadingTo.merge(Content.of(member), Set.copyOf(writes),
                (some, more) -> Set.copyOf(Sets.union(some, more)));
    }

    /** The test has restored or emptied {@code member}. */
    void replaced(OneMember member, Set<Integer> left) {
        has(member, left);
        owed.retainAll(anywhere());
    }

    /** The test has destroyed the source of a fill that cannot end now. */
    void isLeftWith(OneMember member) {
        owed.retainAll(at(member));
    }

    private Set<Integer> anywhere() {
        return Sets.union(at(both.getFirst()), at(both.getLast()));
    }

    void assertEachHasACopy() {
        assertThat(Sets.difference(owed, anywhere())).as("writes without a copy").isEmpty();
    }

    boolean areAllAt(OneMember member) {
        return at(member).containsAll(owed);
    }
}
