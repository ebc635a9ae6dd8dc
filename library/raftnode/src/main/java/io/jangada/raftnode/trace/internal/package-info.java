/** Exposes a running group's internal state to the server. It is not API, and may change in any release. */
@NullMarked
package io.jangada.raftnode.trace.internal;

import org.jspecify.annotations.NullMarked;
