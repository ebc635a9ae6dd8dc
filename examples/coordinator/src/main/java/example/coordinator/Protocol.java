// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.coordinator;

import static tools.jackson.databind.DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES;
import static tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES;
import static tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES;

import io.jangada.raftnode.Codec;
import io.jangada.raftnode.Schema;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** What the hosts and their clients agree on. */
final class Protocol {
    static final long CLUSTER = 7;
    static final long GROUP = 1;

    /** Strict, because a member that ignored or guessed a field could apply another command than a peer of another version. */
    private static final JsonMapper JSON = JsonMapper.builder().enable(FAIL_ON_UNKNOWN_PROPERTIES,
            FAIL_ON_MISSING_CREATOR_PROPERTIES, FAIL_ON_NULL_CREATOR_PROPERTIES).build();

    static final Codec<List<Lock>> LOCKS = json(new TypeReference<>() {});

    /** A command returns its lock, or nothing if it had no effect. A query is a name, and its answer has the locks of that name. */
    static final Schema<Command, Optional<Lock>, String, List<Lock>> SCHEMA = Schema
            .of(json(new TypeReference<Command>() {}), json(new TypeReference<Optional<Lock>>() {}), Codec.utf8(), LOCKS)
            .withCommandVersion(command -> command instanceof Command.Proclaim ? 2 : 1);

    private Protocol() {}

    private static <T> Codec<T> json(TypeReference<T> type) {
        return Codec.of(JSON.writerFor(type)::writeValueAsBytes, JSON.readerFor(type)::readValue);
    }
}
