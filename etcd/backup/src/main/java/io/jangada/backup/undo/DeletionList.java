// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.undo;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Prints deletions, the newest first. It merges those of the cluster with those that a backup adds. A large backup takes long to search,
 * so each line appears as soon as it is known.
 */
final class DeletionList {
    private final Deque<Deletion> ofCluster;
    private final int countMax;
    private final Consumer<String> out;
    private int count;
    private boolean awaitsNamespace;

    DeletionList(List<Deletion> newestFirst, int countMax, Consumer<String> out) {
        ofCluster = new ArrayDeque<>(newestFirst);
        this.countMax = countMax;
        this.out = out;
    }

    /** Also lists the last deletion of the Namespace object if it lies beyond the limit. */
    void includeNamespace() {
        awaitsNamespace = true;
    }

    boolean isFull() {
        return count >= countMax && !awaitsNamespace;
    }

    /** Prints the cluster's deletions after {@code revision}, for which the backup has no time. */
    void descendTo(long revision) {
        while (!ofCluster.isEmpty() && ofCluster.getFirst().revision() > revision) {
            print(ofCluster.remove(), "", "");
        }
    }

    /** Adds a deletion of the backup. If the cluster has it too, an undo needs neither the backup nor its {@code flags}. */
    void add(Deletion deletion, String time, String flags) {
        descendTo(deletion.revision());
        // A Namespace began to terminate earlier, and the cluster may have compacted that.
        print(deletion, " " + time,
                ofCluster.remove(deletion) && !deletion.hasNamespace() ? "" : " " + flags);
    }

    void finish() {
        descendTo(0);
        if (count == 0) {
            out.accept("found no deletion");
        } else if (count >= countMax) {
            out.accept("To see older deletions, set --limit to more than " + countMax + ".");
        }
        if (awaitsNamespace) {
            out.accept("No deletion of the Kubernetes Namespace object itself was found.");
        }
    }

    private void print(Deletion deletion, String time, String flags) {
        if (count < countMax || (awaitsNamespace && deletion.hasNamespace())) {
            awaitsNamespace &= !deletion.hasNamespace();
            count++;
            out.accept("revision " + deletion.revision() + " deleted "
                    + Tally.keys(deletion.count()) + time + ": " + deletion.samples());
            out.accept((deletion.hasNamespace()
                    ? "  this deleted the Namespace; restore it"
                    : "  undo it and all later ones") + " with: --at "
                    + (deletion.revision() - 1)
                    + flags);
        }
    }
}
