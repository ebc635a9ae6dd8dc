// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.log;

import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.rolling.RollingPolicy;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.TriggeringPolicyBase;
import ch.qos.logback.core.rolling.helper.CompressionMode;
import io.jangada.server.config.LogRotation;
import io.jangada.server.internal.logfiles.Backups;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Executor;

/**
 * Decides when the log file is full, and then moves it to its {@link Backups}. A file is full when it has reached the configured size, so
 * its last line may exceed that. Logback calls this class under its lock, so an executor does the slow work.
 */
final class RotationPolicy extends TriggeringPolicyBase<String> implements RollingPolicy {
    private final String path;
    private final long bytesMax;
    private final Backups backups;
    private final Executor background;

    /**
     * The policy for the file {@code path}.
     *
     * @param background runs one task at a time; may discard a task while another waits
     */
    RotationPolicy(String path, LogRotation rotation, InstantSource clock, Executor background) {
        this.path = path;
        this.background = background;
        bytesMax = (long) rotation.megabytesMax() << 20;
        backups = new Backups(Path.of(path), rotation, clock);
    }

    @Override
    public void start() {
        super.start();
        background.execute(this::cleanUp);
    }

    @Override
    public boolean isTriggeringEvent(File activeFile, String line) {
        return activeFile.length() >= bytesMax;
    }

    @Override
    public void rollover() {
        try {
            backups.add();
        } catch (IOException failed) {
            throw new RolloverFailure(
                    "log rotation failed: cannot rename " + path + "; check that its directory"
                            + " is writable",
                    failed);
        }
        background.execute(this::cleanUp);
    }

    private void cleanUp() {
        try {
            backups.cleanUp();
        } catch (IOException failed) {
            addWarn("cannot clean up the rotated log files of " + path, failed);
        }
    }

    @Override
    public String getActiveFileName() {
        return path;
    }

    @Override
    public CompressionMode getCompressionMode() {
        return CompressionMode.NONE;
    }

    @Override
    public void setParent(FileAppender<?> appender) {}
}
