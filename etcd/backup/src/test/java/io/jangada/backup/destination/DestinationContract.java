// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of each {@link Destination}. */
public abstract class DestinationContract {
    /** Opens this test's destination once more, as another process would. */
    protected abstract Destination open();

    /** From this size on, the destination stores a file's first bytes before it has the last ones. */
    protected abstract int largeBytes();

    protected abstract long unfinishedCount() throws IOException;

    private static byte[] bytes(int count, long seed) {
        byte[] bytes = new byte[count];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private static void assertHas(Destination destination, String name, byte[] expected)
            throws IOException {
        try (InputStream in = destination.read(name)) {
            assertThat(Arrays.mismatch(in.readAllBytes(), expected)).as("the first wrong byte")
                    .isEqualTo(-1);
        }
    }

    @Test
    void listsReadsAndDeletesFiles() throws IOException {
        try (Destination destination = open()) {
            assertThat(destination.folders()).isEmpty();
            assertThat(destination.files("a", "")).isEmpty();
            destination.create("a/10", _ -> {});
            destination.create("a/20", out -> out.write(bytes(5, 1)));
            destination.create("ab/30", out -> out.write(1));
            destination.create("a/deeper/40", out -> out.write(1));

            assertThat(destination.folders()).containsExactlyInAnyOrder("a", "ab");
            assertThat(destination.files("a", "")).isEqualTo(Map.of("10", 0L, "20", 5L));
            assertThat(destination.files("a", "10")).containsOnlyKeys("20");
            assertThat(destination.files("a", "2")).containsOnlyKeys("20");
            assertHas(destination, "a/10", new byte[0]);
            assertHas(destination, "a/20", bytes(5, 1));

            destination.delete("a/20");
            destination.delete("a/20");
            assertThat(destination.files("a", "")).containsOnlyKeys("10");
            assertThatThrownBy(() -> destination.read("a/20"))
                    .isInstanceOf(NoSuchFileException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void creatorThatFinishesSecondChangesNothing(boolean isLarge) throws IOException {
        try (Destination slow = open(); Destination quick = open()) {
            assertThatThrownBy(() -> slow.create("a/1", out -> {
                out.write(new byte[isLarge ? largeBytes() : 1]);
                assertThat(quick.files("a", "")).isEmpty();
                quick.create("a/1", other -> other.write(bytes(9, 2)));
            })).isInstanceOf(FileAlreadyExistsException.class);

            assertHas(slow, "a/1", bytes(9, 2));
            assertThat(unfinishedCount()).isZero();
        }
    }

    @Test
    void oneOfTwoSimultaneousCreatorsWins() throws Exception {
        try (Destination first = open();
                Destination second = open();
                var thread = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < 10; round++) {
                String name = round + "/file";
                Phaser together = new Phaser(2);
                Future<Boolean> other = thread
                        .submit(() -> wins(second, name, bytes(9, 2), together));
                boolean hasWon = wins(first, name, bytes(9, 1), together);

                assertThat(other.get()).isNotEqualTo(hasWon);
                assertHas(first, name, bytes(9, hasWon ? 1 : 2));
            }
        }
    }

    private static boolean wins(Destination destination, String name, byte[] bytes, Phaser together)
            throws IOException {
        try {
            destination.create(name, out -> {
                out.write(bytes);
                together.arriveAndAwaitAdvance();
            });
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        } finally {
            together.forceTermination();
        }
    }

    @Test
    void interruptedCreationLeavesNothing() throws IOException {
        try (Destination destination = open()) {
            Throwable failure = catchThrowable(() -> destination.create("a/1", out -> {
                out.write(new byte[largeBytes()]);
                Thread.currentThread().interrupt();
            }));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(failure).isInstanceOf(IOException.class);
            assertThat(destination.files("a", "")).isEmpty();
            assertThat(unfinishedCount()).isZero();
        }
    }

    @Test
    void deletesOnlyTheUnfinishedFilesOfOthersInOneFolder() throws IOException {
        byte[] large = bytes(largeBytes(), 1);
        try (Destination writer = open(); Destination other = open()) {
            writer.create("ab/1", out -> {
                out.write(large);
                writer.deleteUnfinished("ab");
                other.deleteUnfinished("a");
                assertThat(unfinishedCount()).isOne();
            });
            assertThatThrownBy(() -> writer.create("ab/2", out -> {
                out.write(large);
                other.deleteUnfinished("ab");
                assertThat(unfinishedCount()).isZero();
            })).isExactlyInstanceOf(IOException.class);

            assertThat(other.files("ab", "")).containsOnlyKeys("1");
            assertHas(other, "ab/1", large);
        }
    }
}
