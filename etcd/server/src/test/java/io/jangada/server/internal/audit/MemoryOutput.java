// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.protobuf.ByteString;
import io.jangada.server.internal.logfiles.LineOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An output on a disk that can become full. It keeps what it has taken of a line. */
final class MemoryOutput implements LineOutput {
    private final ByteArrayOutputStream taken = new ByteArrayOutputStream();
    int freeBytes = Integer.MAX_VALUE;
    int writeCount;

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        writeCount++;
        byte[] fitting = new byte[Math.min(freeBytes, bytes.remaining())];
        bytes.get(fitting);
        taken.write(fitting);
        freeBytes -= fitting.length;
        if (bytes.hasRemaining()) {
            taken.write(fitting.length == 0 ? new byte[0] : new byte[]{'\n'});
            throw new IOException("No space left on device");
        }
    }

    /** The text, which must be valid UTF-8. */
    String text() {
        assertThat(ByteString.copyFrom(taken.toByteArray()).isValidUtf8()).isTrue();
        return taken.toString(StandardCharsets.UTF_8);
    }

    /** The complete lines. */
    List<JsonObject> lines() {
        Gson strict = new GsonBuilder().setStrictness(Strictness.STRICT).create();
        return text().lines().filter(line -> line.endsWith("}"))
                .map(line -> strict.fromJson(line, JsonObject.class)).toList();
    }
}
