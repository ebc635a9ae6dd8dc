// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.StateWriter;
import io.jangada.raftnode.files.GenerationFile;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.protocol.internal.Generations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.OptionalLong;

/** The {@link HostFile#FIRST_STATE} of a group. Immutable. */
public record FirstStateFile(GenerationFile file) {
    /** Returns a writer of {@code state} that also creates this file, durably. */
    public StateWriter recording(StateWriter state, long term) {
        return out -> {
            MessageDigest hash = newHash();
            state.writeTo(new DigestOutputStream(out, hash));
            file.create(term, ByteBuffer.wrap(hash.digest()).getLong());
        };
    }

    /* Records that end with their own CRC-32C all have the same CRC-32C. */
    private static MessageDigest newHash() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(
                    "this JVM does not provide SHA-256: check its security providers", impossible);
        }
    }

    /** Empty if the file is missing or damaged, or belongs to another generation than {@code term}. Blocks. */
    public OptionalLong read(long term) throws IOException {
        return Generations.range(term) == 0 ? OptionalLong.empty() : file.read(term);
    }
}
