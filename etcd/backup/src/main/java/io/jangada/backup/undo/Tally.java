// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Counts what happens to the keys. It names only the first of the keys that simply return. */
final class Tally {
    private static final int PUT_BACK_NAMED_MAX = 20;

    enum Fate {
        /** The key was deleted, and nothing else happened to it. */
        PUT_BACK("put back"),
        /** The key had changed between the moment and its deletion. */
        PUT_BACK_OLDER("put back, without its later changes"),
        /** The key's lease is alive, so its owner may have deleted it on purpose. */
        PUT_BACK_LEASED("put back with its lease, may be a released lock"),
        /** The value of the moment has a {@code deletionTimestamp}. */
        PUT_BACK_TERMINATING("put back, but Kubernetes was already deleting it"),
        /** The user has chosen to replace the key's later writes. */
        OVERWRITE("overwrite"),
        /** The key has the value and lease of the moment. */
        SAME("already as they were"),
        /** The key exists now, but not at the moment. */
        CREATED("keep, created later"),
        /** The key exists neither now nor at the moment. */
        CREATED_AND_DELETED("leave out, created later and deleted"),
        /** The key has another value or lease. */
        CONFLICT("keep, changed later"),
        /** The key was deleted, created, and deleted again. */
        DELETED_AGAIN("skip, written again after its deletion"),
        /** The same, but between the last check and the transaction. */
        RACED("put back, but a client had just written and deleted it"),
        /** See {@link Verdict#LEASE_ENDED}. */
        LEASE_ENDED("leave out, lease has ended"),
        /** The key had or has a living lease, and the user has not asked for such keys. */
        LEASED("leave out, has a lease"),
        /** The same for a Kubernetes Event, which would soon expire anyway. */
        EVENT("leave out, Kubernetes Event"),
        /** See {@link Refused}. */
        REFUSED("leave out, refused");

        private final String words;

        Fate(String words) {
            this.words = words;
        }
    }

    private final Multiset<Fate> counts = EnumMultiset.create(Fate.class);
    private final Consumer<String> out;

    Tally(Consumer<String> out) {
        this.out = out;
    }

    void add(Fate fate, KeyValue key) {
        counts.add(fate);
        if (fate != Fate.PUT_BACK || count(fate) <= PUT_BACK_NAMED_MAX) {
            out.accept(line(fate, key));
        } else if (count(fate) == PUT_BACK_NAMED_MAX + 1) {
            out.accept("  " + fate.words
                    + ": (the remaining keys are not listed; see the totals below)");
        }
    }

    void addUnnamed(Fate fate, long count) {
        counts.add(fate, Math.toIntExact(count));
    }

    void addRefused(KeyValue key, Refused refused) {
        counts.add(Fate.REFUSED);
        out.accept(line(Fate.REFUSED, key) + " (" + refused.getMessage() + ")");
    }

    private static String line(Fate fate, KeyValue key) {
        return "  " + fate.words + ": " + GoText.quoted(key.getKey());
    }

    int count(Fate fate) {
        return counts.count(fate);
    }

    void printCounts() {
        counts.elementSet()
                .forEach(fate -> out.accept("  " + keys(count(fate)) + ": " + fate.words));
    }

    /**
     * Prints the {@code result}.
     *
     * @throws CommandFailure if a key needs the user's attention
     */
    void report(String result) {
        int ended = count(Fate.LEASE_ENDED);
        out.accept(result
                + (ended == 0 ? "" : "; left out " + keys(ended) + " whose lease has ended"));
        List<String> problems = new ArrayList<>();
        if (count(Fate.REFUSED) > 0) {
            problems.add("the cluster has refused " + keys(count(Fate.REFUSED)));
        }
        if (count(Fate.DELETED_AGAIN) > 0) {
            problems.add("skipped " + keys(count(Fate.DELETED_AGAIN))
                    + " that a client later recreated and then deleted. To restore those too, rerun the command"
                    + " with --ignore-history");
        }
        if (count(Fate.LEASED) > 0) {
            problems.add("left out " + keys(count(Fate.LEASED))
                    + " with a lease, which may be a lock that its holder has released. To restore those too, rerun"
                    + " the command with --with-leases");
        }
        if (count(Fate.CONFLICT) > 0) {
            problems.add("kept the later writes to " + keys(count(Fate.CONFLICT))
                    + ". To replace them with the"
                    + " old values, rerun the command with --overwrite");
        }
        String heading = problems.isEmpty() ? "" : "not all keys are back: ";
        if (count(Fate.RACED) > 0) {
            problems.add("restored " + keys(count(Fate.RACED))
                    + " that a client had written and deleted while this command was running. If you do not want"
                    + " those keys, delete them again");
        }
        if (!problems.isEmpty()) {
            throw CommandFailure.error(heading + String.join("; ", problems));
        }
    }

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
