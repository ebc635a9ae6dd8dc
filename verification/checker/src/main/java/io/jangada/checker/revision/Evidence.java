// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.KeyValue;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Seen;
import io.jangada.checker.history.Watch;
import io.jangada.checker.history.WatchResponse;
import io.jangada.checker.watch.Told;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The versions and events that clients saw for the revisions that no response acknowledged. Belongs
 * to one thread.
 */
final class Evidence {
    private final Ledger ledger;
    /**
     * For each such revision, the versions that clients saw. A key can have several, because a
     * transaction can contain several writes of it.
     */
    private final Map<Long, Set<KeyValue>> versions = new HashMap<>();
    private final List<Account> accounts = new ArrayList<>();
    private final Lineage lineage;
    /** For the revision examined last: the events of each watcher that must have received them. */
    private List<Slice> slices = List.of();
    private long slicesRevision;

    /** The events that a watcher received, by revision. */
    private record Account(Told told, Map<Long, List<Event>> events) {
        Account {
            events = Map.copyOf(events);
        }
    }

    /** The events of one revision that a watcher received. */
    private record Slice(Watch watch, List<Event> events) {
        Slice {
            events = List.copyOf(events);
        }
    }

    Evidence(Ledger ledger) {
        this.ledger = ledger;
        lineage = new Lineage(ledger);
        if (ledger.holeCount() > 0) {
            Seen.versions(ledger.history(), this::note);
            ledger.history().watches().forEach(this::note);
        }
    }

    /** Whether {@code events} agree with everything that clients saw of {@code revision}. */
    boolean fits(long revision, List<Event> events) {
        Set<KeyValue> made = new HashSet<>();
        Set<Bytes> changed = new HashSet<>();
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            Bytes key = event.kv().key();
            if (lineage.isUnchanged(key, revision)
                    || (changed.add(key) && !lineage.mayFollow(event))) {
                return false;
            }
            made.add(event.kv());
        }
        return made.containsAll(versions.getOrDefault(revision, Set.of()))
                && agreesWithWatchers(revision, events);
    }

    /**
     * A quick test, without carrying out {@code request}: whether the request can have written the
     * versions that clients saw of {@code revision}.
     */
    boolean mayFit(long revision, Request request) {
        if (request instanceof Request.Put put && lineage.isUnchanged(put.key(), revision)) {
            return false;
        }
        Set<KeyValue> shown = versions.getOrDefault(revision, Set.of());
        if (shown.isEmpty()) {
            return true;
        }
        return switch (request) {
            case Request.Put put -> {
                KeyValue version = shown.iterator().next();
                yield shown.size() == 1 && version.key().equals(put.key())
                        && version.value().equals(put.value()) && version.lease() == put.lease();
            }
            case Request.Txn _ -> true;
            case Request.DeleteRange _ -> false; // A deletion writes no version.
            case Request.LeaseRevoke _ -> false;
            case Request.Range _ -> false;
            case Request.Compact _ -> false;
            case Request.LeaseGrant _ -> false;
            case Request.LeaseKeepAlive _ -> false;
        };
    }

    /** Calls {@code each} for every version that clients saw of an unacknowledged revision. */
    void forEachVersion(BiConsumer<Long, KeyValue> each) {
        versions.forEach((revision, shown) -> shown
                .forEach(version -> each.accept(revision, version)));
    }

    /** Returns the keys whose deletion at {@code revision} a watcher saw. */
    List<Bytes> deletedKeys(long revision) {
        List<Bytes> keys = new ArrayList<>();
        for (Slice slice : slices(revision)) {
            for (Event event : slice.events()) {
                if (event.kind() == Event.Kind.DELETE) {
                    keys.add(event.kv().key());
                }
            }
        }
        return keys;
    }

    private boolean agreesWithWatchers(long revision, List<Event> events) {
        for (Slice slice : slices(revision)) {
            if (!Told.match(Told.wanted(slice.watch().request(), events), slice.events())) {
                return false;
            }
        }
        return true;
    }

    private List<Slice> slices(long revision) {
        if (revision != slicesRevision) {
            slicesRevision = revision;
            slices = accounts.stream().filter(each -> each.told().covers(revision))
                    .map(each -> new Slice(each.told().watch(),
                            each.events().getOrDefault(revision, List.of())))
                    .toList();
        }
        return slices;
    }

    private void note(KeyValue version) {
        if (isHole(version.modRevision())) {
            versions.computeIfAbsent(version.modRevision(), _ -> new HashSet<>())
                    .add(version);
        }
    }

    private void note(Watch watch) {
        Map<Long, List<Event>> events = new HashMap<>();
        for (WatchResponse response : watch.responses()) {
            if (response instanceof WatchResponse.Events some) {
                for (Event event : some.events()) {
                    if (isHole(event.revision())) {
                        events.computeIfAbsent(event.revision(), _ -> new ArrayList<>())
                                .add(event);
                    }
                }
            }
        }
        accounts.add(new Account(Told.of(watch), events));
    }

    private boolean isHole(long revision) {
        return revision > ledger.base() && revision <= ledger.last()
                && ledger.claim(revision) == Ledger.HOLE;
    }
}
