// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.NewerVersionException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The replicated state: the flags that are on. Only the apply loop calls it, so it needs no lock. */
final class Flags implements MemoryState<Boolean> {
    private static final int SNAPSHOT_VERSION = 1;

    private final SortedSet<String> on = new TreeSet<>();
    private final int version;

    /** An empty state that knows the commands up to {@code version}. */
    Flags(int version) {
        this.version = version;
    }

    boolean isOn(String flag) {
        return on.contains(flag);
    }

    @Override
    public Boolean apply(Bytes command) {
        Change change = Change.decode(command, version);
        boolean value = switch (change.kind()) {
            case ON -> true;
            case OFF -> false;
            case TOGGLE -> !isOn(change.flag());
        };
        if (value) {
            on.add(change.flag());
        } else {
            on.remove(change.flag());
        }
        return value;
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(SNAPSHOT_VERSION + "\n" + String.join("\n", on));
    }

    @Override
    public void load(Bytes saved) {
        List<String> lines = saved.toUtf8().lines().toList();
        int found = Integer.parseInt(lines.getFirst());
        if (found > SNAPSHOT_VERSION) {
            throw new NewerVersionException("the snapshot", found, SNAPSHOT_VERSION);
        }
        on.clear();
        on.addAll(lines.subList(1, lines.size()));
    }
}
