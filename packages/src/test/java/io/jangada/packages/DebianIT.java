// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package from its installation to its purge, in a copy of this machine. */
@Tag("thorough")
class DebianIT {
    /** No systemd runs in the copy. So this starts the command of the unit, with the unit's user and variables. */
    private static final String LIFE = """
            unit=/lib/systemd/system/jangada.service
            setting() { sed -n "s/^$1=//p" $unit; }
            dpkg --install "$1"
            if command -v systemd-analyze; then test -z "$(systemd-analyze verify $unit 2>&1 | grep jangada | tee /dev/stderr)"; fi
            jangada version
            echo ETCD_NAME=edited >>"$(setting EnvironmentFile)"
            dpkg --install "$1"
            set -a; . "$(setting EnvironmentFile)"; set +a
            setpriv --reuid "$(setting User)" --regid "$(setting User)" --init-groups "$(setting ExecStart)"
            dpkg --purge jangada
            test ! -e /usr/lib/jangada -a ! -L /usr/bin/jangada -a ! -e /etc/default/jangada
            stat -c 'kept: %n %U %a' /var/lib/jangada /var/lib/jangada/member
            """;

    @Test
    void theServiceRunsAsItsUserAndItsDataOutlivesThePackage(@TempDir Path folder)
            throws Exception {
        String url = Member.freeUrl();
        List<String> command = Programs.inACopy(Files.createDirectory(folder.resolve("copy")), LIFE,
                List.of("/mnt/" + Built.NAME + "-" + Built.ARCHITECTURE + ".deb"));
        try (Member member = new Member(command, Member.serving(url), folder.resolve("log"))) {
            member.put(url);
            member.hasTheKey(url);
            assertThat(member.user()).isNotZero();
            assertThat(member.jvm().info().command().orElseThrow())
                    .endsWith("/usr/lib/jangada/runtime/bin/java");
            member.stop();
            assertThat(member.log()).contains("\"name\":\"edited\"",
                    "kept: /var/lib/jangada jangada 700",
                    "kept: /var/lib/jangada/member jangada");
        }
    }
}
