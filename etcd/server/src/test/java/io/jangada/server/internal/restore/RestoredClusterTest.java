// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restores with the token and the URLs of the old cluster, which give the new cluster the same IDs. */
@Tag("thorough")
class RestoredClusterTest {
    private static final String OTHER_CLUSTER = "belong to different clusters";
    private static final String OTHER_RESTORE = "belong to different restores of the same snapshot";

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    /** A snapshot of some other cluster, with one key. */
    private Path snapshot() throws Exception {
        try (Machines other = new Machines(folder, 1)) {
            other.serve(0);
            other.put(0, "a", "saved");
            other.stop(0);
            Path file = other.save(0);
            other.wipe(0);
            return file;
        }
    }

    @Test
    void oldMemberThatReturnsIsRefusedUntilItIsWiped() throws Exception {
        Path file = snapshot();
        try (Machines machines = new Machines(folder, 3)) {
            machines.serve(0, 1, 2);
            machines.put(2, "a", "old");
            long cluster = machines.memberList(0).getHeader().getClusterId();
            machines.stop(0, 1, 2);
            machines.restore(file, 0, 1);
            machines.serve(0, 1);
            machines.put(0, "b", "new");

            machines.start(2);
            machines.awaitRefusal(2, OTHER_CLUSTER);
            machines.awaitRefusal(0, OTHER_CLUSTER);
            machines.put(1, "c", "later");
            assertThat(machines.values(0)).containsExactly("saved", "new", "later");
            assertThat(machines.status(2).leader()).isZero();
            assertThat(machines.memberList(0).getHeader().getClusterId()).isEqualTo(cluster);

            machines.add(3, 0, true);
            machines.stop(2);
            machines.wipe(2);
            machines.serve(2);
            assertThat(machines.values(2)).containsExactly("saved", "new", "later");
        }
    }

    @Test
    void twoClustersBecomeOneAndABackupHasTheOthersWrites() throws Exception {
        try (Machines machines = new Machines(folder, 1)) {
            machines.serve(0);
            machines.put(0, "a", "common");
            machines.add(1, 0, false);
            machines.stop(0, 1);
            ForcedCluster.begin(machines.config(0));
            ForcedCluster.begin(machines.config(1));
            machines.serve(0, 1);
            machines.put(0, "b", "chosen");
            machines.put(1, "b", "given up");

            machines.stop(1);
            Path backup = machines.save(1);
            Files.move(machines.config(1).dataDir(), folder.resolve("away"));
            machines.add(1, 0, false);

            assertThat(machines.values(1)).containsExactly("common", "chosen");
            machines.stop(0, 1);
            machines.restore(backup, 0);
            machines.serve(0);
            assertThat(machines.values(0)).containsExactly("common", "given up");
        }
    }

    @Test
    void memberThatIsRestoredBesideTheOldOnesIsNotRepaired() throws Exception {
        Path file = snapshot();
        try (Machines machines = new Machines(folder, 3)) {
            machines.serve(0, 1, 2);
            machines.put(0, "a", "old");

            machines.stop(0);
            machines.restore(file, 0);
            machines.start(0);
            machines.awaitRefusal(0, OTHER_CLUSTER);
            assertThat(machines.server(0).ready()).isNotDone();

            machines.stop(1);
            machines.wipe(1);
            assertThatThrownBy(() -> machines.start(1)).isInstanceOf(StartException.class)
                    .hasMessageContaining("the other members belong to different clusters");

            machines.stop(2);
            machines.restore(file, 1, 2);
            machines.serve(1, 2);
            assertThat(machines.values(2)).containsExactly("saved");
        }
    }

    @Test
    void secondRestoreOfTheSameFileIsAnotherCluster() throws Exception {
        Path file = snapshot();
        try (Machines machines = new Machines(folder, 3)) {
            machines.restore(file, 0, 1, 2);
            machines.serve(0, 1);
            machines.serve(2);
            machines.put(0, "a", "first");

            machines.stop(0);
            machines.restore(file, 0);
            machines.start(0);
            machines.awaitRefusal(0, OTHER_RESTORE);
            assertThat(machines.server(0).ready()).isNotDone();

            machines.stop(1, 2);
            machines.restore(file, 1);
            machines.serve(1);
            machines.start(2);
            machines.awaitRefusal(2, OTHER_RESTORE);
            machines.put(0, "b", "second");
            assertThat(machines.values(1)).containsExactly("saved", "second");
            assertThat(machines.status(2).leader()).isZero();
        }
    }

    @Test
    void eachRestoreDrawsItsOwnHistoryId() throws Exception {
        Path file = snapshot();
        try (Machines machines = new Machines(folder, 1)) {
            long first = restoredHistory(machines, file);

            assertThat(restoredHistory(machines, file)).isNotIn(first, 0L);
        }
    }

    private long restoredHistory(Machines machines, Path file) throws Exception {
        machines.restore(file, 0);
        machines.serve(0);
        machines.put(0, "b", "new");
        machines.stop(0);
        Path export = Files.createTempFile(folder, "export", "");
        return MemberExport.export(machines.config(0), export).origin().history();
    }

    @Test
    void wipedMemberJoinsAlsoIfItStartsBeforeTheOthers() throws Exception {
        Path file = snapshot();
        try (Machines machines = new Machines(folder, 3)) {
            machines.restore(file, 0, 1, 2);
            machines.serve(0, 1, 2);
            machines.stop(0, 1, 2);
            machines.wipe(2);
            machines.start(2);
            machines.stop(2);

            machines.serve(2, 0, 1);
            assertThat(machines.values(2)).containsExactly("saved");
        }
    }

    @Tag("thorough")
    @Test
    void survivorThatWasRebuiltIsSavedAndRestored() throws Exception {
        try (Machines machines = new Machines(folder, 3)) {
            machines.serve(0, 1, 2);
            machines.put(0, "a", "before");
            machines.stop(2);
            Files.writeString(machines.config(2).dataDir().resolve("member/db/CURRENT"),
                    "damaged\n");
            machines.serve(2);
            machines.put(2, "b", "after");
            machines.stop(0, 1, 2);

            machines.restore(machines.save(2), 0, 1);

            machines.serve(0, 1);
            assertThat(machines.values(0)).containsExactly("before", "after");
        }
    }
}
