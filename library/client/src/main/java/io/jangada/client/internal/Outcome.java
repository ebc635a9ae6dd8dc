// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.status.internal.MemberDetails;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.raftnode.wire.internal.MalformedFieldException;

/** The end of one attempt of an {@link Operation}. Immutable. */
public sealed interface Outcome {

    /** Writes a byte for the kind, and the fields. */
    void write(FieldWriter out);

    /** Reads the bytes of {@link #write}. */
    static Outcome read(FieldReader in) {
        int kind = in.int8();
        return switch (kind) {
            case 1 -> new Opened(in.int64());
            case 2 -> new Done(in.int64(), in.sizedBytes());
            case 3 -> new Failed(Failure.of(in.int8()), in.sizedBytes().toUtf8());
            default -> throw new MalformedFieldException(
                    "malformed response, or one from a newer host: unknown result type " + kind);
        };
    }

    /** The session is open. */
    record Opened(long session) implements Outcome {
        @Override
        public void write(FieldWriter out) {
            out.int8(1).int64(session);
        }
    }

    /** The command or query gave {@code value}, and the host had applied the log up to {@code index}. */
    record Done(long index, Bytes value) implements Outcome {
        @Override
        public void write(FieldWriter out) {
            out.int8(2).int64(index).sizedBytes(value);
        }
    }

    /** The attempt has no result. The constructor cuts a long explanation, which may quote the application. */
    record Failed(Failure failure, String explanation) implements Outcome {
        /** The failure of a recovery may quote a whole problem. */
        private static final int CHARS_MAX = MemberDetails.Problem.CHARS_MAX + 500;

        public Failed {
            explanation = explanation.substring(0, Math.min(explanation.length(), CHARS_MAX));
        }

        @Override
        public void write(FieldWriter out) {
            out.int8(3).int8(failure.code()).sizedBytes(Bytes.utf8(explanation));
        }
    }
}
