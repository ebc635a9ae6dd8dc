// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.revision;

import io.jangada.checker.etcd.Effects;
import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Event;
import io.jangada.checker.history.History;
import io.jangada.checker.history.KeyValue;
import io.jangada.checker.history.Operation;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.checker.history.Seen;
import io.jangada.checker.history.Watch;
import io.jangada.checker.history.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The versions of each key that clients saw at any revision, and how long each of them certainly
 * lasted. They limit which other versions can have existed in between. Immutable once made.
 */
final class Lineage {
    /** For each key, its versions by revision. */
    private final Map<Bytes, TreeMap<Long, Shown>> versions = new HashMap<>();

    /**
     * A version that a client saw.
     *
     * @param version the version; the first one if the revision wrote the key several times
     * @param lastRevision the last revision at which a client saw it as the current version
     */
    private record Shown(KeyValue version, long lastRevision) {
        Shown and(Shown that) {
            boolean isFirst = version.createRevision() < that.version.createRevision()
                    || (version.createRevision() == that.version.createRevision()
                            && version.version() <= that.version.version());
            return new Shown(isFirst ? version : that.version,
                    Math.max(lastRevision, that.lastRevision));
        }
    }

    Lineage(Ledger ledger) {
        if (ledger.holeCount() == 0) {
            return;
        }
        History history = ledger.history();
        Seen.versions(history, version -> note(version, version.modRevision()));
        for (Operation operation : history.operations()) {
            Response response = operation.response();
            note(operation.request(), response, Effects.madeRevision(response)
                    ? response.revision() - 1
                    : response.revision());
        }
        for (Watch watch : history.watches()) {
            for (WatchResponse response : watch.responses()) {
                if (response instanceof WatchResponse.Events told) {
                    told.events().forEach(event -> note(event.prevKv(), event.revision() - 1));
                }
            }
        }
    }

    /**
     * Whether {@code revision} certainly did not change {@code key}: a client saw an older version
     * at that revision or later.
     */
    boolean isUnchanged(Bytes key, long revision) {
        TreeMap<Long, Shown> known = versions.get(key);
        Map.Entry<Long, Shown> before = known == null ? null : known.lowerEntry(revision);
        return before != null && before.getValue().lastRevision() >= revision;
    }

    /**
     * Whether the next version that a client saw can follow {@code change}, which is the last
     * change of its key at its revision.
     */
    boolean mayFollow(Event change) {
        long revision = change.revision();
        TreeMap<Long, Shown> known = versions.get(change.kv().key());
        Map.Entry<Long, Shown> after = known == null ? null : known.higherEntry(revision);
        if (after == null || after.getValue().version().createRevision() > revision) {
            return true;
        }
        KeyValue next = after.getValue().version();
        return change.kind() == Event.Kind.PUT
                && change.kv().createRevision() == next.createRevision()
                && change.kv().version() < next.version();
    }

    /**
     * Notes the versions in a response. {@code present} is the store's revision before the request
     * changed anything.
     */
    private void note(Request request, Response response, long present) {
        if (response instanceof Response.Range told && request instanceof Request.Range asked) {
            long at = asked.revision() > 0 ? asked.revision() : present;
            told.kvs().forEach(version -> note(version, at));
        } else if (response instanceof Response.Put told) {
            note(told.prevKv(), present);
        } else if (response instanceof Response.DeleteRange told) {
            told.prevKvs().forEach(version -> note(version, present));
        } else if (response instanceof Response.Txn told && request instanceof Request.Txn asked) {
            List<Request.Op> ops = told.succeeded() ? asked.success() : asked.failure();
            for (int i = 0; i < Math.min(ops.size(), told.responses().size()); i++) {
                note(ops.get(i), told.responses().get(i), present);
            }
        }
    }

    private void note(KeyValue version, long lastRevision) {
        if (version.isPresent() && version.modRevision() <= lastRevision) {
            versions.computeIfAbsent(version.key(), _ -> new TreeMap<>()).merge(
                    version.modRevision(), new Shown(version, lastRevision), Shown::and);
        }
    }
}
