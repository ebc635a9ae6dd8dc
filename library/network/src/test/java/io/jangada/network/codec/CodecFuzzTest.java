// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.Allocation;
import io.jangada.network.Mutations;
import io.jangada.network.Samples;
import io.jangada.raft.model.Message;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The decoder either decodes or refuses any input, with memory in proportion to the input's size.
 */
class CodecFuzzTest {
    /** An entry of two bytes decodes to objects of about 100 bytes. */
    private static final int OBJECT_BYTES_MAX = 100;
    /** The memory for the decoder itself, and for an exception with its message and stack trace. */
    private static final int FIXED_BYTES_MAX = 16 << 10;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomMessagesOfEveryKindSurvive(long seed) throws MalformedMessageException {
        var random = new Random(seed);
        for (int run = 0; run < 5_000; run++) {
            Message message = Samples.random(random);
            byte[] bytes = encode(message);
            assertThat(MessageCodec.decode(ByteBuffer.wrap(bytes)))
                    .as("seed %s run %s", seed, run).isEqualTo(message);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(longs = 4)
    void mutatedMessagesAreMessagesOrRefusals(long seed) {
        var random = new Random(seed);
        for (int run = 0; run < 20_000; run++) {
            decode(Mutations.of(encode(Samples.random(random)), encode(Samples.random(random)),
                    random), "seed " + seed + " run " + run);
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7})
    void moreMutatedMessagesAreMessagesOrRefusals(long seed) {
        mutatedMessagesAreMessagesOrRefusals(seed);
    }

    /** These inputs create the most objects per byte. */
    @ParameterizedTest
    @ValueSource(strings = {"3a00", "4a00", "4a021200", "6200", "0801", "f80100"})
    void manySmallFieldsCostNoMoreThanInProportion(String field) {
        byte[] one = HexFormat.of().parseHex(field);
        byte[] many = new byte[one.length * 20_000];
        for (int i = 0; i < many.length; i++) {
            many[i] = one[i % one.length];
        }
        decode(many, field);
    }

    private static void decode(byte[] bytes, String what) {
        // On the first call, the JVM links the code that builds a refusal's message.
        Optional<Message> message = decoded(bytes);
        long before = Allocation.bytes();
        Optional<Message> again = decoded(bytes);
        long allocated = Allocation.bytes() - before;
        assertThat(again).as(what).isEqualTo(message);
        assertThat(allocated).as(what).isLessThanOrEqualTo(
                (long) OBJECT_BYTES_MAX * bytes.length + FIXED_BYTES_MAX);
        message.ifPresent(decoded -> assertThat(encode(decoded)).as(what).isNotEmpty());
    }

    private static Optional<Message> decoded(byte[] bytes) {
        try {
            return Optional.of(MessageCodec.decode(ByteBuffer.wrap(bytes)));
        } catch (MalformedMessageException _) {
            return Optional.empty();
        }
    }

    private static byte[] encode(Message message) {
        ByteBuffer target = ByteBuffer.allocate((int) MessageCodec.encodedBytes(message));
        MessageCodec.encode(message, target);
        return target.array();
    }
}
