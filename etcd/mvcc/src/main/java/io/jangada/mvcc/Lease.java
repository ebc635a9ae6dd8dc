// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;

/**
 * A lease in the replicated state. It has no deadline, because only the leader tracks deadlines.
 *
 * @param id never 0
 * @param ttlSeconds the granted time to live
 */
public record Lease(long id, long ttlSeconds) {

    private static final int ID = 1;
    private static final int TTL = 2;
    private static final int REMAINING_TTL = 3;
    private static final int GRANT_INDEX = 15;

    /** Encodes this as {@code leasepb.Lease}. */
    ByteString encode() {
        return encode(0, 0);
    }

    /**
     * Like {@link #encode()}, with a checkpoint and a {@code grantIndex} field that etcd lacks.
     * Either is omitted if it is 0.
     */
    ByteString encode(long grantIndex, long remainingSeconds) {
        byte[] bytes = new byte[CodedOutputStream.computeInt64Size(ID, id)
                + CodedOutputStream.computeInt64Size(TTL, ttlSeconds)
                + optionalSize(REMAINING_TTL, remainingSeconds)
                + optionalSize(GRANT_INDEX, grantIndex)];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeInt64(ID, id);
            out.writeInt64(TTL, ttlSeconds);
            if (remainingSeconds != 0) {
                out.writeInt64(REMAINING_TTL, remainingSeconds);
            }
            if (grantIndex != 0) {
                out.writeInt64(GRANT_INDEX, grantIndex);
            }
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "internal error: cannot encode a lease; please report this bug", impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    private static int optionalSize(int field, long value) {
        return value == 0 ? 0 : CodedOutputStream.computeInt64Size(field, value);
    }

    static Lease decode(ByteString bytes) {
        long[] numbers = numbers(bytes);
        return new Lease(numbers[ID], numbers[TTL]);
    }

    static long grantIndex(ByteString bytes) {
        return numbers(bytes)[GRANT_INDEX];
    }

    static long remainingSeconds(ByteString bytes) {
        return numbers(bytes)[REMAINING_TTL];
    }

    private static long[] numbers(ByteString bytes) {
        CodedInputStream in = bytes.newCodedInput();
        long[] numbers = new long[GRANT_INDEX + 1];
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (tag >>> 3) {
                    case ID, TTL, REMAINING_TTL, GRANT_INDEX -> numbers[tag >>> 3] = in.readInt64();
                    default -> in.skipField(tag);
                }
            }
        } catch (IOException malformed) {
            throw new CorruptStoreException(
                    "cannot decode a lease record of " + bytes.size() + " bytes", malformed);
        }
        return numbers;
    }
}
