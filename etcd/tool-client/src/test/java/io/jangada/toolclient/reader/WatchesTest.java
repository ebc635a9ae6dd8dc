// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.jangada.api.etcd.WatchResponse;
import io.jangada.toolclient.connection.Connecting;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchesTest {
    private static final Status TOO_LARGE = Status.RESOURCE_EXHAUSTED
            .withDescription("gRPC message exceeds maximum size");

    private ScriptedMember member;
    private EtcdClient client;
    private Side source;
    private Watches watches;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        member = new ScriptedMember(1);
        client = new EtcdClient(List.of(member.endpoint()), Connecting.plain(60_000),
                new Credentials("", "", ""));
        source = new Side("source", client, System::nanoTime);
        source.connect();
        watches = new Watches(Tail.unknownAt(1), folder, InstantSource.system());
    }

    @AfterEach
    void close() {
        watches.close();
        client.close();
        member.close();
    }

    @Test
    void oversizedCatchUpComesInFragmentsAndLaterRevisionsDoNot() {
        List<Boolean> fragmented = new CopyOnWriteArrayList<>();
        member.revision = 4;
        member.watch = (request, out) -> {
            fragmented.add(request.getFragment());
            if (request.getFragment()) {
                out.onNext(events(2, 3).setFragment(true).build());
                out.onNext(events(3).setFragment(true).build());
                out.onNext(events(3, 4).build());
            } else if (request.getStartRevision() == 2) {
                out.onError(TOO_LARGE.asException());
            } else {
                out.onNext(events(5).build());
            }
        };

        watches.follow(source, new Continuity(watches.tail()));
        watches.awaitRevision(source, 5);

        assertThat(LongStream.rangeClosed(2, 5).mapToObj(watches::read))
                .extracting(one -> one.events().size()).containsExactly(1, 3, 1, 1);
        assertThat(fragmented).containsExactly(false, true, false);
    }

    @Test
    void oversizedFragmentIsAGapAndLeavesNoHalfRevision() {
        member.revision = 3;
        member.watch = (request, out) -> {
            if (request.getFragment()) {
                out.onNext(events(2, 3).setFragment(true).build());
            }
            out.onError(TOO_LARGE.asException());
        };

        assertThatThrownBy(() -> watches.follow(source, new Continuity(watches.tail())))
                .isInstanceOf(NeedsSnapshot.class);
        assertThat(watches.received()).isLessThan(3);
    }

    @Tag("slow")
    @Test
    void unreadWatchesFillTheBuffer() {
        member.watch = (request, out) -> out.onNext(events(request.getStartRevision()).build());
        for (int count = 0; count < Watches.WATCHES_MAX; count++) {
            assertThat(watches.isFull()).isFalse();
            member.revision = count + 2L;
            watches.follow(source, new Continuity(watches.tail()));
        }
        assertThat(watches.isFull()).isTrue();
        watches.dropTo(2);
        assertThat(watches.isFull()).isFalse();
        assertThat(watches.read(3).number()).isEqualTo(3);
    }

    private static WatchResponse.Builder events(long... revisions) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        for (long revision : revisions) {
            response.addEventsBuilder().getKvBuilder().setModRevision(revision);
        }
        return response;
    }
}
