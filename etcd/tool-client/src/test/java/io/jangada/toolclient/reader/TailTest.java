// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.reader;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupEvent;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.mvcc.Event;
import io.jangada.api.mvcc.KeyValue;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TailTest {
    private static final Tail START = Tail.unknownAt(1);

    @Test
    void keepsOnlyTheLastEvents() {
        Tail tail = START.plus(LongStream.rangeClosed(2, 100).mapToObj(at -> put("k", at)).toList())
                .plus(List.of(put("k", 101)));

        assertThat(tail.events()).hasSize(Tail.EVENTS_MAX).extracting(BackupEvent::getRevision)
                .isSorted().endsWith(101L);
    }

    @Test
    void longKeyDisplacesTheOthers() {
        Tail tail = START.plus(List.of(put("a", 2), put("b".repeat(Tail.KEY_BYTES_MAX + 1), 3)));

        assertThat(tail.events()).extracting(BackupEvent::getRevision).containsExactly(3L);
    }

    @Test
    void beginsAfterAKeyThatOneRevisionChangesTwice() {
        Event deletion = put("a", 3).toBuilder().setType(Event.EventType.DELETE).build();

        Tail tail = START.plus(List.of(put("a", 2), put("a", 3), deletion, put("b", 4)));

        assertThat(tail.events()).extracting(BackupEvent::getRevision).containsExactly(4L);
    }

    @Test
    void earlierPartIsKnownOnlyIfItEndsWithAnEvent() {
        Tail tail = Tail.unknownAt(2).plus(List.of(put("a", 3), put("b", 3)));
        Tail later = tail.plus(List.of(put("a", 4)));

        assertThat(later.upTo(3)).isEqualTo(tail);
        assertThat(later.upTo(2)).isEqualTo(Tail.unknownAt(2));
        assertThat(later.upTo(5)).isEqualTo(Tail.unknownAt(5));
    }

    /** Releases up to 0.6.0 copy the events of an earlier segment. */
    @Test
    void eventsOfAnEarlierRevisionAreUnknown() {
        BackupHeader header = BackupHeader.newBuilder().setRevision(3)
                .addAllLastEvents(START.plus(List.of(put("a", 2))).events()).build();

        assertThat(Tail.of(header)).isEqualTo(Tail.unknownAt(3));
    }

    /** Backups store it. */
    @Test
    void fingerprintNeverChanges() {
        assertThat(START.plus(List.of(put("a", 2))).events().getFirst().getFingerprint())
                .isEqualTo(4_048_995_689_282_629_386L);
    }

    private static Event put(String key, long revision) {
        return Event.newBuilder()
                .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFromUtf8("value")).setCreateRevision(2)
                        .setVersion(3).setLease(4).setModRevision(revision))
                .build();
    }
}
