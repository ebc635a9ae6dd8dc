// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.WatchCreateRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class WatchArgumentsTest {
    @Test
    void keyInTheArgumentsOverridesTheKeysInTheEnvironment() {
        WatchCreateRequest request = CommandLine.populateCommand(new WatchArguments(), "k")
                .request(0, 1, List.of("a", "z"));

        assertThat(request.getKey().toStringUtf8()).isEqualTo("k");
        assertThat(request.getRangeEnd()).isEmpty();
    }
}
