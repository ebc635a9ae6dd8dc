// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.harness.LoggedProcess;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This build finishes the moves that release 0.3.0 has begun, with what that release has stored on both sides. */
@Tag("thorough")
@Tag("moves")
class EarlierMoveIT {
    private final List<LoggedProcess> commands = new ArrayList<>();
    private final Path folder;

    EarlierMoveIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void movesThereAndBack() throws Exception {
        Release earlier = Release.withVersion(3);
        try (OneMember etcd = OneMember.etcd(folder);
                OneMember jangada = OneMember.ofRelease(folder, earlier.launcher())) {
            etcd.addUsers();
            List<Object> rights = etcd.rights();
            for (List<OneMember> way : List.of(List.of(etcd, jangada), List.of(jangada, etcd))) {
                way.getFirst().put("early", "");
                migrate(earlier, way, "follow").says("the hashes are equal").close();
                jangada.upgrade();
                LoggedProcess follow = migrate(Release.THIS_BUILD, way, "follow")
                        .says("following from");
                long last = way.getFirst().put("late", "");

                assertThat(migrate(Release.THIS_BUILD, way, "switch", "--max-pause=1m", "--wait=3m")
                        .exits(0)).contains("switched at revision " + last);
                follow.exits(0);
                assertThat(way.getLast().rights()).isEqualTo(rights);
                assertThat(way.getLast().put("moved", "")).isEqualTo(last + 1);
            }
        } finally {
            commands.forEach(LoggedProcess::close);
        }
    }

    private LoggedProcess migrate(Release release, List<OneMember> way, String... words)
            throws IOException {
        List<String> flags = new ArrayList<>(List.of(words));
        flags.addAll(List.of("--endpoints=" + way.getFirst().endpoint(),
                "--dest-endpoints=" + way.getLast().endpoint(), "--user=root:secret",
                "--dial-timeout=20s", "--command-timeout=1m"));
        commands.add(new LoggedProcess(folder.resolve(commands.size() + ".log")));
        return commands.getLast().start(List.of(release.launcher().toString(), "migrate"), flags);
    }
}
