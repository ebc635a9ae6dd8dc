// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package from its installation to its purge, in a copy of this machine. */
@Tag("thorough")
@Tag("packages")
class DebianIT {
    private static final Path PACKAGE = Built.file("-" + Built.ARCHITECTURE + ".deb");
    private static final long PACKAGE_BYTES_MAX = 96_000_000;
    /** No systemd runs in the copy. So this starts the command of the unit, with the unit's user and variables. */
    private static final String LIFE = """
            unit=/lib/systemd/system/jangada.service
            setting() { sed -n "s/^$1=//p" $unit; }
            dpkg --path-include='*' --install "$1"
            if command -v systemd-analyze; then test -z "$(systemd-analyze verify $unit 2>&1 | grep jangada | tee /dev/stderr)"; fi
            jangada version
            test "$(stat -c '%U %a' /var/backups/jangada)" = 'jangada 700'
            zcat /usr/share/doc/jangada/changelog.gz | grep -F "($(dpkg-deb --field "$1" Version))"
            echo ETCD_NAME=edited >>"$(setting EnvironmentFile)"
            set -a; . "$(setting EnvironmentFile)"; set +a
            setpriv --reuid "$(setting User)" --regid "$(setting User)" --init-groups "$(setting ExecStart)"
            dpkg --install "$1"
            grep edited "$(setting EnvironmentFile)"
            test "$(ls /usr/lib/jangada/copies | wc -l)" = 1
            dpkg --purge jangada
            test ! -e /usr/lib/jangada -a ! -L /usr/bin/jangada -a ! -e /etc/default/jangada
            test ! -e /etc/default/jangada-backup -a ! -e /var/cache/jangada-backup -a ! -e /var/backups/jangada
            stat -c 'kept: %n %U %a' /var/lib/jangada /var/lib/jangada/member '/opt/my backups'/chain-*
            """;
    /** The same for the backup's unit. It takes the endpoint, and the URL for metrics. */
    private static final String BACKUP = """
            unit=/lib/systemd/system/jangada-backup.service
            setting() { sed -n "s/^$1=//p" $unit; }
            user=$(setting User) variables=$(setting EnvironmentFile)
            if command -v systemd-analyze; then test -z "$(systemd-analyze verify $unit 2>&1 | grep jangada | tee /dev/stderr)"; fi
            test -z "$(find /etc/systemd -name 'jangada*')"
            ls -l "$variables" | grep '^-rw-------.* root '
            install -d -o "$user" '/opt/my backups' "/var/cache/$(setting CacheDirectory)"
            edit() { sed -i "s|^#$1=.*|$1='$2'|" "$variables"; }
            edit DEST '/opt/my backups'
            edit ETCDCTL_ENDPOINTS "$1"
            edit JANGADA_METRICS_ADDRESS "${2#http://}"
            export "$(setting Environment)"
            set -a; . "$variables"; set +a
            IFS= # systemd does not split ${DEST} into words.
            eval "exec setpriv --reuid $user --regid $user --init-groups --no-new-privs --bounding-set -all $(setting ExecStart)"
            """;
    /** Installs a later version with the same scripts. It has no file that the running member could use: no jars, and an empty runtime. */
    private static final String UPGRADE = """
            cd "$(mktemp -d)"
            home=usr/lib/jangada
            mkdir -p next/$home/lib
            dpkg-deb --control /mnt/%s next/DEBIAN
            rm next/DEBIAN/{md5sums,conffiles}
            sed -i 's/^Version: /&1:/' next/DEBIAN/control
            tar -c -C / usr/bin/jangada $home/{bin,lib/launch.bash} | tar -x -C next
            cp -a --attributes-only /$home/runtime next/$home
            echo 'echo the next version; exit' >next/$home/lib/jvm.bash
            dpkg-deb --build -Znone next
            dpkg --install next.deb
            jangada version
            """.formatted(PACKAGE.getFileName());

    @Test
    void lintianFindsNoError() throws Exception {
        assertThat(Programs.run("lintian", "--fail-on", "error", PACKAGE.toString()))
                .doesNotContain("mismatched-override", "changelog", "copyright");
        assertThat(Files.size(PACKAGE)).isLessThan(PACKAGE_BYTES_MAX);
    }

    @Test
    void theServiceOutlivesAnUpgradeAndItsDataOutlivesThePackage(@TempDir Path folder)
            throws Exception {
        String url = Member.freeUrl();
        List<String> command = Programs.inACopy(Files.createDirectory(folder.resolve("copy")), LIFE,
                List.of("/mnt/" + PACKAGE.getFileName()));
        try (Member member = new Member(command, Member.serving(url), folder.resolve("log"))) {
            member.put(url);
            assertThat(member.user()).isNotZero();
            assertThat(member.jvm().info().command().orElseThrow())
                    .contains("/usr/lib/jangada/").endsWith("/runtime/bin/java");
            long pid = member.jvm().pid();
            Path home = Path.of("/proc/" + pid, "root/usr/lib/jangada");
            Contents.hasOnlyTheNativeLibrariesOf(Built.ARCHITECTURE, home);
            Contents.hasAllLicences(home);
            assertThat(member.beside("cat /usr/share/doc/jangada/copyright"))
                    .contains("rocksdbjni", "OpenJDK", "== BSD-3-Clause ==");

            upgradeUnderABackup(member, url, folder.resolve("backup.log"));

            member.hasTheKey(url);
            assertThat(member.await(url + "/console/main.js")).contains("import");
            assertThat(member.await(url + "/metrics")).contains("jvm_memory_used_bytes");
            // A recording needs files of the runtime that the member has not opened yet.
            assertThat(member.beside(System.getProperty("java.home") + "/bin/jcmd " + pid
                    + " JFR.start")).contains("Started recording");
            member.stop();
            assertThat(member.log()).contains("\"name\":\"edited\"",
                    "kept: /var/lib/jangada jangada 700",
                    "kept: /var/lib/jangada/member jangada")
                    .containsPattern("kept: /opt/my backups/chain-\\d+001 jangada 700");
        }
    }

    private static void upgradeUnderABackup(Member member, String url, Path log) throws Exception {
        String metrics = Member.freeUrl();
        List<String> command = member
                .commandBeside("set -- " + url + " " + metrics + "\n" + BACKUP);
        try (Member backup = new Member(command, Map.of(), log)) {
            backup.awaitLog("saved a snapshot");
            assertThat(backup.user()).isNotZero();

            assertThat(member.beside(UPGRADE)).endsWith("the next version\n");

            assertThat(backup.await(metrics + "/metrics"))
                    .containsPattern("jangada_backup_restorable_chain [1-9]");
            backup.stop();
        }
    }
}
