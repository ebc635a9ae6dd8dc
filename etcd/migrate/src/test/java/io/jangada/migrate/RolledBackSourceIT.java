// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeRequest;
import io.jangada.api.etcd.KVGrpc;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.toolclient.fixture.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The source loses revisions that the target has, but seems to have run all the time. The target must keep its history. */
@Tag("thorough")
@Tag("moves")
class RolledBackSourceIT extends TwoClusters {
    private final Path folder;
    private final Path olderDisk;

    RolledBackSourceIT(@TempDir Path folder) throws IOException {
        super(folder);
        this.folder = folder;
        olderDisk = etcd.copyDisk();
        etcd.put("undone", "");
    }

    @Test
    void newFollowerRefusesARevertedMachine() throws IOException {
        List<KeyValue> before = etcd.keys().getKvsList();
        try (Route route = new Route(Route.Kind.SAME_RUN, etcd, folder)) {
            caughtUp(command("follow", etcd).through(route).start()).close();
            rollBackAndPass();

            assertThat(command("follow", etcd).through(route).start().fails())
                    .contains("different events up to revision 3");
        }
        assertThat(jangada.keys().getKvsList()).isEqualTo(before);
    }

    /* A compaction keeps the hashes from being compared. */
    @Test
    void newFollowerRefusesOtherEventsDespiteEqualKeys() throws IOException {
        delete("undone");
        caughtUp(command("follow", etcd).start()).close();
        etcd.startOn(olderDisk);
        etcd.compact(etcd.put("other", ""));
        delete("other");

        assertThat(command("follow", etcd).start().fails()).contains("different events");
    }

    private void delete(String key) {
        KVGrpc.newBlockingStub(etcd.asRoot()).deleteRange(
                DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    @Test
    void followerBehindAProxyReplaysNothingOfTheNewHistory() throws IOException {
        List<KeyValue> before = etcd.keys().getKvsList();
        try (Route route = new Route(Route.Kind.PROXY, etcd, folder)) {
            MoveCommand follower = caughtUp(command("follow", etcd).through(route).start());
            whileStopped(follower, () -> {
                rollBackAndPass();
                route.side().revision();
            });

            assertThat(follower.fails()).contains("may have been rolled back", "state: DIVERGED");
        }
        assertThat(jangada.keys().getKvsList()).isEqualTo(before);
    }

    /* The source dies just before the follower compares the events before a pause. */
    @Test
    void lostSourceIsNoRollback() {
        MoveCommand follower = caughtUp(command("follow", etcd).start());
        Semaphore turn = new Semaphore(1);
        follower.beforeCall(_ -> {
            if (StackWalker.getInstance().walk(frames -> frames.anyMatch(
                    frame -> frame.getMethodName().equals("confirmUnlessSourceIsLost")))) {
                turn.acquireUninterruptibly();
                etcd.stop();
                follower.beforeCall(_ -> {});
            }
        });
        AtomicLong last = new AtomicLong();
        await(follower, () -> {
            if (turn.tryAcquire()) {
                last.set(etcd.put("received", ""));
                turn.release();
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            return follower.says("SOURCE SILENT");
        });

        assertThat(jangada.side().revision()).isEqualTo(last.get());
    }

    private void rollBackAndPass() throws IOException {
        etcd.startOn(olderDisk);
        IntStream.range(0, 5).forEach(i -> etcd.put("kept" + i, ""));
    }
}
