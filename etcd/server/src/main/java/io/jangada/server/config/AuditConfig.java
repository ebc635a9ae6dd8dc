// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import io.jangada.server.internal.paths.RealPaths;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The audit log of a member: {@code --audit-log}. docs/server/audit.md describes its lines. Immutable. */
public final class AuditConfig {
    private final String output;
    private final boolean includesReads;
    private final @Nullable LogRotation rotation;

    private AuditConfig(String output, boolean includesReads, @Nullable LogRotation rotation) {
        this.output = output;
        this.includesReads = includesReads;
        this.rotation = rotation;
    }

    /**
     * An audit log without reads and without rotation.
     *
     * @param output {@code stdout}, {@code stderr} or the path of a file
     * @throws ConfigException if {@code output} is empty, a list, or not a valid path
     */
    public static AuditConfig to(String output) throws ConfigException {
        if (output.isBlank() || output.contains(",")) {
            throw new ConfigException("--audit-log is \"" + output
                    + "\", must be one output: stdout, stderr or a file path without a comma");
        }
        AuditConfig config = new AuditConfig(output, false, null);
        try {
            var _ = config.file();
        } catch (InvalidPathException malformed) {
            throw new ConfigException("--audit-log is not a valid path: " + malformed.getMessage());
        }
        return config;
    }

    /** Parses {@code flags}; empty without an audit log. */
    static Optional<AuditConfig> of(FlagValues flags) throws ConfigException {
        boolean includesReads = flags.bool("audit-log-reads");
        if (flags.text("audit-log").isEmpty()) {
            if (includesReads) {
                throw new ConfigException("--audit-log-reads needs --audit-log");
            }
            return Optional.empty();
        }
        AuditConfig config = to(flags.text("audit-log")).withReads(includesReads);
        for (String other : LogRotation.outputs(flags)) {
            if (LogRotation.isFile(other) && config.isIn(to(other).file().orElseThrow())) {
                throw new ConfigException("--audit-log and --log-outputs both name " + other
                        + ": give the audit log a file of its own");
            }
        }
        return Optional.of(LogRotation.of(flags).map(config::withRotation).orElse(config));
    }

    private boolean isIn(Path other) {
        return file().filter(own -> RealPaths.isSameFile(own, other)).isPresent();
    }

    /** The output, as it was given. */
    public String output() {
        return output;
    }

    /** The file; empty if the output is a standard stream. */
    public Optional<Path> file() {
        return LogRotation.isFile(output)
                ? Optional.of(Path.of(output).toAbsolutePath())
                : Optional.empty();
    }

    /** Whether permitted reads get a line too: {@code --audit-log-reads}. Default: false. */
    public boolean includesReads() {
        return includesReads;
    }

    /** This configuration with another {@link #includesReads}. */
    public AuditConfig withReads(boolean value) {
        return new AuditConfig(output, value, rotation);
    }

    /** How the file is rotated. Default: empty, so the file grows without a limit. */
    public Optional<LogRotation> rotation() {
        return Optional.ofNullable(rotation);
    }

    /** This configuration with another {@link #rotation}. */
    public AuditConfig withRotation(LogRotation value) {
        return new AuditConfig(output, includesReads, value);
    }
}
