// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.internal.StandbyRecord;
import io.jangada.mvcc.CorruptStoreException;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.sizes.EncodedMessage;

/** The place of the {@link StandbyRecord} in the store. A cluster that has never taken part in a move has none. Stateless. */
public final class StoredStandby {
    /** The name of the record among the store's metadata. */
    public static final ByteString NAME = ByteString.copyFromUtf8("standby");

    /** The version of the state from which a cluster can be a standby. */
    public static final int FIRST_VERSION = 3;
    /** An etcd that follows has no record, but a role whose name begins with this. */
    public static final String ETCD_MARK = "jangada-follows:";

    private StoredStandby() {}

    /** The current record of {@code store}. */
    public static StandbyRecord of(MvccStore store) {
        return decode(store.meta(NAME).orElse(ByteString.EMPTY));
    }

    /** Whether a snapshot is filling the store. The latest revision of {@code view} may then be incomplete. */
    public static boolean isFilling(ReadView view) {
        return !decode(view.meta(NAME).orElse(ByteString.EMPTY)).getFilledTo().isEmpty();
    }

    private static StandbyRecord decode(ByteString stored) {
        try {
            return EncodedMessage.parse(StandbyRecord.getDefaultInstance(), stored);
        } catch (InvalidProtocolBufferException malformed) {
            throw new CorruptStoreException("cannot decode the cluster's stored standby status",
                    malformed);
        }
    }

    /** Whether the cluster of {@code store} follows another one. */
    public static boolean isStandby(MvccStore store) {
        return of(store).getSource() != 0;
    }
}
