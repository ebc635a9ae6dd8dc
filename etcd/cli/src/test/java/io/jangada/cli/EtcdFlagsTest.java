// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.client.ClientOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests that each command of etcdctl and etcdutl 3.7.1 exists under both names of the program, with all its flags. */
class EtcdFlagsTest {
    static List<String> recorded() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/io/jangada/cli/etcd-flags.txt"))
                .stream().filter(line -> !line.startsWith("//")).toList();
    }

    @ParameterizedTest
    @MethodSource("recorded")
    void commandHasTheFlagsOfEtcd(String line) {
        List<String> words = List.of(line.substring(0, line.indexOf(':')).split(" "));
        List<String> flags = Stream.of(line.substring(line.indexOf(':') + 1).strip().split(" "))
                .filter(flag -> !flag.isEmpty()).map(flag -> "--" + flag).toList();
        if (words.equals(List.of("etcdctl", "options"))) {
            assertThat(CommandSpec.forAnnotatedObject(new ClientOptions()).optionsMap()
                    .keySet()).containsAll(flags);
            return;
        }
        for (Tool tool : List.of(Tool.etcds(words.getFirst()).orElseThrow(), Tool.JANGADA)) {
            CommandLine command = Main.commandLine(tool,
                    tool.commands(words.toArray(new String[0])));
            for (String word : words.subList(1, words.size())) {
                command = Objects.requireNonNull(command.getSubcommands().get(word), word);
            }
            assertThat(command.getCommandSpec().optionsMap().keySet())
                    .as("%s of %s", words, tool).containsAll(flags);
        }
    }
}
