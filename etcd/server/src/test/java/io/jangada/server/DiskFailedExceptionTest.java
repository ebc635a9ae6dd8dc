// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.mvcc.backend.BackendException;
import io.jangada.mvcc.backend.CorruptBackendException;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.SlotFile;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalFailedException;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DiskFailedExceptionTest {
    private static final Path LOG = Path.of("/member/wal");
    private final IOException failed = new IOException("Input/output error");

    private static WalFailedException failedForce() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SlotFile file = SlotFile.open(disk, LOG.resolve("member"), 1, 100)) {
            disk.failForces(1);
            file.write(Bytes.utf8("x"));
            throw new AssertionError("written");
        } catch (WalFailedException told) {
            return told;
        }
    }

    @Test
    void diskFailureIsRecognizedAndNamesTheFile() throws IOException {
        assertThat(DiskFailedException.of(new IllegalStateException(failedForce())).orElseThrow())
                .hasMessageContaining(LOG.resolve("member").toString()).hasMessageContaining("EIO");
        assertThat(DiskFailedException.of(new BackendException("flush", failed))).isPresent();
        assertThat(DiskFailedException.of(new UncheckedIOException(failed))).isPresent();

        assertThat(DiskFailedException.of(new CorruptBackendException("read", failed))).isEmpty();
        assertThat(DiskFailedException.of(new IOException("another process runs"))).isEmpty();
        assertThat(DiskFailedException.of(new IllegalStateException("a bug"))).isEmpty();
    }

    @Test
    void restartMayHelpAfterADiskFailureButNotAfterDamage() throws IOException {
        assertThat(DiskFailedException.mayPass(StartErrors.because(failedForce()))).isTrue();
        assertThat(DiskFailedException.mayPass(StartErrors.because(failed))).isTrue();
        assertThat(DiskFailedException
                .mayPass(StartErrors.because(new BackendException("open", failed)))).isTrue();

        assertThat(DiskFailedException.mayPass(new StartException("it was removed"))).isFalse();
        assertThat(DiskFailedException.mayPass(
                StartErrors.because(new CorruptBackendException("open", failed)))).isFalse();
        MemoryDisk disk = new MemoryDisk();
        Wal.open(disk, LOG, WalConfig.DEFAULT, new WalIdentity(1, 2)).wal().close();
        assertThatThrownBy(() -> Wal.open(disk, LOG, WalConfig.DEFAULT, new WalIdentity(1, 3)))
                .satisfies(other -> assertThat(
                        DiskFailedException.mayPass(StartErrors.because(other))).isFalse());
    }
}
