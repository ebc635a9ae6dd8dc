// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A view of the groups that have started on a host, including those that have stopped since. Thread-safe.
 *
 * @param <P> the part of each group that the view shows
 */
public interface Groups<P> {
    @Nullable
    P get(long group);

    Stream<P> stream();

    /** The groups, in a new list. */
    List<P> all();

    boolean isEmpty();
}
