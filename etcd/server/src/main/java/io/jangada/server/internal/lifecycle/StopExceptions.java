// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import java.util.Optional;
import java.util.function.Function;

/**
 * Makes the exceptions that tell a member's owner to start it again. Only the server's first package can construct them. Immutable.
 *
 * @param rebuildNeeded the exception for a member that must be rebuilt
 * @param diskFailed the exception for a failure; empty if its cause is not the disk
 */
public record StopExceptions(Function<RebuildReason, Exception> rebuildNeeded,
        Function<Throwable, Optional<? extends Exception>> diskFailed) {}
