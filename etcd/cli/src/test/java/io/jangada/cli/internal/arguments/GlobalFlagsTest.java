// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.Main;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class GlobalFlagsTest {
    private static final CommandLine COMMANDS = Main.commandLine();

    @ParameterizedTest
    @CsvSource({
        "--endpoints=a get k,                get --endpoints=a k",
        "--endpoints a -w json get k,        get --endpoints a -w json k",
        "--hex lease --user u:p list,        lease list --hex --user u:p",
        "--insecure-transport=false get k,   get --insecure-transport=false k",
        "get --endpoints a k,                get --endpoints a k",
        "watch k -- --hex get,               watch k -- --hex get",
        "--version,                          --version",
        "--endpoints=a version,              version",
        "--endpoints a --hex member,         member",
        "-wjson get k,                       get -wjson k",
        "endpoint --cluster health -w json,  endpoint health --cluster -w json",
        "--cluster endpoint health,          --cluster endpoint health",
        "lease --keys timetolive 1,          lease --keys timetolive 1",
        "lease --help grant,                 lease --help grant",
        "--endpoints a member foo,           member foo",
        "--endpoints a foo,                  foo",
        "--endpoints a --help,               --help",
        "--endpoints a -w json snapshot status f, snapshot status -w json f",
        "--endpoints a server,               server --endpoints a",
        "--nothing get k,                    --nothing get k",
        "--consistency s get k,              get --consistency s k",
        "--limit=1 get k,                    get --limit=1 k",
        "mem li -w json,                     member list -w json",
        "compact 3,                          compaction 3",
        "u li,                               user list",
        "un k,                               undo k",
        "ba,                                 back-to-etcd",
        "back,                               back-to-etcd",
        "backu li,                           backup list",
        "b,                                  b",
        "d,                                  d",
        "m li,                               m li",
        "--endpoints,                        --endpoints"})
    void globalFlagsAreMovedBehindTheCommand(String given, String moved) {
        assertThat(GlobalFlags.afterCommand(given.split(" "), COMMANDS))
                .containsExactly(moved.split(" "));
    }

    @Test
    void valueWithTheNameOfACommandIsNotTheCommand() {
        assertThat(GlobalFlags.afterCommand(new String[]{"get", "put"}, COMMANDS))
                .containsExactly("get", "put");
    }
}
