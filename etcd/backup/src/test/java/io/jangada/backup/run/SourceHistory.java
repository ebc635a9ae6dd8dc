// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.restore.Moment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** All states that a source has had, also before it was restored. It checks the content of restores. */
final class SourceHistory {
    private static final long UNKNOWN_TTL_SECONDS = 60;

    private final List<SourceState> states = new ArrayList<>();
    /** For each state, the earliest time that the clock has shown since its request began. */
    private final List<Long> madeMillis = new ArrayList<>();
    /** The indexes of the states that a whole round has seen. */
    private final NavigableSet<Integer> observed = new TreeSet<>();
    private int restoreIndex;

    void add(SourceState state, long sentMillis) {
        states.add(state);
        madeMillis.add(sentMillis);
    }

    /** Adds the first state after a restore of the source. */
    void addRestored(SourceState state, long sentMillis) {
        restoreIndex = states.size();
        add(state, sentMillis);
    }

    /** Goes on with all states of {@code other}, as after a restore. */
    void continueWith(SourceHistory other) {
        restoreIndex = states.size();
        states.addAll(other.states);
        madeMillis.addAll(other.madeMillis);
    }

    /** The states since the last restore of the source, the oldest first. */
    List<SourceState> sinceRestore() {
        return List.copyOf(states.subList(restoreIndex, states.size()));
    }

    boolean has(SourceState state) {
        return states.stream().anyMatch(state::hasKeysOf);
    }

    void clockSteppedBackTo(long millis) {
        madeMillis.replaceAll(made -> Math.min(made, millis));
    }

    /** A whole round has seen the present state. Returns its index. */
    int markObserved() {
        observed.add(states.size() - 1);
        return observed.last();
    }

    /** Checks that the source has had the restored state at {@code moment}, and at the index {@code indexMin} or later. */
    void check(BackupSite.Restored restored, Moment moment, int indexMin) {
        SourceState state = restored.state();
        List<Integer> equal = IntStream.range(0, states.size())
                .filter(i -> states.get(i).hasKeysOf(state)).boxed().toList();
        assertThat(equal).as("the model's states with the keys of %s", state).isNotEmpty();
        assertThat(equal.getLast()).as("the index of revision %d", state.revision())
                .isGreaterThanOrEqualTo(indexMin);
        switch (moment) {
            case Moment.AtRevision(long revision) ->
                assertThat(state.revision()).isEqualTo(revision);
            case Moment.AtTime time -> assertThat(madeMillis.get(equal.getFirst()))
                    .as("the time of revision %d", state.revision())
                    .isLessThanOrEqualTo(time.millis());
            case Moment.Latest _ -> {
            }
        }
        // A revision from the history in a snapshot gets the leases and users of that snapshot.
        Integer after = restored.isFromHistory() ? null : observed.higher(equal.getLast());
        List<SourceState> near = states.subList(
                Objects.requireNonNullElse(observed.lower(equal.getFirst()), 0),
                after == null ? states.size() : after + 1);
        assertThat(state.users()).isIn(near.stream().map(SourceState::users).toList());
        checkLeases(state, near);
    }

    private void checkLeases(SourceState state, List<SourceState> near) {
        assertThat(state.leases().keySet()).as("the leases").containsAll(state.leasesOfKeys());
        Map<Long, Long> lasting = new HashMap<>(near.getFirst().leases());
        near.forEach(one -> lasting.entrySet().retainAll(one.leases().entrySet()));
        assertThat(state.leases().entrySet()).containsAll(lasting.entrySet());
        state.leases().forEach((id, ttl) -> {
            // If no round has seen a key's lease, it may get the TTL of an earlier lease with its ID.
            boolean hasKey = state.leasesOfKeys().contains(id);
            assertThat((hasKey && ttl == UNKNOWN_TTL_SECONDS)
                    || (hasKey ? states : near).stream()
                            .anyMatch(one -> ttl.equals(one.leases().get(id))))
                    .as("lease %d had the TTL %d near revision %d", id, ttl, state.revision())
                    .isTrue();
        });
    }
}
