// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.status.internal.DirectoryProbe;
import io.jangada.raftnode.status.internal.RecordedEntry;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A command or a timer, with the result that a member's state has returned.
 *
 * @param text the result when it was returned; the object may change later
 */
record AppliedCommand(RecordedEntry command, @Nullable Object result, String text) {
    AppliedCommand(RecordedEntry command, @Nullable Object result) {
        this(command, result, ResultText.of(result));
    }

    /** Applies the command again, and describes a different result. */
    Optional<String> replay(DirectoryProbe state) throws IOException {
        return differenceOf(new AppliedCommand(command, state.apply(command)));
    }

    /** Describes the result of {@code again}, which is the same command, if it differs. */
    Optional<String> differenceOf(AppliedCommand again) {
        return again.text.equals(text) || Objects.deepEquals(again.result, result)
                ? Optional.empty()
                : Optional.of("the command at index " + command.index() + " returns " + again.text
                        + " instead of " + text);
    }
}
