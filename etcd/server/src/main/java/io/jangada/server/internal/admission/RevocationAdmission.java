// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.admission;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.KeyValue;
import io.jangada.mvcc.ReadView;
import io.jangada.mvcc.backend.BackendException;
import io.jangada.server.apply.Allowance;
import io.jangada.server.apply.Applier;
import io.jangada.server.error.EtcdError;
import io.jangada.server.member.LocalMember;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Decides before a proposal whether every member has the memory to revoke a lease. From version 3 on they always have, since they revoke
 * it in parts that fit. Before that, a lease that is too large stays until all members are upgraded. Stateless.
 */
public final class RevocationAdmission {
    private static final RequestAdmission ADMISSION = new RequestAdmission(
            Allowance.ENTRY_BYTES_MAX);
    /** Version 2 deletes this many keys in one entry. */
    private static final int SECOND_VERSION_KEYS_MAX = 100_000;

    private RevocationAdmission() {}

    /** Runs {@code admitted} or {@code refused}, on this thread or on a reader. Any thread. */
    public static void check(LocalMember member, long lease, Runnable admitted,
            Consumer<EtcdError> refused) {
        int version;
        try (ReadView view = member.store().view()) {
            version = Applier.version(view);
        }
        if (version >= RequestAdmission.BOUNDED_VERSION) {
            admitted.run();
            return;
        }
        try {
            member.shortReaders().execute(() -> measure(member, lease, admitted, refused));
        } catch (RejectedExecutionException full) {
            refused.accept(EtcdError.TOO_MANY_REQUESTS);
        }
    }

    private static void measure(LocalMember member, long lease, Runnable admitted,
            Consumer<EtcdError> refused) {
        boolean fits;
        try (ReadView view = member.store().view()) {
            fits = fits(view, lease);
            if (!fits) {
                ADMISSION.logRefusal(view, "the revocation of lease " + Long.toHexString(lease));
            }
        } catch (BackendException unreadable) { // The member stops, and reports that.
            refused.accept(EtcdError.STOPPED);
            return;
        }
        if (fits) {
            admitted.run();
        } else {
            refused.accept(EtcdError.REQUEST_TOO_LARGE);
        }
    }

    /* The program of version 1 holds all keys of the lease with their values. */
    private static boolean fits(ReadView view, long lease) {
        boolean isFirstVersion = Applier.version(view) == 1;
        long leftBytes = ADMISSION.bytesMax(view);
        long count = 0;
        for (ByteString key : view.leaseKeysByPage(lease)) {
            if (!isFirstVersion && ++count > SECOND_VERSION_KEYS_MAX) {
                break;
            }
            leftBytes -= HeldRanges.olderDeletionBytes(1, key.size());
            if (isFirstVersion) {
                leftBytes -= view.get(key).map(KeyValue::encodedBytes).orElse(0);
            }
            if (leftBytes < 0) {
                return false;
            }
        }
        return true;
    }
}
