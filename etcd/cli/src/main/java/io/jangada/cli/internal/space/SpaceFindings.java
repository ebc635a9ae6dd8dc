// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.space;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.internal.SpaceReport;
import io.jangada.api.internal.SpaceUse;
import io.jangada.cli.doctor.Finding;
import io.jangada.cli.doctor.Findings;
import io.jangada.cli.doctor.Survey;
import io.jangada.server.internal.health.Check;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Names the largest key and prefix in the doctor's finding on the quota. Stateless. */
public final class SpaceFindings {
    /** The doctor has more to tell, so it does not wait for a very long scan. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private SpaceFindings() {}

    /** Adds the figures to the first finding on the quota, if there is one. All members have the same keys. Blocks. */
    public static Findings explained(Findings findings, Survey survey, EtcdClient etcd) {
        Optional<Finding> full = findings.all().stream().filter(SpaceFindings::isOfQuota)
                .findFirst();
        if (full.isEmpty() || survey.seen().isEmpty()) {
            return findings;
        }
        Deadline end = Deadline.after(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        String figures;
        try (EtcdClient member = etcd.of(List.of(survey.seen().getFirst().endpoint()))) {
            figures = SpaceClient.scan(member, ByteString.EMPTY, () -> !end.isExpired())
                    .map(SpaceFindings::figures).orElse("");
        } catch (StatusRuntimeException | CommandFailure _) {
            return findings; // The user may not see the keys, or the member cannot measure them.
        }
        return new Findings(findings.all().stream().map(one -> one.equals(full.get())
                ? new Finding(one.level(), one.check(), one.fact() + figures,
                        one.advice() + " To see which keys use the space, run: jangada du")
                : one).toList());
    }

    /* One large write can raise the alarm before the size in use gets a warning. */
    private static boolean isOfQuota(Finding finding) {
        return finding.level() != Finding.Level.OK
                && (finding.check().equals(Check.SPACE.label())
                        || finding.fact().startsWith(AlarmType.NOSPACE.name()));
    }

    private static String figures(SpaceReport report) {
        return largest("key", report.getKeysList().stream())
                + largest("prefix", report.getPartsList().stream().filter(SpaceUse::getIsPrefix))
                + "; a compaction would free " + GoText.size(report.getCompactableBytes());
    }

    private static String largest(String kind, Stream<SpaceUse> ranked) {
        return ranked.findFirst().map(use -> "; the largest " + kind + " is "
                + SpaceAnswer.name(use) + " with " + GoText.size(use.getBytes())).orElse("");
    }
}
