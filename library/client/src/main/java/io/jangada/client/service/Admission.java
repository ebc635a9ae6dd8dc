// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Arguments;
import io.jangada.raft.model.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The decision of a {@link ClientHook} on a command. Immutable. */
public final class Admission {
    private final Bytes command;
    private final int version;
    private final @Nullable String refusal;

    private Admission(Bytes command, int version, @Nullable String refusal) {
        this.command = command;
        this.version = version;
        this.refusal = refusal;
    }

    /**
     * Proposes {@code command} in place of the client's bytes, if all members know {@code version} of the program.
     *
     * @throws IllegalArgumentException if the version is below 1
     */
    public static Admission propose(Bytes command, int version) {
        return new Admission(requireNonNull(command, "command"),
                Arguments.within("version", version, 1, Integer.MAX_VALUE), null);
    }

    /** Refuses the command. The client gets {@code reason}, and does not try another host. */
    public static Admission refuse(String reason) {
        return new Admission(Bytes.EMPTY, 1, requireNonNull(reason, "reason"));
    }

    /** The reason, if the command is refused. */
    public Optional<String> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** The bytes to propose; none after a refusal. */
    public Bytes command() {
        return command;
    }

    /** The version that all members must know. */
    public int version() {
        return version;
    }
}
