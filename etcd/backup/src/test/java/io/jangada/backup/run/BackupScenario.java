// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.fixture.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a member in this JVM, its model, and an empty destination. */
@Tag("thorough")
@Tag("backups")
abstract class BackupScenario {
    Path folder;
    OneMember member;
    ModelledSource source;
    BackupSite site;

    @BeforeEach
    void open(@TempDir Path temp) throws IOException {
        folder = temp;
        member = OneMember.jangada(folder);
        source = new ModelledSource(member);
        site = new BackupSite(folder);
    }

    @AfterEach
    void close() {
        try {
            site.close();
        } finally {
            member.close();
        }
    }

    /** Replaces the unused member by an etcd, if the test asks for one. */
    void use(boolean isEtcd) throws IOException {
        if (isEtcd) {
            OneMember etcd = OneMember.etcd(folder);
            member.close();
            member = etcd;
            source = new ModelledSource(member);
        }
    }

    /** Runs a command until the present is restorable. */
    BackupHeader backUp() {
        return backUp(member.endpoint());
    }

    BackupHeader backUp(Route route) {
        return backUp(route.endpoint());
    }

    private BackupHeader backUp(String endpoint) {
        site.start(List.of(endpoint), Fault.NONE);
        BackupHeader report = site.settle(member);
        site.stopAll();
        return report;
    }

    /** Lowers the retention period, and checks that pruning leaves no loss behind. */
    void pruneAndVerify(Route route) throws IOException {
        site.schedule(Duration.ofMillis(200), Duration.ofMillis(400));
        site.start(List.of(route.endpoint()), Fault.NONE);
        site.await("pruning", () -> {
            source.put("busy");
            return site.linesWith("deleted the old") > 2;
        });
        site.stopAll();

        assertThat(site.verify()).isEmpty();
    }

    static Moment timeOf(BackupHeader report) {
        return new Moment.AtTime(report.getTimeMillis(), false);
    }
}
