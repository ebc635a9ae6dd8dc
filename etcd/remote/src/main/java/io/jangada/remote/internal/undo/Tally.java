// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.undo;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.remote.internal.output.GoText;
import java.util.function.Consumer;

/** Counts what happens to the keys. It names each key that is overwritten or left out, and the first ones that are put back. */
final class Tally {
    private static final int PUT_BACK_NAMED_MAX = 20;

    enum Fate {
        PUT_BACK("put back"), OVERWRITE("overwrite"), SAME("already as they were"), CREATED(
                "keep, created later"), CONFLICT("keep, changed later"), LEASE_ENDED(
                        "leave out, lease has ended"), REFUSED("leave out, refused");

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
            out.accept("  " + fate.words + ": more keys, which the plan only counts");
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

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
