// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import io.grpc.Metadata;
import io.jangada.api.internal.StandbyRecord;

/** The states in which a member stops serving some methods: a CORRUPT alarm, the fence of a switch, and being a standby. Thread-safe, with one writer at a time. */
public final class Restrictions {
    /** The header of Jangada's tools. Such a call may read a standby linearizably, even if its store is only partly filled. */
    public static final Metadata.Key<String> READS_UNFINISHED = Metadata.Key
            .of("jangada-unfinished", Metadata.ASCII_STRING_MARSHALLER);

    private final OpenStreams streams = new OpenStreams();
    /* The apply loop writes these; the threads of the calls read them. */
    private volatile boolean isCorrupt;
    private volatile boolean isFenced;
    private volatile StandbyRecord standby = StandbyRecord.getDefaultInstance();

    /** The streams that a new restriction may end. */
    public OpenStreams streams() {
        return streams;
    }

    public boolean isCorrupt() {
        return isCorrupt;
    }

    public void setCorrupt(boolean hasAlarm) {
        isCorrupt = hasAlarm;
        if (hasAlarm) {
            streams.endRestricted();
        }
    }

    public boolean isFenced() {
        return isFenced;
    }

    public void setFenced(boolean hasFence) {
        isFenced = hasFence;
        if (hasFence) {
            streams.endRestricted();
        }
    }

    /** The current record, without a read of the store. */
    public StandbyRecord standby() {
        return standby;
    }

    public void setStandby(StandbyRecord now) {
        standby = now;
        streams.endRestricted();
    }
}
