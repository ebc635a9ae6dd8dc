// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import io.jangada.raftnode.Codec;
import io.jangada.raftnode.Schema;
import java.util.Optional;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** What the hosts and their clients agree on. */
final class Protocol {
    static final long CLUSTER = 7;
    static final long GROUP = 1;
    /** The version of this program. With {@code -Dqueue.version=1}, it plays its first release. */
    static final int VERSION = Integer.getInteger("queue.version", 2);
    /** The key that the state signals when a job becomes ready. */
    static final String JOB_READY = "ready";

    /** Strict, because a member that ignored or guessed a field could apply another command than a peer of another version. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES).build();

    /** A command returns its job, or nothing if no job fits. A query asks for the number of jobs in a state. */
    static final Schema<JobCommand, Optional<Job>, Job.State, Long> SCHEMA = Schema
            .of(json(new TypeReference<JobCommand>() {}), json(new TypeReference<Optional<Job>>() {}),
                    json(new TypeReference<Job.State>() {}), json(new TypeReference<Long>() {}))
            .withCommandVersion(JobCommand::version);

    private Protocol() {}

    private static <T> Codec<T> json(TypeReference<T> type) {
        return Codec.of(JSON.writerFor(type)::writeValueAsBytes, JSON.readerFor(type)::readValue);
    }
}
