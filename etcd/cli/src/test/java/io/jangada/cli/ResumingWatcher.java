// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.RangeRequest;
import io.jangada.api.etcd.RangeResponse;
import io.jangada.api.etcd.WatchCreateRequest;
import io.jangada.api.etcd.WatchGrpc;
import io.jangada.api.etcd.WatchRequest;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/**
 * Watches all keys from the first write on, as etcd's client does: if its stream ends, it resumes after its last event, at the next of its
 * members. It has a thread of its own. Thread-safe.
 */
final class ResumingWatcher implements AutoCloseable {
    private static final long FIRST_WRITE = 2;
    private static final ByteString ALL = Calls.zeros(1);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final List<MemberProcess> members;
    private final String user;
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final AtomicInteger watchCount = new AtomicInteger();
    private final Thread thread;

    ResumingWatcher(List<MemberProcess> members, String user) {
        this.members = List.copyOf(members);
        this.user = user;
        thread = Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        try {
            for (int turn = 0;; turn++) {
                try {
                    watch(members.get(turn % members.size()));
                } catch (StatusException | StatusRuntimeException _) {
                    // The member stops, or has not started yet.
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // The test has closed the watcher.
        }
    }

    private void watch(MemberProcess member) throws StatusException, InterruptedException {
        var stream = WatchGrpc.newBlockingV2Stub(member.channel()).withOption(Logins.USER, user)
                .watch();
        try {
            stream.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()
                    .setKey(ALL).setRangeEnd(ALL).setStartRevision(revision() + 1)).build());
            for (WatchResponse answer = stream.read(); answer != null; answer = stream.read()) {
                if (answer.getCanceled()) {
                    System.out.println(
                            MixedCluster.name(member) + " has canceled a watch: " + answer);
                    return;
                }
                if (answer.getCreated()) {
                    watchCount.incrementAndGet();
                }
                events.addAll(answer.getEventsList());
            }
        } finally {
            stream.cancel("the watcher leaves", null);
        }
    }

    /** The revision of the last event. */
    long revision() {
        return events.isEmpty() ? FIRST_WRITE - 1 : events.getLast().getKv().getModRevision();
    }

    /** The number of watches that members have created for this watcher. */
    int watchCount() {
        return watchCount.get();
    }

    /** Asserts that the watcher has got each event once and in order, and that its events lead to the keys of {@code member}. */
    void assertComplete(MemberProcess member) {
        List<Event> seen = List.copyOf(events);
        List<Long> revisions = seen.stream().map(event -> event.getKv().getModRevision()).toList();
        // Each write of the test changes one key.
        assertThat(revisions).as("the revisions of the events")
                .isEqualTo(
                        LongStream.rangeClosed(FIRST_WRITE, revisions.getLast()).boxed().toList());

        var keys = new HashMap<ByteString, KeyValue>();
        for (Event event : seen) {
            if (event.getType() == Event.EventType.PUT) {
                keys.put(event.getKv().getKey(), event.getKv());
            } else {
                assertThat(keys.remove(event.getKv().getKey())).as("the key of %s", event)
                        .isNotNull();
            }
        }
        RangeResponse stored = Calls.answered(member, kv -> kv.range(RangeRequest.newBuilder()
                .setKey(ALL).setRangeEnd(ALL).setRevision(revisions.getLast()).build()));
        assertThat(keys.values()).as("the keys that follow from the events")
                .hasSameElementsAs(stored.getKvsList());
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
