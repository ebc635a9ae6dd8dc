// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** A program's settings in etcd. */
final class Settings implements AutoCloseable {
    private final Client client;

    Settings(List<URI> endpoints) {
        client = Client.builder().endpoints(endpoints).build();
    }

    void set(String name, String value) {
        client.getKVClient().put(ByteSequence.from(name, UTF_8), ByteSequence.from(value, UTF_8),
                PutOption.builder().withAutoRetry().build()).join();
    }

    Optional<String> get(String name) {
        return client.getKVClient().get(ByteSequence.from(name, UTF_8)).join().getKvs().stream()
                .map(found -> found.getValue().toString(UTF_8)).findFirst();
    }

    @Override
    public void close() {
        client.close();
    }
}
