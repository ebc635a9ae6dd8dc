// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.client;

import io.jangada.checker.history.Bytes;
import io.jangada.checker.history.Compare;
import io.jangada.checker.history.KeyRange;
import io.jangada.checker.history.Request;
import io.jangada.checker.history.Response;
import io.jangada.simulation.internal.seed.Chance;
import java.util.ArrayList;
import java.util.List;

/** Draws the requests of one client. They use the revisions and the leases that the client has seen. */
public final class RandomRequests {
    private static final long TTL_SECONDS_MAX = 10;

    private final Chance chance;
    private final long id;
    private final long keyCount;
    private final KeyRange all;
    private final List<Long> leases = new ArrayList<>();
    private long written;
    private long seenRevision = 1;

    /** The keys begin with {@code key}. Lists and range deletions use {@code all}. */
    public RandomRequests(Chance chance, long id, long keyCount, KeyRange all) {
        this.chance = chance;
        this.id = id;
        this.keyCount = keyCount;
        this.all = all;
    }

    /** The client's leases, of which some may have expired. */
    public List<Long> leases() {
        return List.copyOf(leases);
    }

    /** Notes the revision and the lease of a response. */
    public void learn(Response response) {
        seenRevision = Math.max(seenRevision, response.revision());
        if (response instanceof Response.LeaseGrant granted) {
            leases.add(granted.lease());
        }
        if (response instanceof Response.Refused refused
                && refused.reason() == Response.Reason.LEASE_NOT_FOUND && !leases.isEmpty()) {
            leases.removeFirst();
        }
    }

    /** Draws a request of any kind. */
    public Request next() {
        int kind = chance.between(0, 99);
        if (kind < 35) {
            return put();
        }
        if (kind < 65) {
            return new Request.Range(KeyRange.of(key()), 0, 0, Request.Content.KEYS_AND_VALUES,
                    consistency());
        }
        if (kind < 72) {
            return new Request.Range(all,
                    chance.once(3) ? Math.max(1, seenRevision - chance.below(10)) : 0,
                    chance.once(2) ? chance.between(1, 5) : 0,
                    chance.once(5) ? Request.Content.COUNT : Request.Content.KEYS_AND_VALUES,
                    consistency());
        }
        if (kind < 80) {
            return new Request.DeleteRange(chance.once(10) ? all : KeyRange.of(key()),
                    chance.once(2));
        }
        if (kind < 92) {
            return txn();
        }
        if (kind < 94) {
            return new Request.Compact(Math.max(1, seenRevision - chance.below(20)));
        }
        if (kind < 98 || leases.isEmpty()) {
            return new Request.LeaseGrant(1 + chance.below(Long.MAX_VALUE),
                    1 + chance.below(TTL_SECONDS_MAX));
        }
        return new Request.LeaseRevoke(chance.oneOf(leases));
    }

    private Request.Consistency consistency() {
        return chance.once(5) ? Request.Consistency.SERIALIZABLE : Request.Consistency.LINEARIZABLE;
    }

    private Bytes key() {
        return Bytes.utf8("key" + chance.below(keyCount));
    }

    /** Draws a put with a unique value. */
    public Request.Put put() {
        String value = "c" + id + "-" + written++
                + "x".repeat(chance.once(8) ? chance.between(0, 2_000) : 0);
        long lease = !leases.isEmpty() && chance.once(6) ? chance.oneOf(leases) : 0;
        return new Request.Put(key(), Bytes.utf8(value), lease, chance.once(3));
    }

    /** Draws a transaction that writes a key, and lists all keys. The server must estimate its size before it proposes it. */
    public Request putAndList() {
        var list = new Request.Range(all, 0, 0, Request.Content.KEYS_AND_VALUES,
                Request.Consistency.LINEARIZABLE);
        return new Request.Txn(List.of(), List.of(put(), list), List.of());
    }

    private Request txn() {
        Bytes key = key();
        Compare compare = chance.once(3)
                ? Compare.number(key, Compare.Target.CREATE, Compare.Relation.EQUAL, 0)
                : Compare.number(key, Compare.Target.MOD, Compare.Relation.LESS,
                        seenRevision - chance.below(5));
        Request.Put put = put();
        List<Request.Op> success = new ArrayList<>(List.of(put));
        if (chance.once(2)) {
            success.add(new Request.Range(key()));
        }
        if (chance.once(3)) {
            Bytes other = key();
            if (!other.equals(put.key())) {
                success.add(new Request.DeleteRange(KeyRange.of(other), true));
            }
        }
        if (chance.once(2)) { // The last operation may be one that the store refuses.
            success.add(success.removeFirst());
        }
        if (chance.once(3)) {
            success.add(new Request.Txn(List.of(Compare.number(put.key(), Compare.Target.MOD,
                    Compare.Relation.GREATER, seenRevision - chance.below(5))),
                    List.of(new Request.Range(put.key())), List.of()));
        }
        return new Request.Txn(List.of(compare), success, List.of(new Request.Range(key)));
    }
}
