// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.cli.internal.arguments.EnvironmentDefaults;
import io.jangada.cli.internal.undo.UndoCommand;
import io.jangada.harness.MemberUrls;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;

class UndoFlagsTest {
    @ParameterizedTest
    @CsvSource({
        "--yes,            need --at",
        "--ignore-history, need --at",
        "--with-leases,    need --at",
        "--allow-gaps,     need --at",
        "--assume-active,  needs --kubernetes-namespace",
        "--kubernetes-namespace=a/b, 1 to 63 lowercase letters",
        "--chain=1,        --chain needs --backup",
        "--at=0,           neither a revision nor a time",
        "--at=5 --limit=1, no effect with --at",
        "--limit=100001,   between 1 and 100000"})
    void refusesWrongFlagsBeforeItConnects(String flags, String reason) throws IOException {
        Program.Result result = Program.here(
                ("undo k --endpoints=" + MemberUrls.free("m").endpoint() + " " + flags).split(" "));

        assertThat(result.exitCode()).isEqualTo(128);
        assertThat(result.output()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"--yes, ETCD_YES, false", "--overwrite, JANGADA_OVERWRITE, false",
        "--prefix, ETCD_PREFIX, false", "--ignore-history, JANGADA_IGNORE_HISTORY, false",
        "--with-leases, JANGADA_WITH_LEASES, false", "--chain, JANGADA_CHAIN, false",
        "--temp-dir, JANGADA_TEMP_DIR, true",
        "--endpoints, ETCDCTL_ENDPOINTS, true"})
    void noVariableConfirmsOrWidensAnUndo(String flag, String variable, boolean isRead) {
        var option = CommandSpec.forAnnotatedObject(new UndoCommand()).findOption(flag);

        assertThat(new EnvironmentDefaults(Map.of(variable, "1")).defaultValue(option) != null)
                .isEqualTo(isRead);
    }
}
