// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.MessageLite;
import io.jangada.raft.DropReason;
import io.jangada.raftnode.VirtualEventLoops;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.error.EtcdError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limit of the proposals that wait for another attempt. */
class RetriesTest {
    private final VirtualEventLoops loops = new VirtualEventLoops();
    private final List<EtcdError> errors = new ArrayList<>();
    private final LocalMember.Answer answer = new LocalMember.Answer() {
        @Override
        public void done(MessageLite response, long revision) {
            fail("nothing was proposed");
        }

        @Override
        public void failed(EtcdError error) {
            errors.add(error);
        }
    };

    @Test
    void retryBeyondTheLimitIsRefusedUntilAnotherHasRun() throws Exception {
        Retries retries = new Retries(ServerConfig.builder("m1", Path.of("unused")).build(),
                loops.loop("server", failure -> fail(failure)), loops.clock());
        for (int i = 0; i < 65_536; i++) {
            assertThat(reserve(retries)).isTrue();
        }

        assertThat(reserve(retries)).isFalse();
        assertThat(errors).containsExactly(EtcdError.TOO_MANY_REQUESTS);

        retries.schedule(answer, loops.clock().nanos(), _ -> {});
        loops.runFor(Duration.ofSeconds(1));
        assertThat(List.of(reserve(retries), reserve(retries))).containsExactly(true, false);
    }

    private boolean reserve(Retries retries) {
        return retries.maybeReserve(DropReason.NO_LEADER, answer, loops.clock().nanos());
    }
}
