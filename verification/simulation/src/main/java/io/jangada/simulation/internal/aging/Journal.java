// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.aging;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import io.jangada.simulation.internal.kit.Testbed;
import java.util.function.BiConsumer;

/**
 * The state of an {@link AgingGroup}: all its commands in one text, which is also the result of each. So two results belong to one history
 * if, and only if, one begins with the other.
 */
final class Journal implements MemoryState<String> {
    /** A command that only fills the log. */
    static final Bytes BALLAST = Bytes.wrap(new byte[Testbed.COMMAND_BYTES_MAX]);
    private static final String SPLIT = " split ";

    private final BiConsumer<Long, String> splits;
    private String text = "";

    /** @param splits gets the number and the first state of each child */
    Journal(BiConsumer<Long, String> splits) {
        this.splits = splits;
    }

    /** Each write to {@code group} begins with this text. */
    static String prefix(long group) {
        return " g" + group + "w";
    }

    static Bytes split(long child) {
        return Bytes.utf8(SPLIT + child);
    }

    String text() {
        return text;
    }

    @Override
    public String apply(Bytes command) {
        if (command.size() < BALLAST.size()) {
            String line = command.toUtf8();
            text += line + ";";
            if (line.startsWith(SPLIT)) {
                splits.accept(Long.parseLong(line.substring(SPLIT.length())), text);
            }
        }
        return text;
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(text);
    }

    @Override
    public void load(Bytes saved) {
        text = saved.toUtf8();
    }
}
