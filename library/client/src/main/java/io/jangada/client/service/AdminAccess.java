// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.service;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Says who may administer the groups of a host through its {@link ClientService}. Immutable. */
public final class AdminAccess {
    /** Empty for loopback. */
    private final Set<String> commonNames;
    private final @Nullable Path exportDirectory;
    private final @Nullable Restart restart;

    /** Starts a group again after an operator has recovered it. */
    @FunctionalInterface
    public interface Restart {
        /**
         * Starts {@code group} as after a restart of the program, and serves its new node. The old state machine has had its last call: close
         * its storage, and make a new one on the same files. A background thread calls this method, which may block.
         */
        void start(long group) throws IOException;
    }

    private AdminAccess(Set<String> commonNames, @Nullable Path exportDirectory,
            @Nullable Restart restart) {
        this.commonNames = commonNames;
        this.exportDirectory = exportDirectory;
        this.restart = restart;
    }

    /** Every connection from a loopback address. That includes all users of this machine, and all clients of a proxy or a sidecar on it. */
    public static AdminAccess loopback() {
        return new AdminAccess(Set.of(), null, null);
    }

    /**
     * The callers whose certificates have one of these common names. The service must {@linkplain ClientService.Builder#tls demand}
     * certificates.
     *
     * @throws IllegalArgumentException if there is no name, or one is blank
     */
    public static AdminAccess certificates(Set<String> commonNames) {
        if (commonNames.isEmpty() || commonNames.stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException("commonNames is " + commonNames
                    + ", must have at least one name and no blank names");
        }
        return new AdminAccess(Set.copyOf(commonNames), null, null);
    }

    /** This access, with the right to write exports into {@code directory}. It must exist, and should hold nothing else. */
    public AdminAccess withExportDirectory(Path directory) {
        return new AdminAccess(commonNames, requireNonNull(directory, "directory"), restart);
    }

    /** This access, with a way to start a recovered group. Without one, the group stays stopped until your program starts it. */
    public AdminAccess withRestart(Restart value) {
        return new AdminAccess(commonNames, exportDirectory, requireNonNull(value, "restart"));
    }

    boolean needsCertificates() {
        return !commonNames.isEmpty();
    }

    boolean allows(Caller caller) {
        return needsCertificates()
                ? caller.commonName().filter(commonNames::contains).isPresent()
                : caller.address().getAddress().isLoopbackAddress();
    }

    Optional<Restart> restart() {
        return Optional.ofNullable(restart);
    }

    Optional<Path> exportDirectory() {
        return Optional.ofNullable(exportDirectory);
    }
}
