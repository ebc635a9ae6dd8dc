// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.trace.Sampler;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AssembledMemberTest {
    /** A member with another history may hear the leader, and stop, before its starting thread has finished. */
    @Test
    void memberThatRefusesToServeDuringItsStartKeepsTheReason(@TempDir Path folder)
            throws Exception {
        StartException reason = new StartException("another history");
        ServerConfig config = OneMember.config(folder).build();
        CompletableFuture<AssembledMember> starting = new CompletableFuture<>();
        Platform platform = new RealPlatform(config, network -> {
            starting.join().failed(reason);
            starting.join().stopped().exceptionally(failure -> null).join();
            return network;
        });
        AssembledMember member = new AssembledMember(config, ServerOptions.DEFAULT, platform,
                new StopExceptions(why -> new Exception(why.message()),
                        failure -> Optional.empty()));
        starting.complete(member);

        member.start(Sampler.NONE);

        assertThatThrownBy(member.stopped()::join).cause().isSameAs(reason);
    }
}
