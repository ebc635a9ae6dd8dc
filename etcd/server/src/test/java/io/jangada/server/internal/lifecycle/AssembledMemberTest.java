// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.Network;
import io.jangada.network.NetworkListener;
import io.jangada.server.OneMember;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.internal.trace.Sampler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
            starting.join().stopped().exceptionally(_ -> null).join();
            return network;
        });
        AssembledMember member = member(config, platform);
        starting.complete(member);

        member.start(Sampler.NONE);

        assertThatThrownBy(member.stopped()::join).cause().isSameAs(reason);
    }

    @Test
    void memberThatLearnsOfItsRemovalDuringASlowStartStopsCleanly(@TempDir Path folder)
            throws Exception {
        AssembledMember member = startRemoved(folder, starting -> starting.stopped().join());

        assertStoppedAsRemoved(member);
    }

    /** The failed start closes the loop on which the removal has scheduled the stop. */
    @Test
    void removedMemberStopsIfItsStartFailsMeanwhile(@TempDir Path folder) throws Exception {
        AssembledMember member = startRemoved(folder, _ -> {
            throw new IllegalStateException("for a test");
        });

        assertStoppedAsRemoved(member);
    }

    private static void assertStoppedAsRemoved(AssembledMember member) {
        assertThat(member.stopped()).isCompleted();
        assertThatThrownBy(member.ready()::join).hasMessageContaining("permanently removed");
    }

    /** Starts one of two members. In the last step of the start, its peer reports the removal, and {@code then} runs. */
    private static AssembledMember startRemoved(Path folder, Consumer<AssembledMember> then)
            throws Exception {
        ServerConfig config = OneMember.config(folder)
                .initialCluster("m=http://127.0.0.1:2,peer=http://127.0.0.1:3").build();
        CompletableFuture<NetworkListener> listener = new CompletableFuture<>();
        CompletableFuture<AssembledMember> starting = new CompletableFuture<>();
        Platform real = new RealPlatform(config, network -> before(Network.class, network, "start",
                arguments -> listener.complete((NetworkListener) arguments[0])));
        starting.complete(member(config, before(Platform.class, real, "warmUp", _ -> {
            AssembledMember member = starting.join();
            listener.join().removedBy(member.host().network().stats().get(0).id());
            member.ready().exceptionally(_ -> null).join();
            then.accept(member);
        })));

        starting.join().start(Sampler.NONE);
        return starting.join();
    }

    /** Wraps {@code real}, so that {@code hook} gets the arguments before each call of the method {@code name}. */
    private static <T> T before(Class<T> type, T real, String name, Consumer<Object[]> hook) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (_, method, arguments) -> {
                    if (method.getName().equals(name)) {
                        hook.accept(arguments);
                    }
                    return method.invoke(real, arguments);
                }));
    }

    private static AssembledMember member(ServerConfig config, Platform platform) {
        return new AssembledMember(config, ServerOptions.DEFAULT, platform, new StopExceptions(
                why -> new Exception(why.message()), _ -> Optional.empty()));
    }
}
